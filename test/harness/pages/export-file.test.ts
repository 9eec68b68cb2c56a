import assert from 'node:assert/strict'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { exportFile, writeBesideRecord } from '../../../harness/pages/export-file.ts'
import { writeReport } from '../../../harness/pages/write-report.ts'
import { emptyCache } from '../../support/empty-cache.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test("an export replaces an earlier one, and keeps the user's file of the same name", async () => {
  await using _cache = await emptyCache()
  await using folder = await temporaryFolder()
  for (const theirs of ['their page', 'their edit']) {
    writeFileSync(join(folder.path, 'index.html'), theirs)
    for (const ours of ['first', 'second']) await exportFile(folder.path, 'index.html', ours)
  }
  const read = (name) => [name, readFileSync(join(folder.path, name), 'utf8')]
  assert.deepEqual(readdirSync(folder.path).sort().map(read), [
    ['index.html', 'second'],
    ['index.html.~1~', 'their page'],
    ['index.html.~2~', 'their edit'],
  ])
})

test('an empty file needs no backup, and a backup that is a dangling link is kept', async () => {
  await using folder = await temporaryFolder()
  const at = (name) => join(folder.path, name)
  writeFileSync(at('empty'), '')
  for (const name of ['link', 'link.~1~']) symlinkSync(`${name} target`, at(name))
  for (const name of ['empty', 'link']) await exportFile(folder.path, name, 'ours')
  assert.deepEqual(readdirSync(folder.path).sort(), ['empty', 'link', 'link.~1~', 'link.~2~'])
  assert.deepEqual(
    ['link.~1~', 'link.~2~'].map((name) => readlinkSync(at(name))),
    ['link.~1~ target', 'link target'],
  )
})

test('an export without a receipt needs no backup if it equals a stored report', async () => {
  await using _cache = await emptyCache()
  await using folder = await temporaryFolder()
  const at = (name: string) => join(folder.path, name)
  for (const name of ['same', 'other']) mkdirSync(at(`results/${name}`), { recursive: true })
  for (const [name, text] of Object.entries({
    'results/same/.swimbench': '',
    'results/other/.swimbench': '',
    'results/same/report.html': 'page',
    'results/other/report.md': 'text',
    'results/same/values.csv': '1,2',
    'out.html': 'page',
    'out.md': 'text',
    'edited.csv': '1,3',
  }))
    writeFileSync(at(name), text)
  await writeReport(
    { title: 'new', about: [], blocks: [] },
    at('results/same'),
    { html: at('out.html'), markdown: at('out.md') },
    [{ label: 'CSV', name: 'values.csv', content: 'new', path: at('edited.csv') }],
  )
  assert.deepEqual(
    readdirSync(folder.path).filter((name) => name.endsWith('~')),
    ['edited.csv.~1~'],
  )
})

test('a report replaces a file only in a folder that swimbench made', async () => {
  await using _cache = await emptyCache()
  await using folder = await temporaryFolder()
  const at = (name) => join(folder.path, name)
  const id = '20260101-120000-steady-4x-ab12'
  const record = { 'record.json': JSON.stringify({ id }) }
  const run = { ...record, 'probes.csv.gz': '' }
  const keepsBackup = async (name, files = {}) => {
    mkdirSync(at(name), { recursive: true })
    for (const [file, text] of Object.entries({ ...files, 'report.md': 'before' }))
      writeFileSync(at(`${name}/${file}`), text)
    await writeBesideRecord(at(name), 'report.md', 'after')
    return existsSync(at(`${name}/report.md.~1~`))
  }
  for (const [name, files] of [
    ['results/paper', run],
    [`results/notes/${id}`, record],
    [`results/${id}/notes`, run],
    ['results/20260101-120000-load-test', run],
    ['results/nightly', { 'comparison.json': '{}' }],
  ])
    assert.equal(await keepsBackup(name, files), true, name)
  // A run of 0.13.0 has no marker.
  assert.equal(await keepsBackup(`old/results/${id}`, run), false)
  await writeBesideRecord(at('results/new'), 'report.md', 'first')
  cpSync(at('results/new'), at('copy'), { recursive: true })
  assert.equal(await keepsBackup('copy'), false)
})
