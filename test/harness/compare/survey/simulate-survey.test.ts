import assert from 'node:assert/strict'
import { test } from 'node:test'
import { planSurvey, replanRuns } from '../../../../harness/compare/survey/plan-survey.ts'
import { simulateSurvey } from '../../../../harness/compare/survey/simulate-survey.ts'
import { temporaryFolder } from '../../../../harness/machine/files/temporary-folder.ts'
import { findSurvey, surveyedPoints } from '../../../../harness/records/store/survey-store.ts'
import { shortRun } from '../../../support/short-run.ts'

const options = {
  ...shortRun('.', { scenario: 'crash', nodes: 6, durationMs: 30_000, spans: false }),
  isSimulated: true,
}
const never = new AbortController().signal

/** All but when and where it was made. */
function timeless({
  startedAt: _s,
  environment: _e,
  id: _i,
  ...record
}: object & Record<string, unknown>) {
  return record
}

async function simulated(seed: number, rounds: number, folder: string) {
  const points = [{ side: 'swimbench', settings: {} }]
  const plan = { command: 'simulate' as const, args: [], seed, rounds, points }
  const survey = await planSurvey(plan, folder)
  await simulateSurvey(survey, [options], never, { ran() {} })
  return (await surveyedPoints(survey))[0]?.records ?? []
}

test('each seed makes one run, the same again and again', async () => {
  await using scratch = await temporaryFolder()
  const records = await simulated(11, 3, scratch.path)
  assert.deepEqual(
    records.map(({ seed }) => seed),
    [11, 12, 13],
  )
  for (const { world, detection, falsePositives } of records) {
    assert.equal(world, 'simulated')
    assert.ok(detection.length > 2)
    assert.ok(detection.every(({ allDeadS }) => allDeadS !== null))
    assert.deepEqual(falsePositives, { suspicions: 0, deaths: 0 })
  }
  const [again] = await simulated(12, 2, scratch.path)
  assert.deepEqual(timeless(again as never), timeless(records[1] as never))
})

test('a survey that is gone on with can have more runs, and no fewer', async () => {
  await using scratch = await temporaryFolder()
  const points = [{ side: 'swimbench', settings: {} }]
  const plan = { command: 'simulate' as const, args: [], seed: 1, rounds: 1, points }
  const survey = await planSurvey(plan, scratch.path)
  await simulateSurvey(survey, [options], never, { ran() {} })
  await simulateSurvey(await replanRuns(survey, 3), [options], never, { ran() {} })
  const again = await findSurvey('latest', scratch.path)
  assert.equal((await surveyedPoints(again))[0]?.records.length, 3)
  await assert.rejects(replanRuns(again, 2), /started with 3 runs/)
  const wish = { withinS: 5, deathsPerDay: 1 }
  const search = await replanRuns({ ...again, plan: { ...again.plan, wish } }, 2)
  assert.equal(search.plan.rounds, 2)
})
