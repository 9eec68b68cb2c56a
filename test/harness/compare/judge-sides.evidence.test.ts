import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runValues } from '../../../analysis/compare/judgement/run-values.ts'
import { judgeSides } from '../../../harness/compare/judge-sides.ts'
import { keepNoiseFloor } from '../../../harness/compare/noise-floor.ts'
import { FLAWLESS, FLAWS, flawed } from '../../support/flawed-runs.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const count = (failed) => ({ runs: 6, failed, exited: failed })

function sideOf(label, record, runs = 6) {
  const values = Array.from({ length: runs }, (_, block) => ({
    ...runValues(record, { block }),
    values: { 'rtt.p50': 1 + block / 100 },
  }))
  return {
    side: { label, runs: values },
    about: '',
    stored: Array(runs).fill({ id: label, folder: 'none', record }),
  }
}

/** The mark, and the exit code with `--fail-on regression`, of six blocks with the same RTTs on both sides. */
async function decided(sides, trials) {
  await using folder = await temporaryFolder()
  const equal = {
    base: sideOf('base', FLAWLESS),
    candidate: sideOf('candidate', FLAWLESS),
    design: 'interleaved',
    facts: [],
    warnings: [],
  }
  const explanation = trials && {
    base: [],
    candidate: [],
    frames: [],
    stacks: [],
    warnings: [],
    trials,
  }
  const options = {
    margin: 0.05,
    primary: ['rtt.p50'],
    normalizeBy: 'none',
    seed: 1,
    resultsDir: folder.path,
    tracesDir: folder.path,
  }
  const { comparison } = await judgeSides({ ...equal, ...sides, explanation }, folder.path, options)
  return [comparison.decision.mark, comparison.decision.exitCodes.regression]
}

const trials = (length, more) =>
  Array.from({ length }, (_, at) => ({
    side: 'candidate',
    name: `trial-${at}`,
    nodes: 4,
    exits: [],
    ...more,
  }))
const FAILURES = { failures: { base: count(0), candidate: count(0) } }

for (const [name, sides, untimed, ...expected] of [
  ['nothing', FAILURES, trials(2), 'good', 0],
  [
    'failed runs of the candidate',
    { failures: { base: count(0), candidate: count(6) } },
    undefined,
    'bad',
    99,
  ],
  [
    'a failed run of the base',
    { failures: { base: count(1), candidate: count(0) } },
    undefined,
    'good',
    0,
  ],
  [
    'a flaw in the runs of the base',
    { base: sideOf('base', flawed('not-probing')) },
    undefined,
    'good',
    0,
  ],
  [
    'a flaw in the runs of both sides',
    {
      base: sideOf('base', flawed('no-packets')),
      candidate: sideOf('candidate', flawed('no-packets')),
    },
    undefined,
    'attention',
    1,
  ],
  [
    'a flaw in the runs of the candidate',
    { candidate: sideOf('candidate', flawed('not-probing')) },
    undefined,
    'bad',
    99,
  ],
  [
    'one program',
    { findings: [{ code: 'shared-file', message: 'same', advice: null }] },
    undefined,
    'attention',
    1,
  ],
  ['no run of the base', { base: sideOf('base', FLAWLESS, 0) }, undefined, 'attention', 1],
  [
    'no run of the candidate',
    { candidate: sideOf('candidate', FLAWLESS, 0) },
    undefined,
    'attention',
    1,
  ],
  ['an exit in an untimed trial', FAILURES, trials(1, FLAWS.exit), 'attention', 1],
  [
    'members that untimed trials dropped',
    FAILURES,
    trials(2, { dropped: 'a froze' }),
    'attention',
    1,
  ],
]) {
  test(`equal timings with ${name} are ${expected.join(', ')}`, async () => {
    assert.deepEqual(await decided(sides, untimed), expected)
  })
}

test('with --all, the sections decide, and a failure of a later stage counts', async () => {
  const stageOf = (failed) => ({
    base: [FLAWLESS],
    candidate: [FLAWLESS],
    failures: { base: count(0), candidate: count(failed) },
    flags: [],
  })
  const withCrashStage = (crash) =>
    decided({ ...FAILURES, workloads: { steady: stageOf(0), crash } })
  assert.deepEqual(await withCrashStage('interrupted'), ['attention', 1])
  assert.deepEqual(await withCrashStage(stageOf(6)), ['bad', 99])
})

test('a noise floor above the margin denies the ✓', async () => {
  await using folder = await temporaryFolder()
  const base = sideOf('base', FLAWLESS)
  const sides = { base, candidate: base, design: 'interleaved', facts: [], warnings: [], plan: {} }
  const options = {
    margin: 0.05,
    primary: ['rtt.p50'],
    normalizeBy: 'none',
    seed: 1,
    resultsDir: folder.path,
    tracesDir: folder.path,
  }
  const judged = async () => (await judgeSides(sides, folder.path, options)).comparison
  const quiet = await judged()
  const metrics = quiet.metrics.map((one) => ({ ...one, interval: [-0.1, 0.1] }))
  await keepNoiseFloor(folder.path, { ...quiet, metrics }, base.side, new Date())
  const noisy = await judged()
  assert.deepEqual(
    [quiet.decision.mark, noisy.decision.mark, noisy.flaws?.map(({ kind }) => kind)],
    ['good', 'attention', ['below-noise-floor']],
  )
})
