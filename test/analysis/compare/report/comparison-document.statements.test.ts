/** Every statement in the summary of `compare`: its definition, a planted truth, and a comparison in which it is absent. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import type { Change, Comparison } from '../../../../analysis/records/comparison.ts'
import { factsIn, rowsIn } from '../../../support/in-document.ts'
import { statementsOf } from '../../../support/statements.ts'

const STATEMENTS = {
  '= RTT p50 is N slower (N → N)': 'the row of the primary metric that decides',
  '! drift-not-excluded': 'the runs of the sides were not interleaved',
  'Results: measure': 'a primary metric, or whatever else has changed',
  'Results: base': "the geometric mean of the base's runs",
  'Results: candidate': 'the same for the candidate',
  'Results: change': 'their ratio, less one',
  'Results: interval': 'the confidence interval of that change',
}

/** The runs have these RTTs, in µs. */
function compared(base: readonly number[], candidate: readonly number[]): Comparison {
  const side = (label: string, rttsUs: readonly number[]) => ({
    label,
    runs: rttsUs.map((us, run) => ({
      ...{ id: `${label}-${run}`, startedAt: null, bareRttP50S: null },
      values: { 'rtt.p50': us / 1e6 },
    })),
  })
  const options = { margin: 0.05, normalizeBy: 'none', design: 'recorded', seed: 1 } as const
  return compareSides(side('a', base), side('b', candidate), { ...options, primary: ['rtt.p50'] })
}

/** Their geometric mean is 100, and their arithmetic mean 101. */
const RTTS_US = [80, 125, 100, 100, 80, 125, 100, 100]
const DOUBLED = compared(
  RTTS_US,
  RTTS_US.map((us) => 2 * us),
)
const CHANGES = [
  { kind: 'function', name: 'validate', unit: 'seconds', base: 0, candidate: 2e-4, per: 'cycle' },
  { kind: 'syscall', name: 'getsockname', unit: 'count', base: 0, candidate: 2, per: 'cycle' },
  { kind: 'message', name: 'ping', unit: 'bytes', base: 32, candidate: 96, per: 'cycle' },
] as Change[]
const EXPLAINED = storedComparisonDocument({ ...DOUBLED, changes: CHANGES })

test('the summary has these statements and no others', () => {
  assert.deepEqual(new Set(statementsOf(EXPLAINED)), new Set(Object.keys(STATEMENTS)))
})

test('a doubled RTT', () => {
  assert.match(EXPLAINED.verdict?.text ?? '', /100 % slower \(100 µs → 200 µs\)/)
  // The logarithms have a standard deviation of 0.169, so the t interval is ×/÷ exp(2.145 × 0.169 / 2) = 1.198.
  assert.deepEqual(rowsIn(EXPLAINED, 'Primary metrics'), [
    ['RTT p50', '100 µs', '200 µs', '+100 %', '+66.9 … +140 %', 'regression', '< 0.001', '8 + 8'],
  ])
})

test('a counter of the contract has a plain name, its unit and its interval', () => {
  const levels = { base: 1024, candidate: 3072, interval: [1536, 2560], verdict: 'regression' }
  const counter = {
    kind: 'counter',
    name: 'allocatedBytes',
    unit: 'count',
    per: 'cycle',
    ...levels,
  }
  const document = storedComparisonDocument({ ...DOUBLED, changes: [counter] })
  assert.deepEqual(rowsIn(document, 'Results')[1], [
    'allocated memory per probe cycle',
    '1.00 KiB',
    '3.00 KiB',
    '+2.00 KiB',
    '+1.50 KiB … +2.50 KiB',
  ])
  assert.doesNotMatch(JSON.stringify(document), /allocatedBytes/)
})

test('the changes that the trials found', () => {
  const changes = CHANGES.map((one) => ({ ...one, verdict: 'regression' }))
  assert.deepEqual(rowsIn(storedComparisonDocument({ ...DOUBLED, changes }), 'Results'), [
    ['RTT p50', '100 µs', '200 µs', '+100 %', '+66.9 … +140 %'],
    ['CPU in validate per probe cycle, traced', '0', '200 µs', '+200 µs', '–'],
    ['calls of getsockname per probe cycle', '0', '2', '+2', '–'],
    ['ping traffic per probe cycle', '32 B', '96 B', '+64 B', '–'],
  ])
  assert.deepEqual(factsIn(EXPLAINED), {
    CPU: 'validate: 0 → 200 µs per probe cycle',
    Syscalls: 'getsockname: 0 → 2.00 per probe cycle',
    Messages: 'ping: 32 B → 96 B per probe cycle',
  })
})

test('equal sides have no change, and single runs no interval or p-value', () => {
  const [row] = rowsIn(storedComparisonDocument(compared(RTTS_US, RTTS_US)), 'Primary metrics')
  assert.deepEqual([row?.[3], row?.[6]], ['0.0 %', '1.000'])
  const stated = statementsOf(storedComparisonDocument(compared([100], [200])))
  assert.deepEqual(
    stated.map((one) => one.replace('Results: ', '')),
    [
      ...[
        '= RTT p50 has too few runs for a useful confidence interval',
        '= measure at least N runs of each side',
      ],
      ...['measure', 'base', 'candidate', 'change'],
      ...['! too-few-runs', '! drift-not-excluded'],
    ],
  )
})
