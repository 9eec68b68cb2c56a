/** Stored schedules contain these signatures, so each rule of versions 0.6.0 and 0.7.0 has a case. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  asReadBy07,
  formerExitSignature,
  formerLineSignature,
  formerRaceSignature,
  formerSignaturesAfter,
} from '../../../../analysis/judgement/signatures/former-signatures.ts'
import { formerSignaturesOf } from '../../../../analysis/judgement/signatures/signature.ts'

const EXIT = { code: 2, signal: null }
const ofLines = (lastLines, signal = null) => formerExitSignature({ ...EXIT, signal, lastLines })
const after = (...lines) => formerSignaturesAfter(`${lines.join('\n')}\n`, EXIT)
const goFrame = (name, indent = '') => `${indent}${name}(0x1, 0x2)\n\t/src/a.go:12 +0x1d`
const times = (count, line) => Array(count).fill(line)

test('the cause of an exit is the first line that states one, and else its signal or code', () => {
  for (const [lines, signal, expected] of [
    [[], null, 'code 2'],
    [['joined'], 'SIGKILL', 'SIGKILL'],
    [['joined', 'aborting at step 7', 'fatal mistake'], 'SIGABRT', 'aborting at step #'],
    [['found by AddressSanitizer'], 'SIGABRT', 'found by AddressSanitizer'],
    [['a read error'], null, 'a read error'],
    [['a read error'], 'SIGKILL', 'SIGKILL'],
    [['no errors'], null, 'code 2'],
    [['main.abort()'], null, 'code 2 in main.abort'],
    [
      ['File "m.py", line 12, in run', 'raise gone', 'lib.PeerGone: 7 left'],
      null,
      'lib.PeerGone: # left in run',
    ],
    [
      ['File "m.py", line 12, in run', 'raise Stop', 'KeyboardInterrupt'],
      null,
      'KeyboardInterrupt in run',
    ],
    [['File "m.py", line 12, in run', 'Not raised'], null, 'code 2 in run'],
    [['the File "m.py"', 'PeerGone: left'], null, 'code 2'],
  ])
    assert.equal(ofLines(lines, signal), expected)
})

test('a frame is named without its folders, type arguments and closures', () => {
  for (const [line, name] of [
    ['  main.probe(0x1, 0x2)  ', 'main.probe'],
    ['example.com/a/list.(*List).probe(0x1)', 'list.(*List).probe'],
    ['list.(List).probe.inner()', 'list.(List).probe.inner'],
    ['list.(*List[go.shape.int]).probe()', 'list.(*List).probe'],
    ['list.Sort[...]()', 'list.Sort'],
    ['list.probe.func12.34()', 'list.probe'],
    ['list.probe.gowrap1()', 'list.probe'],
    ['list.probe-range12()', 'list.probe'],
    ['list.probe-fm()', 'list.probe'],
    ['list.func1.probe()', 'list.func1.probe'],
    ['example.com/sync.Push()', 'sync.Push'],
    ['at org.List.probe(List.java:7)', 'org.List.probe'],
    ['at async List.#probe (/a.js:7:1)', 'List.#probe'],
    ['at List.<anonymous> (/a.js:7:1)', 'List.<anonymous>'],
    ['File "/a/m.py", line 12, in probe', 'probe'],
    ['12: list::List<Vec<u8>>::probe::<u16>', 'list::List::probe'],
    ['12: list::probe::{{closure}}::{closure#10}', 'list::probe'],
    ['12: <list::List<T> as list::Probe>::probe', '<list::List as list::Probe>::probe'],
    ...[
      'runtime.mapassign(0x1)',
      'internal/poll.Read()',
      'at java.util.List.get(List.java:7)',
      'called main.probe()',
      'main.probe() was slow',
      'stuck at probe (7)',
      'see File "m.py", line 12, in probe',
      'peer 12: gone',
      '12: two words',
    ].map((other) => [other, undefined]),
  ])
    assert.equal(ofLines([line]), name ? `code 2 in ${name}` : 'code 2', line)
})

test('a Rust panic has its message on the next line, and its file unless a frame is in that file', () => {
  const panic = ["thread 'main' panicked at /x/src/my-lib.rs:4:41:", 'no peer']
  for (const [lines, expected] of [
    [panic, 'no peer in my-lib.rs'],
    [["thread 'main' panicked at lib.rs:4:41:", 'no peer'], 'no peer in lib.rs'],
    [['joined', ...panic], 'no peer in my-lib.rs'],
    [[...panic, '1: list::probe', 'at ./src/my-lib.rs:4:41'], 'no peer in list::probe'],
    [[...panic, '1: list::probe', 'at ./src/main.rs:4:41'], 'no peer in my-lib.rs'],
    [[...panic, '1: list::probe', 'seen at main.rs:4'], 'no peer in list::probe'],
    [['panicked at lib.rs:4: no peer', 'bye'], 'panicked at #: no peer in lib.rs'],
  ])
    assert.equal(ofLines(lines), expected)
})

test('a race is named after the own functions of both accesses, in either order', () => {
  const report = (first, second) =>
    [
      'WARNING: DATA RACE',
      'Read at 0x1 by goroutine 8:',
      goFrame('bytes.(*Buffer).Len', '  '),
      goFrame(first, '  '),
      goFrame('main.loop', '  '),
      '',
      'Previous write at 0x1 by goroutine 7:',
      goFrame(second, '  '),
      '',
      'Goroutine 8 (running) created at:',
      goFrame('main.main', '  '),
    ].join('\n')
  const signature = 'data race in lib.get and lib.put'
  for (const output of [report('lib.get', 'lib.put'), report('lib.put', 'lib.get')]) {
    assert.equal(formerRaceSignature(output), signature)
    assert.deepEqual(after(output, 'no panic: running on'), [signature])
    assert.deepEqual(after(output, 'panic: oops'), ['panic: oops'])
    assert.doesNotMatch(after(`not a ${output}`)[0], /race/)
  }
  assert.equal(formerRaceSignature('WARNING: DATA RACE'), 'data race in an unknown function')
  assert.equal(formerRaceSignature(goFrame('bytes.Len')), 'data race in an unknown function')
})

test("a Go panic skips the standard library's frames, and a deferred function that panicked again", () => {
  const panic = ['panic: oops', '', 'goroutine 17 [running, locked to thread]:']
  for (const functions of [
    ['encoding/binary.Uint32', 'strings.Repeat', 'lib.read'],
    ['main.guard.func1', 'main.cleanUp', 'panic', 'lib.read'],
  ])
    assert.deepEqual(after(...panic, ...functions.map((name) => goFrame(name))), [
      'panic: oops in lib.read',
    ])
})

test("a Rust backtrace skips the runtime's frames, and also answers to the panic without it", () => {
  const signatures = after(
    "thread 'main' panicked at src/lib.rs:4:41:",
    'oops',
    'stack backtrace:',
    '   9: <alloc::Box as core::Fn>::call',
    '  10: core::panicking::panic_fmt',
    '             at /src/panicking.rs:75:14',
    '  11: hashbrown::get',
    '             at /rustc/59/map.rs:689:5',
    '  12: rust_begin_unwind',
    '  13: list::probe',
    '             at ./src/lib.rs:4:41',
  )
  assert.deepEqual(signatures, ['oops in list::probe', 'oops in lib.rs'])
})

/** Six lines that a report can have. They push its first line out of the last five. */
const TAIL = times(6, '[rest]')

