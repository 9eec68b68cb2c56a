import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CrashWatch } from '../../../../harness/cluster/members/crash-watch.ts'
import { GO_PANIC, RUST_THREAD_PANIC } from '../../../support/misconduct/kinds.ts'

/** The report is printed at 10 s. */
function watched(report, { code = 1, exitAtS = 10, stopAtS, expected } = {}) {
  const watch = new CrashWatch('member', expected)
  if (stopAtS !== undefined) watch.noteStop(stopAtS * 1e9)
  for (const line of report.split('\n')) watch.take(line, 'stderr', 10e9)
  watch.end({ code, signal: null }, exitAtS * 1e9)
  return [
    ...(watch.hasFatalEnding ? ['ending'] : []),
    ...watch.survived.map(({ isOnStop }) => (isOnStop ? 'survived on stop' : 'survived')),
    ...watch.expected.map(() => 'expected'),
  ].join(', ')
}

for (const [name, report, options, outcome] of [
  ["a thread's panic 2 s before the exit", RUST_THREAD_PANIC, { exitAtS: 12 }, 'ending'],
  ["a thread's panic just before that", RUST_THREAD_PANIC, { exitAtS: 12.1 }, 'survived'],
  [
    "a panic long before the exit with Rust's code",
    RUST_THREAD_PANIC,
    { exitAtS: 30, code: 101 },
    'ending',
  ],
  ["Go's panic long before the exit", GO_PANIC, { exitAtS: 30, code: 2 }, 'ending'],
  [
    'a panic before the order to stop',
    RUST_THREAD_PANIC,
    { code: 0, stopAtS: 11, exitAtS: 20 },
    'survived',
  ],
  [
    'a panic after the order to stop',
    RUST_THREAD_PANIC,
    { code: 0, stopAtS: 9, exitAtS: 20 },
    'survived on stop',
  ],
  ['an expected panic', RUST_THREAD_PANIC, { exitAtS: 30, expected: /out of bounds/ }, 'expected'],
  [
    'another panic than the expected one',
    RUST_THREAD_PANIC,
    { exitAtS: 30, expected: /closed/ },
    'survived',
  ],
]) {
  test(`${name} is: ${outcome}`, () => {
    assert.equal(watched(report, options), outcome)
  })
}
