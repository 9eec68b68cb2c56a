import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { randomSide } from '../../../../harness/check/random/plan-search.ts'
import { performRandomCase } from '../../../../harness/check/random/random-case.ts'
import { openSubject } from '../../../../harness/subjects/subject.ts'
import { CaseScript } from '../../../support/case-script.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { scheduleOf, stepOf } from '../../../support/random-schedules.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('a failing schedule is on disk when it is announced', async () => {
  await using folder = await temporaryFolder()
  const exits = [{ members: ['c'], code: 2, signal: null, afterS: 5, lastLines: ['panic: nil'] }]
  const context = mockContext(() => ({ ...new CaseScript().record(), exits }))
  const announced = []
  const note = (text) => {
    if (text.startsWith('Found'))
      announced.push(JSON.parse(readFileSync(/saved as (.*)\)$/.exec(text)[1], 'utf8')))
  }
  const run = shortRun(folder.path)
  const schedule = scheduleOf([stepOf('pause')])
  const commit = randomSide(run, await openSubject(undefined), {})
  const plan = {
    commit,
    seed: 1,
    budgetMs: 600_000,
    replay: { schedule, runs: 1 },
    commands: { check: '' },
  }
  const { resultsDir, tracesDir } = run
  await performRandomCase(plan, { resultsDir, tracesDir }, { ...context, observer: { note } })
  assert.deepEqual(announced, [
    { ...schedule, signature: 'exited: panic: nil', repeats: { runs: 0, failed: 0 } },
  ])
})
