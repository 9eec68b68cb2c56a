import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { runsToExport } from '../../../harness/report/runs-to-export.ts'
import type { StoredRun } from '../../../harness/store/store.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const { record } = sampleRun({ agents: 3, durationS: 30, crashes: 1 })

async function writeRun(folder: string, id: string): Promise<void> {
  await mkdir(join(folder, id), { recursive: true })
  await writeFile(join(folder, id, 'record.json'), JSON.stringify({ ...record, id }))
}

async function writeSurvey(resultsDir: string, id: string): Promise<void> {
  for (const run of ['point-01-run-001', 'point-01-run-002']) {
    await writeRun(join(resultsDir, id), run)
  }
  const points = [{ side: 'swimbench', settings: {} }]
  const { startedAt } = record
  const plan = { schemaVersion: 1, id, startedAt, command: 'simulate', args: [], seed: 1 }
  await writeFile(
    join(resultsDir, id, 'survey.json'),
    JSON.stringify({ ...plan, rounds: 3, points }),
  )
}

async function idsOf(name: string, resultsDir: string): Promise<string[]> {
  const runs: StoredRun[] = []
  for await (const run of runsToExport(name, resultsDir)) runs.push(run)
  assert.deepEqual(
    runs.map(({ id }) => id),
    runs.map((run) => run.record.id),
  )
  return runs.map(({ id }) => id)
}

test('a sweep yields its runs, with ids that differ from those of other sweeps', async () => {
  await using results = await temporaryFolder()
  await writeSurvey(results.path, 'first')
  await writeSurvey(results.path, 'second')
  assert.deepEqual(await idsOf('first', results.path), [
    'first/point-01-run-001',
    'first/point-01-run-002',
  ])
  const one = join(results.path, 'second', 'point-01-run-001')
  assert.deepEqual(await idsOf(one, results.path), ['second/point-01-run-001'])
  assert.equal((await idsOf('latest', results.path)).length, 2)
  await writeRun(results.path, 'single')
  assert.deepEqual(await idsOf('latest', results.path), ['single'])
})
