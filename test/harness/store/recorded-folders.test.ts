import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { test } from 'node:test'
import { maskedJson, rememberEnvironment } from '../../../harness/machine/credentials.ts'
import { foldersOf } from '../../../harness/store/out-folders.ts'
import {
  findMeasurement,
  lastStartedBy,
  recordedFolders,
} from '../../../harness/store/recorded-folders.ts'
import { createRun } from '../../../harness/store/store.ts'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

function store(parent: string, id: string, file?: string, startedAt?: string): void {
  mkdirSync(join(parent, id), { recursive: true })
  if (file) writeFileSync(join(parent, id, file), JSON.stringify({ id, startedAt }))
}

test('results of one second are in the order of their start, whatever their labels and suffixes', async () => {
  await using folder = await temporaryFolder()
  const results = [
    ['sample', 'record.json', '05.000'],
    ['20260101-100000-survey-zzzz', 'survey.json', '00.100'],
    ['20260101-100000-compare-zzzz', 'blocks.json', '00.200'],
    ['20260101-100000-compare-aaaa', 'blocks.json', '00.900'],
    ['20260101-100001-check-aaaa', 'check.json', '01.000'],
  ]
  for (const [id, file, second] of results.toReversed())
    store(folder.path, id, file, `2026-01-01T10:00:${second}Z`)
  assert.deepEqual(
    await recordedFolders(folder.path, () => true),
    results.map(([id]) => id),
  )
  assert.equal(basename(await findMeasurement('latest', folder.path, 'blocks.json')), results[3][0])
})

test('the last measurement of a command is not one of another command', async () => {
  await using folder = await temporaryFolder()
  const folders = foldersOf(folder.path)
  store(folders.resultsDir, '20260101-100000-compare-aaaa', 'blocks.json')
  store(folders.resultsDir, '20260101-100001-cost-aaaa', 'experiment.json')
  store(folders.tracesDir, '20260101-100001-cost-aaaa')
  store(folders.resultsDir, '20260101-100002-check-aaaa', 'check.json')
  store(folders.tracesDir, '20260101-100003-warm-up-aaaa')
  const last = async (command: string) => basename((await lastStartedBy(command, folders)) ?? '')
  assert.deepEqual(await Promise.all(['compare', 'check', 'bisect'].map(last)), [
    '20260101-100001-cost-aaaa',
    '20260101-100002-check-aaaa',
    '',
  ])
})

for (const [command, file, label, place] of [
  ['compare', 'blocks.json', 'cost', 'traces'],
  ['compare', 'blocks.json', 'cost', 'results'],
  ['compare', 'blocks.json', 'compare', 'results'],
  ['check', 'check.json', 'check', 'traces'],
  ['bisect', 'bisection.json', 'bisect', 'results'],
  ['simulate', 'survey.json', 'simulate', 'results'],
]) {
  test(`${command} --resume latest does not pass over a ${label} that left only a folder in ${place}`, async () => {
    await using folder = await temporaryFolder()
    const newer = `20260101-100500-${label}-aaaa`
    store(join(folder.path, 'results'), `20260101-100000-${command}-aaaa`, file)
    store(join(folder.path, place), newer)
    const { code, stdout } = await cliInProcess([
      command,
      '--resume',
      'latest',
      '--out',
      folder.path,
      '--json',
    ])
    assert.equal(code, 2)
    assert.match(JSON.parse(stdout).error.message, new RegExp(`${newer}, cannot be resumed`))
  })
}

test('the id of a new or a listed result is not masked', async () => {
  await using folder = await temporaryFolder()
  const { resultsDir, tracesDir } = foldersOf(folder.path)
  const ids = ['RING-MAIN-JOB1-41', 'RING-MAIN-JOB1-42']
  rememberEnvironment({ bamboo_previousResultKey: ids[0], bamboo_buildResultKey: ids[1] })
  assert.equal(maskedJson(ids), '["***","***"]')
  store(resultsDir, ids[0])
  await recordedFolders(resultsDir, () => true)
  await createRun(ids[1], resultsDir, tracesDir)
  assert.deepEqual(JSON.parse(maskedJson(ids)), ids)
})

test('the empty folder of a killed capture is not listed, unlike that of a run', async () => {
  await using folder = await temporaryFolder()
  const [run, capture] = ['20260101-100001-steady-4x-aaaa', '20260101-100002-syscalls-aaaa']
  store(folder.path, '20260101-100000-flamegraph-aaaa')
  store(folder.path, run)
  store(folder.path, capture, 'report.html')
  assert.deepEqual(await recordedFolders(folder.path, () => true), [run, capture])
})
