import assert from 'node:assert/strict'
import { chmodSync, chownSync, mkdirSync, statSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { makeFolder } from '../../../../harness/machine/files/write.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** Whether other users may enter each of `folders`, after a build was stored in the cache that `prepare` left. */
async function openAfter(prepare, folders) {
  await using home = await temporaryFolder()
  const open = (name) => {
    mkdirSync(join(home.path, name))
    chmodSync(join(home.path, name), 0o755)
    return join(home.path, name)
  }
  const before = process.env.XDG_CACHE_HOME
  process.env.XDG_CACHE_HOME = open('cache')
  try {
    prepare(open, join(home.path, 'cache/swimbench'))
    await makeFolder(join(home.path, 'cache/swimbench/builds/one'))
    return folders.map((name) => (statSync(join(home.path, name)).mode & 0o077) !== 0)
  } finally {
    if (before === undefined) delete process.env.XDG_CACHE_HOME
    else process.env.XDG_CACHE_HOME = before
  }
}

test('a new or existing cache is closed, and the folder around it is not', async () => {
  for (const prepare of [() => {}, (open) => open('cache/swimbench')])
    assert.deepEqual(await openAfter(prepare, ['cache', 'cache/swimbench']), [true, false])
})

test("a link's target keeps its mode, and our folder in it is closed", async () => {
  const linkCache = (open, cache) => symlinkSync(open('disk'), cache)
  assert.deepEqual(await openAfter(linkCache, ['disk', 'disk/builds']), [true, false])
  const linkBuilds = (open) => symlinkSync(open('disk'), join(open('cache/swimbench'), 'builds'))
  assert.deepEqual(await openAfter(linkBuilds, ['disk', 'disk/one']), [true, false])
})

test("another user's cache keeps its mode", { skip: process.getuid?.() !== 0 }, async () => {
  const give = (open) => chownSync(open('cache/swimbench'), 54321, 54321)
  const folders = ['cache/swimbench', 'cache/swimbench/builds']
  assert.deepEqual(await openAfter(give, folders), [true, false])
})
