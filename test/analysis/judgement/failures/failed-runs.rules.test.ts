import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  blamedSide,
  isCandidateBroken,
  isSuspected,
  ownFailureOf,
  withTrialFailures,
} from '../../../../analysis/judgement/failures/failed-runs.ts'

/** Each failure is its kind, its signature and its number of runs. */
const side = (runs, failed, ...failures) => ({
  runs,
  failed,
  exited: 0,
  shown: failures.map(([kind, signature, count]) => ({
    kind,
    signature,
    runs: count,
    hasStack: true,
  })),
})

test('a smaller share of the error rate needs more runs', () => {
  const blamedWith = (runs, errorShare) =>
    blamedSide({ base: side(runs, 0), candidate: side(runs, runs), errorShare })
  assert.deepEqual(
    [blamedWith(4), blamedWith(4, 0.5), blamedWith(5, 0.5)],
    ['candidate', undefined, 'candidate'],
  )
})

test('a new failure outweighs a fixed one, and one rarer signature does not blame the base', () => {
  const base = side(12, 12, ['violation', 'a', 12], ['race', 'b', 12])
  assert.equal(
    blamedSide({ base: { ...base, exited: 12 }, candidate: side(12, 12, ['hung', 'c', 12]) }),
    'candidate',
  )
  assert.equal(
    blamedSide({ base, candidate: side(12, 12, ['violation', 'a', 12], ['race', 'b', 1]) }),
    undefined,
  )
})

test("a signature of the candidate's own is suspected, although both sides fail equally often", () => {
  const base = side(8, 4, ['violation', 'a', 4])
  const countsWith = (...more) => ({ base, candidate: side(8, 4, ['violation', 'a', 4], ...more) })
  assert.deepEqual([countsWith(), countsWith(['race', 'b', 2])].map(isSuspected), [false, true])
  assert.equal(isSuspected({ base: side(8, 0), candidate: side(8, 8) }), false)
  assert.equal(isSuspected({ base: side(30, 0), candidate: side(30, 1) }), true)
})

test('the failure that is named is the new one, or else a suspected one', () => {
  const base = side(8, 8, ['violation', 'known', 8])
  const namedAmong = (...more) =>
    ownFailureOf({ base, candidate: side(8, 8, ['violation', 'known', 8], ...more) })?.of.signature
  const [rare, constant] = [
    ['race', 'rare', 2],
    ['hung', 'constant', 8],
  ]
  assert.deepEqual(
    [namedAmong(), namedAmong(rare), namedAmong(rare, constant)],
    [undefined, 'rare', 'constant'],
  )
})

test('a candidate is broken only if it is blamed for a failure that prevents further runs', () => {
  const isBroken = (failed, ...kinds) =>
    isCandidateBroken({
      base: side(8, 0),
      candidate: side(8, failed, ...kinds.map((kind) => [kind, kind, failed])),
    })
  assert.deepEqual(
    [
      isBroken(8, 'hung'),
      isBroken(2, 'hung'),
      isBroken(8, 'crashes-missed', 'not-recovered'),
      isBroken(8, 'crashes-missed', 'hung'),
    ],
    [true, false, false, true],
  )
})

test("a trial's failure counts against its own side, and keeps the share of the error rate", () => {
  const counts = { base: side(6, 0), candidate: side(6, 1), errorShare: 0.5 }
  const trial = (name, failure) => ({ side: name, nodes: 4, exits: [], failure })
  const { base, candidate, errorShare } = withTrialFailures(counts, [
    trial('base', { name: 'exit' }),
    trial('candidate'),
  ])
  assert.deepEqual(
    [base.runs, base.failed, base.exited, candidate.runs, candidate.failed, errorShare],
    [7, 1, 1, 7, 1, 0.5],
  )
})
