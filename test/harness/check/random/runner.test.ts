import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { scheduleRunner } from '../../../../harness/check/random/runner.ts'
import { SimulatorDefect } from '../../../../harness/cluster/simulation/library/simulator-process.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { REPERTOIRE, scheduleOf } from '../../../support/random-schedules.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const PASSES = new CaseScript().affect(0, 'abc').record()
const GAVE_UP = {
  ...PASSES,
  exits: [{ members: ['a'], code: 1, signal: null, afterS: 1, lastLines: ['lost the vote'] }],
}

/** The last outcome, after one run for each result. An error is thrown instead of leaving a record. */
async function outcomeAfter(results, side = {}) {
  await using folder = await temporaryFolder()
  const left = [...results]
  const context = mockContext(() => {
    if (left[0] instanceof Error) throw left[0]
    return left[0]
  })
  const run = scheduleRunner(
    { resultsDir: join(folder.path, 'results'), tracesDir: join(folder.path, 'traces') },
    context,
  )
  const request = {
    schedule: scheduleOf(),
    name: 'commit',
    side: {
      run: shortRun(folder.path),
      repertoire: REPERTOIRE,
      rulesFor: () => ({ limits: LIMITS }),
      ...side,
    },
  }
  let outcome: Awaited<ReturnType<typeof run>>
  for (; left.length > 0; left.shift()) outcome = await run(request, context.signal)
  const { hasFormed, doubt, bySignature } = outcome
  return [hasFormed, doubt?.reason, ...[...bySignature.values()].map(({ kind }) => kind)]
}

for (const [name, results, expected, side] of [
  ['passes', [PASSES], [true, undefined]],
  ['forms no cluster', [{ ...PASSES, marks: [] }], [false, 'not-formed', 'incomplete']],
  ['has an exit', [GAVE_UP], [true, undefined, 'exit']],
  ['has an exit by design', [GAVE_UP], [true, undefined], { stopsItself: /vote/ }],
  [
    'cannot start after another has',
    [PASSES, new UserError('no port')],
    [false, 'incomplete', 'incomplete'],
  ],
  ['breaks our simulator', [PASSES, new SimulatorDefect('bad line')], [false, 'incomplete']],
]) {
  test(`the outcome of a run that ${name}`, async () => {
    assert.deepEqual(await outcomeAfter(results, side), expected)
  })
}

test('a program that has never started ends the search', async () => {
  await assert.rejects(outcomeAfter([new UserError('no such file')]), /no such file/)
})
