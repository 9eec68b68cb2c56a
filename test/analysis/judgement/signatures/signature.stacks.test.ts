import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  crashSignature,
  exitSignature,
} from '../../../../analysis/judgement/signatures/signature.ts'
import { lastLinesIn, reportIn } from '../../../../analysis/readers/crash-report.ts'
import { redact } from '../../../../analysis/readers/logs/redact.ts'
import { RaceReader } from '../../../../harness/cluster/processes/race-reader.ts'

const signatureOf = (output: string): string =>
  exitSignature({ lastLines: lastLinesIn(output), code: 2, signal: null, members: [], afterS: 0 })
const raceSignature = (report: string): string => crashSignature(reportIn(report))
const goStack = (...functions: string[]): string =>
  functions.map((name) => `  ${name}(0x1)\n      /src/a.go:12 +0x1d\n`).join('')

test("a Go panic is named after the innermost function outside Go's own packages", () => {
  const cases = [
    ['encoding/binary.bigEndian.Uint32', 'example.com/lib.(*T).read'],
    ['example.com/lib.(*T[...]).read.func2.1'],
    ['main.guard.func1', 'panic', 'example.com/lib.(*T).read'],
  ]
  for (const functions of cases) {
    const stack = goStack(...functions, 'main.main').replace(/^ {2}/gm, '')
    const output = `panic: oops\n\ngoroutine 7 [running, synctest bubble 1]:\n${stack}`
    assert.equal(signatureOf(output), 'panic: oops in lib.(*T).read')
  }
})

test('a Rust panic is named after its function, unless the backtrace starts in another file', () => {
  const output = (name: string, file: string): string =>
    `thread 'main' (58) panicked at /x/src/lib.rs:4:41:\noops\nstack backtrace:
   0: __rustc::rust_begin_unwind\n             at /rustc/59/library/std/src/panicking.rs:689:5
   1: ${name}\n             at ./src/${file}:4:41\n`
  assert.deepEqual(
    [
      output('l::F<T,Vec<u8>>::read::{{closure}}', 'lib.rs'),
      output('<l::F<u8> as l::H>::handle', 'lib.rs'),
      output('main::main', 'main.rs'),
    ].map(signatureOf),
    ['oops in l::F::read', 'oops in <l::F as l::H>::handle', 'oops in lib.rs'],
  )
})

test('a race report is taken out of the log, and its signature ignores the order of the accesses', () => {
  const stacks = [
    goStack('bytes.(*Buffer).Len', 'a.io/lib.get'),
    goStack('a.io/lib.put.func1', ...Array(900).fill('a.io/lib.loop')),
  ]
  for (const [first, second] of [stacks, stacks.toReversed()]) {
    const output = `==================\nWARNING: DATA RACE\nRead at 0x00c0 by goroutine 8:\n${first}[ERR] other
\nPrevious write at 0x00c0 by goroutine 7:\n${second}\nGoroutine 8 (running) created at:
${goStack('main.main')}==================\n  later\nFound 1 data race(s)`
    const signatures: string[] = []
    const reader = new RaceReader((report) => signatures.push(raceSignature(report)))
    const rest = output.split('\n').filter((line) => !reader.take(line))
    assert.deepEqual(rest, ['[ERR] other', '  later'])
    assert.deepEqual(signatures, ['data race in lib.get and lib.put'])
  }
})

test('a function whose name suggests a secret still names its failure', () => {
  for (const call of ['()', '(...)', '(0xc0000b89c0)', '(0xc0000b89c0, {0xc000012340, 0x10})']) {
    const stack = `example.com/lib.(*Keyring).AddKey${call}\n\t/src/keyring.go:9 +0x1d\nmain.main()\n`
    assert.deepEqual(
      [
        signatureOf(`panic: oops\n\ngoroutine 7 [running]:\n${stack}`),
        raceSignature(redact(`WARNING: DATA RACE\nWrite at 0x1 by goroutine 2:\n${stack}`)),
      ],
      ['panic: oops in lib.(*Keyring).AddKey', 'data race in lib.(*Keyring).AddKey'],
    )
  }
  for (const frame of [
    '   3: lib::keyring::Keyring::add_key',
    '   4: <lib::Peer as lib::Auth>::sign',
    "m: m.c:3: add_key: Assertion `n>5' failed.",
    '    at Keyring.addKey (file:///src/ring.js:12:3)',
  ])
    assert.equal(redact(frame), frame)
  for (const line of [
    'password::hunter2',
    'setPassword()hunter2)',
    'setKey(hunter2)',
    '1: Auth::Basic("hunter2")',
  ])
    assert.doesNotMatch(redact(line), /hunter2/)
})

test('the message of a component is kept, and a secret in its place is not', () => {
  for (const line of [
    '[WARN] lib: keyring: empty',
    'ERROR lib::auth: send failed',
    'Failed to encrypt: short buffer',
    'ListKeys: lost reply',
    'token: expired',
  ])
    assert.equal(redact(line), line)
  for (const line of [
    'auth: swordfish',
    'password: expired',
    'session: a8f3k2',
    'token: swordfish',
  ])
    assert.equal(redact(line).split(' ')[1], '[redacted]')
})

test('a Python exception of any name is part of the signature', () => {
  const output =
    'Traceback (most recent call last):\n  File "m.py", line 2, in f\n    raise gone\nlib.PeerGone: 7 left\n'
  assert.equal(signatureOf(output), 'lib.PeerGone: # left in m.f')
})
