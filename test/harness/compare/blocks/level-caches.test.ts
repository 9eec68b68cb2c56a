import assert from 'node:assert/strict'
import { copyFileSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { levelCaches, unsharedBinaries } from '../../../../harness/compare/blocks/level-caches.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('only the binaries that one side runs are read again, and they stay unchanged', async () => {
  await using folder = await temporaryFolder()
  const paths = ['old member', 'new member'].map((name) => join(folder.path, name))
  for (const path of paths) copyFileSync('/bin/sh', path)
  writeFileSync(join(folder.path, 'settings'), 'text')
  const sides = [['old member', 'settings', 'missing'], [paths[1]]].map((own) => ({
    source: { tree: folder.path },
    executed: { files: [process.execPath, ...own].map((path) => ({ path })) },
  }))
  assert.deepEqual(await unsharedBinaries(...sides), paths)
  const state = () => paths.map((path) => [statSync(path).ctimeMs, readFileSync(path)])
  const before = state()
  await levelCaches(...sides)
  assert.deepEqual(state(), before)
})
