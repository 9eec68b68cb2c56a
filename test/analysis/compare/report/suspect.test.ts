/** What the headline and the table name for an RTT that rose from 100 µs to 1.1 ms. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { rowsIn } from '../../../support/in-document.ts'

const sideOf = (label: string, us: number) => ({
  label,
  runs: Array.from({ length: 8 }, (_, run) => ({
    ...{ id: `${label}-${run}`, startedAt: null, bareRttP50S: null },
    values: { 'rtt.p50': (us + run / 100) / 1e6 },
  })),
})
const OPTIONS = {
  margin: 0.05,
  normalizeBy: 'none',
  design: 'recorded',
  seed: 1,
  primary: ['rtt.p50'],
}
const SLOWER = compareSides(sideOf('a', 100), sideOf('b', 1100), OPTIONS)

const rise = { base: 0, per: 'cycle', verdict: 'regression' }
const time = (kind, name, us) => ({ ...rise, kind, name, unit: 'seconds', candidate: us / 1e6 })
const calls = (name, candidate, us) => {
  const timeS = { base: 0, candidate: us / 1e6 }
  return { ...rise, kind: 'syscall', name, unit: 'count', candidate, timeS }
}
const documentOf = (changes, site?) =>
  storedComparisonDocument({
    ...SLOWER,
    changes,
    ...(site && { rttCause: { site, addedS: 1e-3 } }),
  })

const WAIT = {
  member: 'peer',
  activity: 'waits',
  waitsFor: 'lock',
  call: 'futex',
  function: 'find',
}
const WORK = { member: 'peer', activity: 'works' }

for (const [name, changes, site, step] of [
  [
    'a wait in the round trip, before more work elsewhere',
    [time('function', 'compact', 9000)],
    WAIT,
    'the peer waits for a lock in futex, called from find',
  ],
  [
    'the function in the round trip, with its time in the profile',
    [time('function', 'compact', 9000), time('function', 'hash', 900)],
    { ...WORK, function: 'hash' },
    'look at hash, which takes 900 µs more CPU time per probe cycle',
  ],
  [
    'the work of the thread for which the probe waits',
    [time('function', 'hash', 900)],
    { ...WAIT, waitsFor: 'thread' },
    'look at hash, which takes 900 µs more CPU time per probe cycle',
  ],
  [
    'the same if the wait has only its call',
    [time('function', 'hash', 900)],
    { member: 'peer', activity: 'waits', call: 'futex' },
    'look at hash, which takes 900 µs more CPU time per probe cycle',
  ],
  [
    'the scaled time of a function whose own exceeds the delay',
    [time('function', 'hash', 1500)],
    { ...WORK, function: 'hash' },
    'look at hash, which adds 1.00 ms to a round trip',
  ],
  [
    'no time that exceeds the delay',
    [time('syscall', 'fsync', 1500)],
    undefined,
    'look at fsync, which takes more time',
  ],
  [
    'no event loop',
    [{ ...time('function', 'poll', 900), isIncidental: true }],
    undefined,
    undefined,
  ],
  [
    'a slow call, before the little work of its caller',
    [time('syscall', 'fsync', 900), time('function', 'journal', 150), calls('lseek', 3, 60)],
    undefined,
    'look at fsync, which takes 900 µs more time per probe cycle',
  ],
  [
    'work without a name, before a count',
    [calls('mmap', 3, 200)],
    WORK,
    'the peer uses the CPU for that time',
  ],
  [
    'a count, if nothing else is known',
    [calls('read', 9, 300)],
    undefined,
    'look at the calls of read, which went from 0 to 9.00 per probe cycle',
  ],
  [
    'nothing that takes only a sliver of the delay',
    [time('function', 'log', 30), calls('lseek', 3, 60)],
    undefined,
    undefined,
  ],
]) {
  test(`the headline names ${name}`, () => {
    assert.equal(documentOf(changes, site).verdict.text.split('; ')[1], step)
  })
}

test('the table omits an event loop, and marks a time that exceeds the delay', () => {
  const loop = { ...time('function', 'poll', 900), isIncidental: true }
  const rows = rowsIn(documentOf([loop, time('function', 'hash', 1500)]), 'Results')
  assert.deepEqual(
    rows.map(([name]) => name),
    ['RTT p50', 'CPU in hash per probe cycle, traced'],
  )
})

test('the table has the time of the costly call, however many other calls are new', () => {
  const others = [...'abcdefg'].map((name) => calls(name, 3, 60))
  const changes = [...others, time('function', 'journal', 150), time('syscall', 'fsync', 900)]
  assert.deepEqual(rowsIn(documentOf(changes), 'Results').slice(1, 3), [
    ['time in fsync per probe cycle', '0', '900 µs', '+900 µs', '–'],
    ['CPU in journal per probe cycle', '0', '150 µs', '+150 µs', '–'],
  ])
})
