import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  crashSignature,
  crashSiteOf,
  exitSignature,
  lineSignature,
} from '../../../../analysis/judgement/signatures/signature.ts'
import { lastLinesIn } from '../../../../analysis/readers/crash-report.ts'

const race = (first, second) =>
  `==================\nWARNING: DATA RACE\nRead at 0x00c0 by goroutine 9:\n  main.(*T).${first}()\n      /m.go:6 +0x30\n\nPrevious write at 0x00c0 by goroutine 8:\n  runtime.mapassign()\n      /go/map.go:1 +0x0\n  main.(*T).${second}()\n      /m.go:5 +0x1\n\n==================\nFound 1 data race(s)\n`

for (const [output, signal, signature] of [
  [
    'panic: nil map\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/panic.go:7 +0x1\nruntime.mapassign(0x1)\n\t/go/map.go:9 +0x2\ngithub.com/a/list.(*List).probe(0xc0, {0x1?})\n\t/a/state.go:5 +0x77\n',
    null,
    'panic: nil map in list.(*List).probe',
  ],
  [race('probe', 'bump'), null, 'data race in main.(*T).bump and main.(*T).probe'],
  [race('bump', 'probe'), null, 'data race in main.(*T).bump and main.(*T).probe'],
  [
    "thread 'main' (59) panicked at /cache/src/lib.rs:1:121:\nthe len is 1 but the index is 4\n",
    null,
    'the len is # but the index is # in lib.rs',
  ],
  ['TypeError: no peer\n    at onAck (/n.js:1:31)\n', null, 'TypeError: no peer in onAck'],
  ['  File "/p.py", line 2, in f\n    return d[k]\nKeyError: 7\n', null, 'KeyError: # in p.f'],
  ['send error: peer 1 is gone\n', 'SIGSEGV', 'SIGSEGV'],
  ['joined 3 peers\n', null, 'code 2'],
]) {
  test(`a crash report has the signature ${signature}, from ${output.length} characters`, () => {
    assert.equal(exitSignature({ lastLines: lastLinesIn(output), code: 2, signal }), signature)
  })
}

test('an error line loses its time, level and addresses, and keeps its words', () => {
  const line = '2026-01-02T03:04:05Z [WARN] Timeout of [fd00::2]:9000 after 1.5s'
  assert.match(lineSignature(line), /^Timeout of #\S* after #$/)
})

test("a crash is located in the subject's own code, and keeps the signatures of earlier versions", () => {
  const frames = [
    { function: 'codec.read', file: '/mod/codec.go', line: 3, isDependency: true },
    { function: 'lib.probe', file: '/src/state.go', line: 7 },
  ]
  const exit = { code: 2, signal: null, lastLines: [], report: { frames } }
  assert.deepEqual(crashSiteOf(exit), { hasStack: true, location: '/src/state.go:7' })
})

test('the bytes of a damaged packet do not change the signature of a crash', () => {
  const signaturesOf = (messages) => [
    ...new Set(messages.map((message) => crashSignature({ message, frames: [] }))),
  ]
  const keys = ["b'ab'", `b"a'b"`, String.raw`b'\xff\'"ab'`, String.raw`'a\\'`]
  assert.deepEqual(signaturesOf(keys.map((key) => `KeyError: ${key}`)), ['KeyError: #'])
  const excerpts = [
    `'x', ..."type":xping","se"... is not valid JSON`,
    `''', "{"from":'alice"}" is not valid JSON`,
    `'p', "ping`,
  ]
  assert.deepEqual(signaturesOf(excerpts.map((one) => `SyntaxError: Unexpected token ${one}`)), [
    'SyntaxError: Unexpected token # in JSON',
  ])
})
