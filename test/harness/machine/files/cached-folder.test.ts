import assert from 'node:assert/strict'
import { mkdir, readdir, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { cachedFolder } from '../../../../harness/machine/files/cached-folder.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('a cached folder that another process finishes first is kept', async () => {
  await using cache = await temporaryFolder()
  const path = join(cache.path, 'build')
  await cachedFolder(path, async ({ output }) => {
    await writeFile(join(output, 'ours'), '')
    await mkdir(join(path, 'theirs'), { recursive: true })
  })
  assert.deepEqual(await readdir(cache.path, { recursive: true }), ['build', 'build/theirs'])
})

test('abandoned builds are removed from the cache, and running ones are not', async () => {
  await using cache = await temporaryFolder()
  for (const name of ['.unfinished-old', '.unfinished-new', 'old']) {
    await mkdir(join(cache.path, name))
    if (name.endsWith('old')) await utimes(join(cache.path, name), 0, 0)
  }
  await cachedFolder(join(cache.path, 'build'), async () => {})
  assert.deepEqual((await readdir(cache.path)).sort(), ['.unfinished-new', 'build', 'old'])
})
