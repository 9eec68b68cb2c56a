import assert from 'node:assert/strict'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { recordedDocument } from '../../../analysis/report/recorded-document.ts'
import {
  findResult,
  kindOf,
  listEntries,
  listRecorded,
} from '../../../harness/report/result-kinds.ts'
import { renderRun } from '../../../harness/run/render-run.ts'
import { resolveRun } from '../../../harness/store/store.ts'
import { unpackStored } from '../../compatibility/releases.ts'
import { emptyCharts, useMocks } from '../../support/mocks.ts'
import { sampleBisection } from '../../support/sample-bisection.ts'
import { sampleView } from '../../support/sample-comparison.ts'
import { detections, sampleField } from '../../support/sample-field.ts'
import { storeSampleRun } from '../../support/stored-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts)

test('runs and comparisons are listed with their pages, and damaged results are reported', async () => {
  await using base = await temporaryFolder()
  const folders = { resultsDir: join(base.path, 'results'), tracesDir: join(base.path, 'traces') }
  const id = await storeSampleRun(base.path)
  await renderRun(await resolveRun(id, folders.resultsDir), folders)
  const comparisons = join(folders.resultsDir, 'comparisons')
  for (const [name, text] of [
    ['main..HEAD', JSON.stringify(sampleView({ change: -0.2 }).comparison)],
    ['cut..off', '{'],
  ] as const) {
    await mkdir(join(comparisons, name), { recursive: true })
    await writeFile(join(comparisons, name, 'comparison.json'), text)
  }
  const { recorded, broken } = await listRecorded(folders, join(base.path, 'pages'))
  assert.deepEqual(
    recorded.runs.map(({ page }) => page),
    [`../results/${id}/report.html`],
  )
  assert.deepEqual(
    recorded.comparisons.map(({ record, page }) => [record.verdict, page]),
    [['improvement', undefined]],
  )
  assert.deepEqual(
    broken.map(({ id: name }) => name),
    ['cut..off'],
  )
  await rm(folders.resultsDir, { recursive: true })
  assert.deepEqual((await listRecorded(folders, '.')).recorded.runs, [])
})

test('lists bisections, and reports a damaged one', async () => {
  await using base = await temporaryFolder()
  for (const [id, text] of [
    ['whole', JSON.stringify(sampleBisection())],
    ['damaged', '{'],
  ] as const) {
    await mkdir(join(base.path, id))
    await writeFile(join(base.path, id, 'bisection.json'), text)
  }
  const { recorded, broken } = await listRecorded(
    { resultsDir: base.path, tracesDir: base.path },
    base.path,
  )
  assert.deepEqual(
    recorded.bisections?.map(({ record }) => record.id),
    [sampleBisection().id],
  )
  assert.deepEqual(
    broken.map(({ id }) => id),
    ['damaged'],
  )
})

test('a field result is listed with its progress, and opens by prefix, file or as the latest', async () => {
  await using base = await temporaryFolder()
  const folders = { resultsDir: base.path, tracesDir: base.path }
  const folder = join(base.path, 'field-two')
  const field = { ...sampleField({ a: detections(3, 4), b: detections(5) }), plannedRuns: 8 }
  await mkdir(folder)
  await writeFile(join(folder, 'field.json'), JSON.stringify(field))
  for (const name of ['field', join(folder, 'field.json'), 'latest']) {
    assert.equal(await findResult(name, folders), folder)
  }
  const kind = kindOf(folder)
  const { summary } = await kind.report(await kind.parse(folder), { ...folders, folder })
  assert.deepEqual(summary, field)
  const { recorded } = await listRecorded(folders, base.path)
  const [[name, , progress, entries]] = recordedDocument(recorded, '.').blocks[0].blocks[0].rows
  assert.deepEqual(
    [name.leadsTo, progress.text, entries.text],
    ['field-two/report.html', '3 of 8', 'a, b'],
  )
})

test('the JSON list has every result of the text list, oldest first', async () => {
  await using base = await temporaryFolder()
  unpackStored('a3ca451', base.path)
  const folders = { resultsDir: join(base.path, 'results'), tracesDir: join(base.path, 'traces') }
  const { recorded } = await listRecorded(folders, base.path)
  const entries = listEntries(recorded)
  assert.equal(entries.length, Object.values(recorded).flat().length)
  const dates = entries.map(({ startedAt }) => Date.parse(startedAt))
  assert.ok(dates.every((date, index) => date >= (dates[index - 1] ?? 0)))
  assert.partialDeepStrictEqual(Object.fromEntries(entries.map(({ id, kind }) => [id, kind])), {
    steady: undefined,
    field: 'field',
    '20261226-171747-compare-5ork': 'comparison',
    '20261226-171945-compare-w2yd': 'unfinished-comparison',
    '20261226-171844-simulate-5g2n': 'sweep',
    '20261226-172543-bisect-xozj': 'bisection',
    '20261226-171850-check-jj8h': 'check',
    '20261226-172625-syscalls-ow2p': 'syscalls',
  })
})

test('the reference results are listed as finished', async () => {
  const { recorded } = await listRecorded({ resultsDir: 'results', tracesDir: 'traces' }, '.')
  const isReference = ({ id }: { id?: string }) => id?.startsWith('reference-')
  // Its RTT is lower, but its members use more memory.
  assert.equal(recorded.comparisons.find(isReference)?.record.verdict, 'regression')
})

test('a stored sweep is listed with all of its planned runs', async () => {
  await using folder = await temporaryFolder()
  unpackStored('9025641', folder.path)
  const [resultsDir, tracesDir] = ['results', 'traces'].map((name) => join(folder.path, name))
  const { recorded } = await listRecorded({ resultsDir, tracesDir }, '.')
  assert.partialDeepStrictEqual(recorded.surveys, [{ finished: 6, planned: 6 }])
})
