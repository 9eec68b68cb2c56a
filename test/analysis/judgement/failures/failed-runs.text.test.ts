/** The sentence about failed runs has each side's counts, and leads with the side that is at fault. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  failuresText,
  quoteOfFailures,
  withTrialFailures,
} from '../../../../analysis/judgement/failures/failed-runs.ts'
import {
  countFailures,
  describeFailures,
  failureName,
  preventsProfiling,
  quoteOf,
} from '../../../../analysis/judgement/failures/run-failures.ts'

const HUNG = { name: 'convergence', symptom: 'hung', detail: 'for 2 s', exits: [] }
const BEHIND = {
  name: 'updates',
  symptom: 'fell behind',
  detail: 'by 3 s',
  advice: 'Slow down',
  exits: [],
}
const EXIT = {
  name: 'exit',
  nodes: 4,
  exits: [{ members: ['a'], code: 2, signal: null, afterS: null, lastLines: ['bye'] }],
}
const showing = (signature, more) => ({
  ...HUNG,
  shown: [{ kind: 'hung', signature, hasStack: false, ...more }],
})
/** Six runs, of which the first have these failures. */
const sideOf = (...failures) => countFailures(Array.from({ length: 6 }, (_, at) => failures[at]))
const always = (failure) => sideOf(...Array(6).fill(failure))
const textOf = (base, candidate, blamed) => failuresText({ base, candidate, blamed })

test('failures of one side are set against the clean runs of the other', () => {
  const clean = countFailures(Array(5).fill(null))
  assert.equal(
    textOf(clean, always(HUNG), 'candidate'),
    "the candidate hung in all 6 runs (for 2 s). None of the base's 5 runs failed",
  )
  assert.match(
    textOf(clean, sideOf(HUNG), null),
    /^the candidate hung in 1 of 6 runs \(for 2 s\)\. .* too few to rule out chance/,
  )
  assert.equal(
    textOf(sideOf(HUNG, HUNG), clean, null),
    "only the base failed: the base hung in 2 of 6 runs (for 2 s). None of the candidate's 5 runs failed",
  )
})

test('a blamed side comes first and has the detail, and occasional failures have none', () => {
  const [base, candidate] = [
    'the base hung in 1 of 6 runs',
    'the candidate fell behind in 2 of 6 runs',
  ]
  for (const [blamed, expected] of [
    [null, `${candidate}. Also, ${base}`],
    ['candidate', `${candidate} (by 3 s). Also, ${base}`],
    ['base', `${base} (for 2 s). Also, ${candidate}`],
    [
      'both',
      `the measurement failed on both sides: ${candidate} (by 3 s). Also, ${base} (for 2 s). Slow down`,
    ],
  ])
    assert.equal(textOf(sideOf(HUNG), sideOf(BEHIND, BEHIND), blamed), expected)
})

test('a base with more exits comes first, unless the candidate is blamed', () => {
  assert.match(textOf(sideOf(EXIT), sideOf(HUNG), null), /^1 of 4 members of the base/)
  assert.match(textOf(sideOf(EXIT), sideOf(HUNG), 'candidate'), /^the candidate/)
})

test('only a failure of updates has a remedy, and only if it names one', () => {
  for (const failure of [
    { ...HUNG, advice: 'Wait' },
    { ...BEHIND, advice: null },
  ])
    assert.match(textOf(sideOf(HUNG), sideOf(failure), 'both'), /\(for 2 s\)$/)
})

test("the candidate's own failure is named only if the totals hide it", () => {
  const own = always(showing('froze'))
  const old = always(showing('lost', { kind: 'violation' }))
  assert.match(
    textOf(old, own, 'candidate'),
    /^6 of the candidate's 6 runs failed with “froze”, against 0 of the base's\. In all, the candidate hung/,
  )
  const rare = { ...own, runs: 12, failed: 12, shown: [{ ...own.shown[0], runs: 12 }] }
  assert.match(
    textOf({ ...sideOf(showing('froze')), runs: 12 }, rare, 'candidate'),
    /^the candidate hung/,
  )
})

test('exits are described before other failures, which are only counted', () => {
  const exited = '1 of 4 members of it exited (code 2)'
  assert.deepEqual(
    [sideOf(), countFailures([EXIT]), sideOf(HUNG, EXIT, HUNG, HUNG)].map((count) =>
      describeFailures(count, 'it'),
    ),
    [
      '',
      `${exited}; its only run had an exit`,
      `${exited}; 1 of 6 runs had an exit, and 3 more failed otherwise`,
    ],
  )
})

test("an exit's output is quoted before a report, and the candidate's before the base's", () => {
  const reported = (line) => sideOf(showing('froze', { quote: [line] }))
  assert.deepEqual(quoteOf([reported('stuck'), sideOf(EXIT)]), ['bye'])
  assert.deepEqual(quoteOf([sideOf(), sideOf(HUNG), sideOf(showing('froze')), reported('stuck')]), [
    'stuck',
  ])
  assert.deepEqual(quoteOf([sideOf(HUNG)]), [])
  assert.deepEqual(quoteOfFailures({ base: reported('old'), candidate: reported('new') }), ['new'])
})

test('updates name the failures if they are half of those without an exit', () => {
  assert.deepEqual(
    [sideOf(EXIT, BEHIND, HUNG), sideOf(BEHIND, HUNG, HUNG), sideOf(HUNG)].map(failureName),
    ['updates', 'convergence', 'convergence'],
  )
  assert.deepEqual(countFailures([null]), { runs: 1, failed: 0, exited: 0 })
})

test('a side that only copes badly with faults can still be profiled', () => {
  const prevents = (...kinds) =>
    preventsProfiling(sideOf(...kinds.map((kind) => showing(kind, { kind }))))
  assert.deepEqual(
    [prevents('crashes-missed', 'not-recovered'), prevents('not-recovered', 'hung')],
    [false, true],
  )
})

test('the signatures of trials add to those of the runs', () => {
  const failure = showing('froze')
  const { base, candidate } = withTrialFailures(
    { base: sideOf(), candidate: sideOf(failure, failure) },
    [{ side: 'candidate', failure }],
  )
  assert.deepEqual([base, candidate.shown], [sideOf(), [{ ...failure.shown[0], runs: 3 }]])
})
