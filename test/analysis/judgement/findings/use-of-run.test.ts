import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { exitCodeUnder } from '../../../../analysis/judgement/decide.ts'
import { assessRun } from '../../../../analysis/judgement/findings/assess-run.ts'
import { isFailedRun } from '../../../../analysis/judgement/findings/invalid-runs.ts'
import {
  denyingIn,
  FULL_RUN_FAILURES,
  standingFindings,
  useOfRun,
} from '../../../../analysis/judgement/findings/use-of-run.ts'
import { effectOf } from '../../../../analysis/records/findings/finding.ts'
import { runDecision, runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { FLAWS, flawed } from '../../../support/flawed-runs.ts'

const kindOf = (problem) => (isFailedRun(problem) ? 'failed' : problem?.code)
const runExitCode = (record, failOn) => exitCodeUnder(runDecision(record), failOn)

// The columns are the command, the findings, the kind of problem and the name of the failure.
for (const [command, kinds, problem, failure] of [
  ['compare', ['exit'], 'failed', 'exit'],
  ['compare', ['exit', 'short-of-cpu'], 'failed', 'exit'],
  ['compare', ['exit', 'instrument-failed'], 'failed', 'exit'],
  ['compare', ['hung', 'adapter-failed'], 'failed', undefined],
  ['compare', ['hung', 'short-of-cpu'], 'short-of-cpu', 'convergence'],
  ['compare', ['not-converged'], 'not-converged', 'convergence'],
  ['compare', ['not-formed'], 'failed', 'convergence'],
  ['compare', ['unfinished'], 'failed', undefined],
  ['compare', ['peers-unknown'], 'failed', 'convergence'],
  ['compare', ['overwhelmed'], undefined, 'convergence'],
  ['compare', ['fell-apart'], undefined, 'convergence'],
  ['compare', ['exit-on-stop'], undefined, 'exit'],
  ['compare', ['saturated'], undefined, 'updates'],
  ['compare', ['updates-damaged'], undefined, 'updates'],
  ['compare', ['updates-unknown'], undefined, 'updates'],
  ['compare', ['updates-repeated'], undefined, 'updates'],
  ['compare', ['backlog'], undefined, 'updates'],
  ['compare', ['updates-unjudged', 'rtt-unmeasured'], undefined, undefined],
  ['bisect', ['updates-damaged'], undefined, 'updates'],
  ['sweep', ['hung'], 'failed', 'convergence'],
  ['sweep', ['hung', 'short-of-cpu'], 'short-of-cpu', undefined],
  ['sweep', ['not-converged'], 'not-converged', undefined],
  ['sweep', ['fell-apart', 'saturated'], undefined, undefined],
  ['sweep', ['exit-on-stop'], undefined, 'exit'],
  ['field', ['short-of-cpu'], 'short-of-cpu', undefined],
  ['check', ['exit-on-stop'], 'failed', 'exit'],
] as const) {
  test(`in ${command}, ${kinds.join(' and ')} give the problem ${problem} and the failure ${failure}`, () => {
    const use = useOfRun(flawed(...kinds), command)
    assert.deepEqual([kindOf(use.problem), use.failure?.name], [problem, failure])
  })
}

test('an accepted finding is ignored, and the next one decides', () => {
  const problem = (...kinds: Parameters<typeof flawed>) =>
    kindOf(useOfRun(flawed(...kinds), 'compare', ['short-of-cpu']).problem)
  assert.deepEqual(
    [problem('short-of-cpu'), problem('short-of-cpu', 'hung')],
    [undefined, 'failed'],
  )
})

test('a run has a ✓ exactly if no finding stands, and any other exit code than 0 has no ✓', async () => {
  const property = fc.property(fc.subarray(Object.keys(FLAWS), { maxLength: 3 }), (kinds) => {
    const record = flawed(...kinds)
    const standing = assessRun(record).filter(({ code }) => effectOf(code, 'run') !== 'none')
    const { tone, text } = runVerdict(record)
    assert.equal(tone === 'good', standing.length === 0, text)
    if (standing[0]) assert.ok(text.toLowerCase().includes(standing[0].summary.toLowerCase()), text)
    if (runExitCode(record, ['exit']) !== 0) assert.notEqual(tone, 'good', text)
  })
  await fc.assert(property, { seed: Number(process.env['SEED'] ?? 1), numRuns: 500 })
})

// The codes are those without --fail-on, and with `exit`.
for (const [kinds, codes] of [
  [[], [0, 0]],
  [['exit'], [0, 99]],
  [['exit-on-stop'], [0, 99]],
  [
    ['exit', 'unfinished'],
    [1, 99],
  ],
  [
    ['exit', 'unfinished', 'instrument-failed'],
    [1, 1],
  ],
  [
    ['exit', 'interrupted'],
    [130, 130],
  ],
  [['hung'], [0, 0]],
  [['thresholds-missed'], [99, 99]],
] as const) {
  test(`a run with [${kinds}] exits with ${codes.join(' and ')}`, () => {
    assert.deepEqual(
      [[], ['exit']].map((failOn) => runExitCode(flawed(...kinds), failOn)),
      codes,
    )
  })
}

test('an exit at the start has another signature than a later one', () => {
  const signature = (...kinds: Parameters<typeof flawed>) =>
    useOfRun(flawed(...kinds), 'bisect').failure?.signature
  assert.notEqual(signature('exit', 'not-formed'), signature('exit'))
  assert.equal(signature('not-formed'), 'not-formed')
})

test('only failures of updates and of recovery need a run of full length', () => {
  assert.equal(
    FULL_RUN_FAILURES.join(' '),
    'crashes-missed not-recovered saturated updates-damaged updates-unknown updates-repeated backlog',
  )
})

test('a finding that voids the run is the last that stands', () => {
  const record = flawed('exit', 'peers-behind', 'hung', 'late-acks')
  assert.deepEqual(
    ['compare', 'run'].map((command) => standingFindings(record, command).map(({ code }) => code)),
    [
      ['exit', 'peers-behind'],
      ['exit', 'peers-behind', 'hung', 'late-acks'],
    ],
  )
})

test('a denying finding is kept beside the values, and what is only weighed fails no run', () => {
  const record = flawed('late-acks', 'false-deaths', 'many-errors')
  const { problem, failure } = useOfRun(record, 'compare')
  assert.deepEqual(
    [problem, failure, denyingIn(record, 'compare').map(({ code }) => code)],
    [undefined, undefined, ['late-acks']],
  )
})