test('a report begins at the last line that starts one, and has five lines', () => {
  for (const [lines, expected] of [
    [['panic: first', 'panic: second'], 'panic: second'],
    [['joined', 'fatal error: stuck'], 'fatal error: stuck'],
    [['SIGSEGV: segmentation violation'], 'SIGSEGV: segmentation violation'],
    [['Exception in thread main'], 'Exception in thread main'],
    [['terminate called twice'], 'terminate called twice'],
    [["m: probe: Assertion `ok' failed."], "m: probe: Assertion `ok' failed."],
    [['==ERROR: AddressSanitizer: leak'], '==ERROR: AddressSanitizer: leak'],
    [
      ['  File "m.py", line 12, in run', '', '    ^^~~', '    a', '    b', '    c', 'KeyError: k'],
      'KeyError: k in run',
    ],
    [['lib.TypeError: no peer', '    at probe (/a.js:1:1)'], 'lib.TypeError: no peer in probe'],
    [['Error: no peer', '    at probe (/a.js:1:1)'], 'Error: no peer in probe'],
    [['panic: oops', 'a', 'b', 'c', 'main.fifth()'], 'panic: oops in main.fifth'],
    [['panic: oops', 'a', 'b', 'c', 'd', 'main.sixth()'], 'panic: oops'],
    [['no panic: here'], 'code 2'],
    [['TypeError: only logged', 'stuck   at home'], 'code 2'],
    [['logged a TypeError', '    at probe (/a.js:1:1)'], 'code 2'],
  ])
    assert.equal(after(...lines, ...TAIL)[0], expected)
})

test('without a report, the last five lines count', () => {
  assert.deepEqual(
    [4, 5].map((count) => after('one', 'two', 'an error', ...times(count, 'bye'))),
    [['an error'], ['code 2']],
  )
})

test('a report that more than twenty other lines follow did not end the program', () => {
  const isCause = (count, line) =>
    after('panic: oops', ...times(count, line))[0].startsWith('panic')
  assert.deepEqual([isCause(20, 'running'), isCause(21, 'running')], [true, false])
  for (const line of [
    '\tindented',
    'goroutine 7',
    '{',
    'main.probe(0x1)',
    'rax    0x1',
    'lib.TypeError',
    'Error',
  ])
    assert.equal(isCause(21, line), true, line)
  for (const line of ['still running', 'probe(a) done', 'an Error'])
    assert.equal(isCause(21, line), false, line)
})

test("UBSan's stack is optional", () => {
  assert.deepEqual(after('an error', ...times(5, '    #10 0x4f in probe')), ['code 2', 'an error'])
  assert.deepEqual(after('an error', ...times(5, 'saw    #10 0x4f')), ['code 2'])
})

test('the lines that 0.7.0 could not read are hidden from the readers', () => {
  for (const line of [
    'goroutine 17 [running] {a: b}:',
    "Current thread's C stack trace:",
    '  Binary file "a.so"',
  ]) {
    assert.equal(asReadBy07(`before\n${line}\nafter`), 'before\n-\nafter')
    assert.equal(asReadBy07(`about ${line}`), undefined)
  }
  assert.equal(asReadBy07('goroutine 17 [running]:'), undefined)
})

test("a failed send of our chitchat member had the library's name", () => {
  assert.equal(
    formerLineSignature("swimbench: the library's call of sendto failed: code 11"),
    'chitchat: cannot send a datagram: code #',
  )
})

test('former signatures are derived only for an exit of an earlier version', () => {
  const exit = { ...EXIT, lastLines: [] }
  assert.deepEqual(
    [exit, { ...exit, report: {} }, { ...exit, memory: {} }, { signature: 'a' }].map(
      formerSignaturesOf,
    ),
    [['code 2'], [], [], []],
  )
})
