/** The failures and findings of two sides state the figures that they come from. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runValues } from '../../../../analysis/compare/judgement/run-values.ts'
import {
  findingsOfSides,
  findingsOfTrials,
  findingsWithAdvice,
  outcomesOf,
} from '../../../../analysis/judgement/findings/assess-sides.ts'
import { invalidRunWarnings } from '../../../../analysis/judgement/findings/invalid-runs.ts'
import { DELIVERED, FLAWLESS, flawed } from '../../../support/flawed-runs.ts'

const designOf = (primary) => ({ command: 'compare', primary, isPaired: true })
const updating = (changes) => ({ ...FLAWLESS, updates: { ...DELIVERED, bytes: 64, ...changes } })
const missing = (...shares) => shares.map((missed) => updating({ missed }))
function outcomes(base, candidate, primary = []) {
  const sideOf = (runs) => ({ attempts: runs, compared: runs })
  return outcomesOf({ base: sideOf(base), candidate: sideOf(candidate) }, designOf(primary))
}
const textOf = (failure) => failure && `${failure.name}: ${failure.symptom}: ${failure.detail}`

test('a run that delivered nothing is a failure of updates, with its id and size', () => {
  const [{ advice, ...failure }] = outcomes(missing(0), missing(1)).candidate
  assert.deepEqual(failure, {
    name: 'updates',
    run: FLAWLESS.id,
    nodes: 3,
    exits: [],
    isAtStart: false,
    symptom: 'delivered no update',
    signature: 'delivered no update',
    detail: '100 % of deliveries were missed',
  })
  assert.match(advice, /swimbench run/)
})

test('only a percentile of updates can fall on a missed delivery', () => {
  const lacking = (count) => [
    updating({
      missed: 0.02,
      full: { ...DELIVERED.full, missing: count, rough: { p50: 1, p99: null } },
    }),
  ]
  const failureOf = (id, count = 6) =>
    outcomes(missing(0), lacking(count), ['rtt.p50', id]).candidate[0]
  const failure = failureOf('updates.full.p99')
  assert.equal(
    textOf(failure),
    'updates: had no updates.full.p99: 2.00 % of deliveries were missed',
  )
  assert.match(failure.advice, /--updates .* --primary/)
  for (const id of [
    'updates.full.p50',
    'updates.latency.p99',
    'updates.full.p999',
    'peers.updates.full.p99',
  ])
    assert.equal(failureOf(id), null, id)
  assert.equal(failureOf('updates.full.p99', 0), null)
})

test('the side that misses more has both means', () => {
  const [few, many] = [missing(0.001, 0.001, 0.001, 0.001), missing(0.008, 0.0082, 0.0078, 0.008)]
  const text = Array(4).fill('updates: missed more updates: 0.80 % of deliveries, against 0.10 %')
  assert.deepEqual(outcomes(few, many).candidate.map(textOf), text)
  assert.deepEqual(outcomes(many, few).base.map(textOf), text)
})

test("cut updates are measured against the base's shortest payload that is known to be intact", () => {
  const cutAgainst = (...base) =>
    outcomes(base.map(updating), [updating({ prefixChars: 24 })]).candidate[0]
  const failure = cutAgainst({}, { prefixChars: 40 })
  assert.equal(
    textOf(failure),
    'updates: cut its updates: members printed 24 characters of each update, against 40',
  )
  assert.match(failure.advice, /print all/)
  for (const base of [
    { prefixChars: 24 },
    { damaged: undefined },
    { missed: null },
    { missed: 1 },
    { unchecked: 5 },
  ])
    assert.equal(cutAgainst(base), null, JSON.stringify(base))
})

test('a side without any primary metric is told what the other side showed', () => {
  const detected = {
    ...FLAWLESS,
    detection: [{ ...flawed('crashes-missed').detection[0], allDeadS: 3 }],
  }
  const failureOf = (primary) =>
    textOf(outcomes([detected], [{ ...FLAWLESS, rtt: null }], primary).candidate[0])
  assert.match(failureOf(['rtt.p50']), /^convergence: had no rtt\.p50: .* same settings$/)
  assert.match(
    failureOf(['rtt.p50', 'detection.all']),
    /had no rtt\.p50 or detection\.all: .* detected its crashes/,
  )
})

test('a finding of the compared runs has its side and its count', () => {
  const messagesOf = (base, candidate, primary = []) =>
    findingsOfSides({ base, candidate }, designOf(primary))
      .map(({ message }) => message)
      .join()
  const clean = Array(6).fill(FLAWLESS)
  assert.match(
    messagesOf(clean.with(0, flawed('not-probing')), clean),
    /^in 1 of the base's 6 runs, /,
  )
  assert.match(
    messagesOf(
      clean,
      clean.map(() => flawed('no-packets')),
    ),
    /^in 6 of the candidate's 6 runs, no member sent/,
  )
  assert.match(
    messagesOf(clean, clean.with(0, flawed('crashes-missed')), ['rtt.p50', 'detection.all']),
    /that 1 of the candidate's 6 runs missed$/,
  )
  assert.match(
    messagesOf([updating()], [updating(), updating({ unchecked: 5 })]),
    /only the candidate reports just the ids/,
  )
})

test('only findings with advice are also warnings', () => {
  const advised = { code: 'late-acks', message: 'late', advice: 'wait' }
  assert.deepEqual(
    findingsWithAdvice([
      { ...advised, advice: null },
      { ...advised, isUnmeasured: true },
    ]),
    [advised],
  )
})

test('dropped members are counted by trial, and the first is quoted', () => {
  const trials = ['first', undefined, 'second'].map((dropped, index) => ({
    side: 'candidate',
    name: `${index}`,
    dropped,
  }))
  const [{ message, advice }] = findingsOfTrials(trials)
  assert.match(`${message} ${advice}`, /^in 2 untimed trials .*: first\.$/)
})

test('invalid runs are counted by reason, each with its flags', () => {
  const [busy, split] = invalidRunWarnings({ cpuShortage: 1, notConverged: 2 }).map(
    ({ message, advice }) => `${message} ${advice}`,
  )
  assert.match(busy, /^1 invalid run .* short of CPU .*--jobs/)
  assert.match(split, /^2 invalid runs .* not converged .*--join-timeout/)
  assert.deepEqual(invalidRunWarnings(undefined), [])
})

test('the values of a run keep its counters, and whether its tree was dirty', () => {
  const counters = { values: [{ name: 'sent', total: 5 }], gauges: [] }
  const valuesOf = (commit) => runValues({ ...FLAWLESS, commit, counters })
  assert.deepEqual(
    [null, { dirty: false }, { dirty: true }].map((commit) => valuesOf(commit).dirty),
    [false, false, true],
  )
  assert.deepEqual(valuesOf(null).counters, counters)
})
