import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { captureDocument } from '../../../analysis/report/capture-document.ts'
import { renderCapture } from '../../../harness/capture/render-capture.ts'
import { samplePerfStat } from '../../support/sample-perf-stat.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('the reports of a capture are rendered again from its record', async () => {
  await using folder = await temporaryFolder()
  const record = samplePerfStat()
  await renderCapture(record, folder.path, captureDocument)
  assert.match(
    await readFile(join(folder.path, 'report.md'), 'utf8'),
    /^## swimbench: Counters for 127/,
  )
})

test("a tool's own page stays as it is", async () => {
  await using folder = await temporaryFolder()
  const { perfStat: _, ...rest } = samplePerfStat()
  const clinic = { view: 'doctor', page: 'agent.clinic-doctor.html' }
  await renderCapture({ ...rest, kind: 'clinic', clinic }, folder.path, captureDocument)
  assert.deepEqual(await readdir(folder.path), [])
})
