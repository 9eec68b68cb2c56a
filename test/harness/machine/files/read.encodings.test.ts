/** Files as editors, shells and spreadsheets save them must read like clean ones. */
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { csvField } from '../../../../analysis/records/csv.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'
import { formatViewChanges, VIEW_CSV_HEADER } from '../../../../analysis/records/view-csv.ts'
import { readGossipKeys } from '../../../../harness/explain/gossip-keys.ts'
import { linesIn } from '../../../../harness/machine/files/read.ts'
import { readRunData } from '../../../../harness/store/read-run.ts'
import { analyzeFiles } from '../../../../harness/syscalls/files/analyze-files.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

function savedForms(text: string): (string | Buffer)[] {
  return [
    `\ufeff${text}`,
    text.replaceAll('\n', '\r'),
    Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le'),
    Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  ]
}

async function read<T>(
  content: string | Buffer,
  reader: (path: string) => Promise<T>,
  name = 'input',
): Promise<T> {
  await using folder = await temporaryFolder()
  await writeFile(join(folder.path, name), content)
  return await reader(join(folder.path, name))
}

const readTrace = async (content: string | Buffer) =>
  (await read(content, (path) => analyzeFiles([path]))).report
const readViews = async (content: string | Buffer) =>
  (await read(content, (path) => readRunData(join(path, '..')), 'views.csv')).views
const changeOf = (member: string): ViewChange => ({
  atS: -1,
  agent: 'é',
  member,
  status: 'dead',
  incarnation: 1,
  why: null,
  by: member,
})
const viewsCsv = (changes: readonly ViewChange[]) =>
  `${VIEW_CSV_HEADER}\n${formatViewChanges(changes)}`

for (const tool of ['strace', 'perf-trace', 'bpftrace']) {
  test(`${tool} output reads the same in every encoding and with trailing spaces`, async () => {
    const text = await readFile(
      new URL(`../../../fixtures/samples/${tool}.txt`, import.meta.url),
      'utf8',
    )
    const clean = await readTrace(text)
    assert.ok(clean.calls > 0)
    for (const form of [...savedForms(text), text.replaceAll('\n', ' \t\n')])
      assert.deepEqual(await readTrace(form), clean)
  })
}

test('strace and perf trace times may have decimal commas', async () => {
  for (const text of [
    '7 10:00:01,250000 close(3) = 0 <0,000031>\n',
    '  1250,000 ( 0,031 ms): node/7 close(fd: 3) = 0\n',
  ]) {
    const report = await readTrace(text)
    assert.equal(report.workS, 0.000031)
    assert.deepEqual(report, await readTrace(text.replaceAll(',', '.')))
  }
})

test('keys, line files and stored tables read the same in every encoding', async () => {
  const key = Buffer.alloc(16, 250)
  for (const form of savedForms(`${key.toString('base64')}\n`))
    assert.deepEqual(await read(form, readGossipKeys), [key])
  for (const form of savedForms('one\ntwo\n'))
    assert.deepEqual(await read(form, (path) => Readable.from(linesIn(path)).toArray()), [
      'one',
      'two',
    ])
  const changes = ['a', 'b'].map(changeOf)
  for (const form of savedForms(viewsCsv(changes))) assert.deepEqual(await readViews(form), changes)
})

test('CSV guards formulas, leaves numbers alone and round-trips names', async () => {
  assert.deepEqual(['=1+1', '+a', '-a', '@a', ' =a', '\ta', -1.5].map(csvField), [
    "'=1+1",
    "'+a",
    "'-a",
    "'@a",
    "' =a",
    `"'\ta"`,
    '-1.5',
  ])
  const changes = ['=SUM(1,2)', "'=a", "''-a", "'a", '\ra', 'a\r\nb'].map(changeOf)
  assert.deepEqual(await readViews(viewsCsv(changes)), changes)
})

test('a capture from strace --color reads like a plain one', async () => {
  const line =
    '17154 \x1b[33mclose\x1b[0m(\x1b[35m3\x1b[0m) = \x1b[32m-1\x1b[0m \x1b[31mEBADF\x1b[0m (Bad file descriptor)\n'
  const report = await readTrace(`${line}\x1b[0m`)
  assert.equal(report.calls, 1)
  assert.deepEqual(report, await readTrace('17154 close(3) = -1 EBADF (Bad file descriptor)\n'))
})
