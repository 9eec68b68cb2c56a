import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  crashSignature,
  crashSiteOf,
  mayBeRenamed,
} from '../../../../analysis/judgement/signatures/signature.ts'

test("a crash's message keeps the names of code, and loses values and folders", () => {
  for (const [message, expected] of [
    ["undefined (reading 'peer_id')", 'undefined (reading peer_id)'],
    ["'NoneType' object has no attribute 'send'", 'NoneType object has no attribute send'],
    ["No module named 'gossip'", 'No module named gossip'],
    ["cannot find module 'left-pad'", 'cannot find module left-pad'],
    [
      'Cannot invoke "a.List.size(int, int)" because "this.all" is null',
      'Cannot invoke a.List.size because # is null',
    ],
    ['Cannot read field "count"', 'Cannot read field count'],
    ["unknown peer 'alice and bob' left", 'unknown peer # left'],
    ["can't reach bob's host", "can't reach bob's host"],
    [String.raw`bad key 'a\' b' here`, 'bad key # here'],
    [String.raw`bad key b"a \" b" here`, 'bad key # here'],
    ['Custom { error: "short ping packet" }', 'Custom { error: short ping packet }'],
    ['Custom { error: "alice" }', 'Custom { error: # }'],
    ['cannot open /tmp/run-a/keys/ring.json', 'cannot open ring.json'],
    ['cannot open keys/old/ring.json', 'cannot open keys/old/ring.json'],
    ['Assertion "peer is known" failed', 'Assertion "peer is known" failed'],
    ["SyntaxError: Unexpected token 'x'", 'SyntaxError: Unexpected token # in JSON'],
    ["not a SyntaxError: Unexpected token 'x'", 'not a SyntaxError: Unexpected token #'],
    ["SyntaxError: Unexpected token 'export'", 'SyntaxError: Unexpected token #'],
    ['', 'an error without a message'],
  ])
    assert.equal(crashSignature({ message, frames: [] }), expected)
})

test('a frame without a function is named after its file, and a race without frames is of an unknown function', () => {
  const reports = [
    { frames: [{ file: '/src/a/state.rs' }] },
    { frames: [{ file: String.raw`C:\src\state.rs` }] },
    { frames: [{ function: 'decode', isDependency: true }] },
    { frames: [], otherFrames: [{}] },
  ]
  assert.deepEqual(
    reports.map((report) => crashSignature({ message: 'boom', ...report })),
    ['boom in state.rs', 'boom in state.rs', 'boom in decode', 'data race in an unknown function'],
  )
})

test('a crash is located by its first frame that has a file', () => {
  const race = [
    'WARNING: DATA RACE',
    'Write at 0x1 by goroutine 2:',
    '  main.put()',
    '      /m.go:6 +0x30',
  ]
  for (const [failure, hasStack, location] of [
    [{ report: { frames: [{ function: 'f' }, { file: 'a.go', line: 3 }] } }, true, 'a.go:3'],
    [{ report: { frames: [{ file: 'a.go' }] } }, false, 'a.go'],
    [{ frames: [{ function: 'f' }], lines: race }, true, null],
    [{ lines: race }, true, '/m.go:6'],
    [{ lines: ['lost a key'] }, false, null],
    [{ lastLines: [], code: 1, signal: null }, false, null],
  ])
    assert.deepEqual(crashSiteOf(failure), { hasStack, location })
})

test('a renamed crash may differ in one whole name or in one part of a name', () => {
  assert.deepEqual(
    [
      ['nil map in old.one', 'nil map in new.two'],
      ['boom in list.probe', 'boom in list.ping'],
      ['list.probe failed', 'list.ping failed'],
      ['bad key in map in probe', 'no peer in map in ping'],
      ['bad key for the map', 'no peer for the map'],
    ].map(([one, other]) => mayBeRenamed(one, other, false)),
    [true, true, true, false, false],
  )
})
