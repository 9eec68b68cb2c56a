import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  located,
  nativeName,
  objectName,
  scriptSymbol,
  shortFile,
} from '../../../analysis/stacks/frame-name.ts'

describe('a file', () => {
  const names = {
    'file:///srv/swimbench/agent/protocol/swim.ts': 'agent/protocol/swim.ts',
    '/opt/lib/node_modules/swimbench/dist/agent/main.js': 'agent/main.js',
    '/srv/dist/agent/wire/codec.js': 'agent/wire/codec.js',
    '/srv/node_modules/a/node_modules/koffi/index.js': 'node_modules/koffi/index.js',
    'c:\\app\\node_modules\\lodash\\lodash.js': 'node_modules/lodash/lodash.js',
    'node:internal/timers': 'node:internal/timers',
    '/srv/user-agent/protocol.js': '/srv/user-agent/protocol.js',
    '': '',
  }
  for (const [given, short] of Object.entries(names)) {
    test(`${given || 'that is unknown'} is called ${short || 'nothing'}`, () => {
      assert.equal(shortFile(given), short)
    })
  }

  test('that was replaced while it ran keeps its original name', () => {
    assert.equal(objectName('/usr/lib/libc.so.6 (deleted)'), 'libc.so.6')
  })
})

describe('a V8 symbol in perf output', () => {
  const symbols = {
    "JS:+'#turn file:///srv/agent/transport/linux/native-loop.ts:128:8": [
      '#turn',
      'agent/transport/linux/native-loop.ts',
      128,
      'maglev',
    ],
    'JS:+ file:///srv/agent/transport/linux/linux-transport.ts:53:46': [
      '(anonymous)',
      'agent/transport/linux/linux-transport.ts',
      53,
      'maglev',
    ],
    'LazyCompile:*handle /srv/agent/protocol/swim.ts:20': [
      'handle',
      'agent/protocol/swim.ts',
      20,
      'turbofan',
    ],
    'Function:~emit node:events:489:44': ['emit', 'node:events', 489, 'interpreted'],
    'JS:^get size /srv/my app/x.js:3:1': ['get size', '/srv/my app/x.js', 3, 'baseline'],
    'JS:o*hot /srv/x.js:1:13': ['hot', '/srv/x.js', 1, 'turbofan'],
    'JS:open /srv/x.js:1:13': ['open', '/srv/x.js', 1, undefined],
    'JS:~evalled': ['evalled', '', 0, 'interpreted'],
    'Script:~ [eval]:1:1': ['[eval]:1:1', '', 0, 'interpreted'],
    'RegExp:^a b$': ['RegExp: a b$', '', 0, 'baseline'],
  }
  for (const [symbol, [name, file, line, tier]] of Object.entries(symbols)) {
    test(`is parsed: ${symbol}`, () => {
      assert.deepEqual(scriptSymbol(symbol), { name, file, line, tier })
    })
  }

  test('is not confused with a native symbol', () => {
    for (const symbol of [
      'uv__io_poll',
      'Builtins_JSEntry',
      'v8::Function::Call',
      'Builtin:X',
      '',
    ]) {
      assert.equal(scriptSymbol(symbol), undefined)
    }
  })
})

describe('a C++, Rust or Go name', () => {
  const names = {
    'v8::internal::(anonymous namespace)::Invoke(v8::internal::Isolate*, Foo const&)':
      'v8::internal::Invoke',
    'std::_Hashtable<unsigned long, std::pair<unsigned long const, int> >::find(unsigned long const&)':
      'std::_Hashtable<unsigned long, std::pair<unsigned long const, int> >::find',
    'node::worker::Worker::StartThread(v8::FunctionCallbackInfo<v8::Value> const&)::{lambda(void*)#1}::_FUN':
      'node::worker::Worker::StartThread::{lambda#1}::_FUN',
    'bool std::operator< <char>(int)': 'bool std::operator< <char>',
    'Foo::operator()(int) const': 'Foo::operator()',
    'finish_task_switch.isra.0': 'finish_task_switch',
    'do_epoll_pwait.part.0': 'do_epoll_pwait',
    'clock_gettime@@GLIBC_2.17': 'clock_gettime',
    'main+0x1f': 'main',
    'std::function<void (int)>::operator()(int) const': 'std::function<void (int)>::operator()',
    'swim::Queue<int>::pop() [clone .cold]': 'swim::Queue<int>::pop',
    '<T as core::fmt::Write>::write_str': '<T as core::fmt::Write>::write_str',
    '<(A,B) as serde::Serialize>::serialize': '<(A,B) as serde::Serialize>::serialize',
    'core::ptr::drop_in_place<fn(u8) -> (u8, u8)>': 'core::ptr::drop_in_place<fn(u8) -> (u8, u8)>',
    '_$LT$$RF$mut$u20$W$u20$as$u20$core..fmt..Write$GT$::write_str::h0123456789abcdef.llvm.42':
      '<&mut W as core::fmt::Write>::write_str',
    'std[e28293b1aa0f68bd]::rt::lang_start::{closure#0}': 'std::rt::lang_start::{closure#0}',
    'main.(*Set[go.shape.struct { A func() }]).Add':
      'main.(*Set[go.shape.struct { A func() }]).Add',
    'runtime.futex.abi0': 'runtime.futex',
    'runtime.mcall': 'runtime.mcall',
    'main.(*Server).Serve': 'main.(*Server).Serve',
  }
  for (const [given, plain] of Object.entries(names)) {
    test(`is shortened: ${plain}`, () => assert.equal(nativeName(given), plain))
  }
})

test('arbitrary names are handled without an exception', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary-ascii' }), (text) => {
      assert.equal(typeof nativeName(text), 'string')
      assert.ok(located(text).name !== '')
      scriptSymbol(`JS:*${text}`)
      shortFile(text)
    }),
  )
})
