import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { performRandomCase } from '../../../../harness/check/random/random-case.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { FLAWS } from '../../../support/flawed-runs.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { REPERTOIRE, scheduleOf, stepOf } from '../../../support/random-schedules.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const PASSES = new CaseScript().affect(0, 'abc').record()
const UNFORMED = { marks: [] }

/** Repeats a schedule twice. Each side has the changes to its records, and further properties. */
async function replayed({ commit = {}, base, steps = [], isInterrupted = false }) {
  await using folder = await temporaryFolder()
  const run = shortRun(folder.path)
  const sideOf = ({ changes, checks, kinds = REPERTOIRE.kinds }) => ({
    run: { ...run, program: { ...run.program, changes, checks } },
    repertoire: { ...REPERTOIRE, kinds },
    rulesFor: () => ({ limits: LIMITS }),
  })
  let runs = 0
  const context = mockContext(({ program }) => {
    if (isInterrupted && ++runs === 2) context.stop.abort()
    return { ...PASSES, ...program.changes }
  })
  const replay = { schedule: scheduleOf(steps), runs: 2 }
  const plan = {
    commit: sideOf(commit),
    base: base && sideOf(base),
    seed: 1,
    budgetMs: 3_600_000,
    replay,
    commands: { check: '' },
  }
  const where = { resultsDir: join(folder.path, 'results'), tracesDir: join(folder.path, 'traces') }
  const { result, against, random } = await performRandomCase(plan, where, context)
  return [result, against?.status, random.caveat !== null, random.judged, random.base?.usable > 0]
}

const VIOLATES = { changes: FLAWS.violation }

// The columns are the result, its attribution, whether it has a caveat, the judged runs, and whether the base had a usable one.
for (const [name, plan, ...expected] of [
  ['no failure', {}, 'passed', undefined, false, 2, false],
  ['no failure on either side', { base: {} }, 'passed', undefined, false, 2, true],
  ['a failure', { commit: VIOLATES }, 'failed', undefined, false, 2, false],
  ['a new failure', { commit: VIOLATES, base: {} }, 'failed', 'new', false, 2, true],
  ['a known failure', { commit: VIOLATES, base: VIOLATES }, 'passed', 'known', false, 2, true],
  [
    'a failure in runs that were short of CPU',
    { commit: { changes: { ...FLAWS.exit, ...FLAWS['short-of-cpu'] } } },
    'failed',
    undefined,
    true,
    0,
    false,
  ],
  [
    'no run that was judged',
    { commit: { changes: FLAWS['short-of-cpu'] } },
    'inconclusive',
    undefined,
    true,
    0,
    false,
  ],
  ['an interruption', { isInterrupted: true }, 'inconclusive', undefined, false, 2, false],
  [
    'a load that was ignored',
    { steps: [stepOf('updates', { amount: 1 })] },
    'inconclusive',
    undefined,
    false,
    2,
    false,
  ],
  [
    'a step that only the base supports',
    { commit: { kinds: ['cut'] }, base: {} },
    'inconclusive',
    undefined,
    false,
    2,
    true,
  ],
  [
    'a step that only the commit supports',
    { base: { kinds: ['cut'] } },
    'passed',
    undefined,
    false,
    2,
    true,
  ],
  [
    'checks that only the base has',
    { base: { checks: 'races' } },
    'inconclusive',
    undefined,
    false,
    2,
    true,
  ],
  [
    'a known failure and lost checks',
    { commit: VIOLATES, base: { ...VIOLATES, checks: 'races' } },
    'inconclusive',
    undefined,
    false,
    2,
    true,
  ],
  [
    'a base that forms no cluster',
    { base: { changes: UNFORMED } },
    'passed',
    undefined,
    true,
    2,
    false,
  ],
]) {
  test(`a replay with ${name} has ${expected[0]}`, async () => {
    assert.deepEqual(await replayed(plan), expected)
  })
}
