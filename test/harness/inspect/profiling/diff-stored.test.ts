/** Compares two stored profiles, and checks the files that are written. */
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { diffStored } from '../../../../harness/inspect/profiling/diff-stored.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

async function diff(before: string, after: string, names = ['a.folded', 'b.folded']) {
  await using folder = await temporaryFolder()
  const [a = '', b = ''] = names.map((name) => join(folder.path, name))
  await writeFile(a, before)
  await writeFile(b, after)
  const to = join(folder.path, 'diff')
  const folders = { resultsDir: folder.path, tracesDir: folder.path, to, isPerSecond: false }
  const { diffs, files } = await diffStored(a, b, folders)
  return { diffs, files, texts: await Promise.all(files.map((path) => readFile(path, 'utf8'))) }
}

test('functions that grew or shrank are in the page and in the Markdown list', async () => {
  const { diffs, files, texts } = await diff(
    'main;one 900\nmain;two 100\n',
    'main;one 500\nmain;two 500\n',
  )
  assert.match(texts[0] ?? '', /^<!doctype html>/i)
  assert.match(texts[1] ?? '', /### Grew\n\n.*\n.*\n.*two/)
  assert.deepEqual(
    diffs[0]?.functions.map(({ frame, self }) => [frame.name, self.before, self.after]),
    [
      ['one', 0.9, 0.5],
      ['two', 0.1, 0.5],
      // Has no time of its own, before or after.
      ['main', 0, 0],
    ],
  )
  assert.match(files[0] ?? '', /flamegraph-diff\.html$/)
})

test('on-CPU and off-CPU profiles are not compared', async () => {
  const names = ['on-cpu.folded', 'off-cpu.folded']
  await assert.rejects(diff('t-1;one 5\n', 't-1;one 5\n', names), (error: UserError) => {
    assert.match(error.message, /on-cpu\.folded.*off-cpu\.folded/)
    assert.equal(error.exitCode, 2)
    return error instanceof UserError
  })
})
