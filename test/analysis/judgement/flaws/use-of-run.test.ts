import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { assessRun } from '../../../../analysis/judgement/flaws/assess-run.ts'
import {
  COMMANDS,
  FLAW_KINDS,
  faultOf,
  treatmentOf,
} from '../../../../analysis/judgement/flaws/treatments.ts'
import {
  FULL_RUN_FAILURES,
  standingFlaws,
  useOfRun,
} from '../../../../analysis/judgement/flaws/use-of-run.ts'
import { runVerdict } from '../../../../analysis/reports/run/run-verdict.ts'
import { runExitCode } from '../../../../harness/cli/command-line/exit-codes.ts'
import { flawed } from '../../../support/flawed-runs.ts'

// The columns are the command, the flaws, the kind of problem and the name of the failure.
for (const [command, kinds, problem, failure] of [
  ['compare', ['exit'], 'failed', 'exit'],
  ['compare', ['exit', 'short-of-cpu'], 'failed', 'exit'],
  ['compare', ['exit', 'instrument-failed'], 'failed', 'exit'],
  ['compare', ['hung', 'adapter-failed'], 'failed', undefined],
  ['compare', ['hung', 'short-of-cpu'], 'cpuShortage', 'convergence'],
  ['compare', ['not-converged'], 'notConverged', 'convergence'],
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
  ['sweep', ['hung', 'short-of-cpu'], 'cpuShortage', undefined],
  ['sweep', ['not-converged'], 'notConverged', undefined],
  ['sweep', ['fell-apart', 'saturated'], undefined, undefined],
  ['sweep', ['exit-on-stop'], undefined, 'exit'],
  ['field', ['short-of-cpu'], 'cpuShortage', undefined],
  ['check', ['exit-on-stop'], 'failed', 'exit'],
] as const) {
  test(`in ${command}, ${kinds.join(' and ')} give the problem ${problem} and the failure ${failure}`, () => {
    const use = useOfRun(flawed(...kinds), command)
    assert.deepEqual([use.problem?.kind, use.failure?.name], [problem, failure])
  })
}

test('an accepted flaw is ignored, and the next one decides', () => {
  const problem = (...kinds: Parameters<typeof flawed>) =>
    useOfRun(flawed(...kinds), 'compare', ['short-of-cpu']).problem?.kind
  assert.deepEqual(
    [problem('short-of-cpu'), problem('short-of-cpu', 'hung')],
    [undefined, 'failed'],
  )
})

test("only the subject's flaws count against it", () => {
  const counted = FLAW_KINDS.filter((kind) =>
    COMMANDS.some((one) => one !== 'run' && ['fail', 'count'].includes(treatmentOf(kind, one))),
  )
  assert.deepEqual([...new Set(counted.map(faultOf))], ['subject'])
})

test('a run has a ✓ exactly if no flaw stands, and any other exit code than 0 has no ✓', () => {
  const property = fc.property(fc.subarray([...FLAW_KINDS], { maxLength: 3 }), (kinds) => {
    const record = flawed(...kinds)
    const standing = assessRun(record).filter(({ kind }) => treatmentOf(kind, 'run') !== 'keep')
    const { tone, text } = runVerdict(record)
    assert.equal(tone === 'good', standing.length === 0, text)
    if (standing[0]) assert.ok(text.toLowerCase().includes(standing[0].summary.toLowerCase()), text)
    if (runExitCode(record, ['exit']) !== 0) assert.notEqual(tone, 'good', text)
  })
  fc.assert(property, { seed: Number(process.env['SEED'] ?? 1), numRuns: 500 })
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

test('a flaw that voids the run is the last that stands', () => {
  const record = flawed('exit', 'peers-behind', 'hung', 'late-acks')
  assert.deepEqual(
    ['compare', 'run'].map((command) => standingFlaws(record, command).map(({ kind }) => kind)),
    [
      ['exit', 'peers-behind'],
      ['exit', 'peers-behind', 'hung', 'late-acks'],
    ],
  )
})

test('a note is kept beside the values, and what is only weighed fails no run', () => {
  const { problem, failure, notes } = useOfRun(
    flawed('late-acks', 'false-deaths', 'many-errors'),
    'compare',
  )
  assert.deepEqual(
    [problem, failure, notes.map(({ kind }) => kind)],
    [undefined, undefined, ['late-acks']],
  )
})
