import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { repeatSchedule } from '../../../../harness/bisect/case/bisect-schedule.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { FLAWS } from '../../../support/flawed-runs.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { REPERTOIRE, scheduleOf } from '../../../support/random-schedules.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const PASSES = new CaseScript().affect(0, 'abc').record()
const [VIOLATION, ERROR] = ['violation: lost key #', 'error: cannot decode']

/** The result of one run of a schedule that names `signature`, what it shows, and whether it was cut short. */
async function repeated(signature, kinds) {
  await using folder = await temporaryFolder()
  const run = shortRun(folder.path)
  const side = { run, repertoire: REPERTOIRE, rulesFor: () => ({ limits: LIMITS }) }
  const plan = {
    run,
    side,
    resultsDir: join(folder.path, 'results'),
    tracesDir: join(folder.path, 'traces'),
  }
  const context = mockContext(() => Object.assign({}, PASSES, ...kinds.map((kind) => FLAWS[kind])))
  const [{ result, shown, isCutShort }] = await repeatSchedule(
    scheduleOf([], { signature }),
    [],
    1,
    plan,
    context,
  )
  return [result, shown.map(({ kind }) => kind).join(' '), isCutShort]
}

for (const [signature, kinds, ...expected] of [
  [VIOLATION, [], 'passed', '', false],
  [VIOLATION, ['violation'], 'failed', 'violation', false],
  [VIOLATION, ['race'], 'passed', 'race', false],
  [VIOLATION, ['exit'], 'failed', 'exit', true],
  [VIOLATION, ['short-of-cpu'], 'inconclusive', '', false],
  [undefined, ['race'], 'failed', 'race', false],
  [undefined, ['many-errors'], 'passed', '', false],
  [ERROR, ['many-errors'], 'failed', 'logged-error', false],
]) {
  test(`in a search for ${signature}, a run with [${kinds}] has ${expected[0]}`, async () => {
    assert.deepEqual(await repeated(signature, kinds), expected)
  })
}
