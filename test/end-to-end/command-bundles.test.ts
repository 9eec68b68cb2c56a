/** Uses dist/, which has the bundles. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../support/temporary-folder.ts'

test('a bundle prints the same with a missing, a valid and a damaged code cache', async () => {
  await using folder = await temporaryFolder()
  const explain = () => {
    const args = [
      // In a larger heap, keepHeapTight sets a V8 flag, and the next run rightly replaces the cache.
      '--max-semi-space-size=1',
      'dist/harness/cli/main.js',
      'explain',
      'test/fixtures/flapping/serf-0.log',
      '--json',
    ]
    const env = { ...process.env, XDG_CACHE_HOME: folder.path, NODE_COMPILE_CACHE: '' }
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { env, encoding: 'utf8' })
    return { status, stdout, stderr }
  }
  const first = explain()
  assert.deepEqual([first.status, JSON.parse(first.stdout).status], [0, 'problems'])
  const [cache = ''] = globSync(join(folder.path, 'swimbench/compiled/explain-*'))
  const { ino } = statSync(cache)
  assert.deepEqual(explain(), first)
  assert.equal(statSync(cache).ino, ino, 'a valid cache is kept')
  const damaged = readFileSync(cache).fill(7, 5000, 50_000)
  writeFileSync(cache, damaged)
  assert.deepEqual(explain(), first)
  assert.ok(!readFileSync(cache).equals(damaged))
})
