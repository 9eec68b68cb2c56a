import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulateSweep } from '../../../harness/sweep/simulate-sweep.ts'
import { type StoredSurvey, surveyedPoints } from '../../../harness/sweep/survey-store.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const options = {
  ...shortRun('.', { scenario: 'crash', nodes: 6, durationMs: 30_000, spans: false }),
  isSimulated: true,
}

async function simulated(folder: string, seed: number, rounds: number, resumed?: StoredSurvey) {
  const request = { args: [], seed, rounds, resumed, resultsDir: folder, tracesDir: folder }
  const context = { ...mockContext(), executor: undefined }
  const { survey } = await simulateSweep([{ settings: {}, options }], { ...request, ...context })
  return { survey, records: (await surveyedPoints(survey)).points[0]?.records ?? [] }
}

test('each seed gives one repeatable run, and a resumed simulation can have more runs but not fewer', async () => {
  await using scratch = await temporaryFolder()
  const first = await simulated(scratch.path, 11, 1)
  const { survey, records } = await simulated(scratch.path, 11, 3, first.survey)
  assert.deepEqual(
    records.map(({ seed }) => seed),
    [11, 12, 13],
  )
  assert.deepEqual(records[0], first.records[0])
  for (const { world, detection, falsePositives } of records) {
    assert.equal(world, 'simulated')
    assert.ok(detection.length > 2 && detection.every(({ allDeadS }) => allDeadS !== null))
    assert.deepEqual(falsePositives, { suspicions: 0, deaths: 0 })
  }
  await assert.rejects(simulated(scratch.path, 11, 2, survey), /runs: 3, now 2/)
  const [again] = (await simulated(scratch.path, 12, 1)).records
  const volatile = { startedAt: '', environment: null, id: '' }
  assert.deepEqual({ ...again, ...volatile }, { ...records[1], ...volatile })
})
