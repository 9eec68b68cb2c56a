import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { writeFailure } from '../../../../harness/machine/files/capture.ts'
import { temporaryFolder as ownFolder } from '../../../../harness/machine/files/temporary-folder.ts'
import { userCache } from '../../../../harness/machine/files/user-cache.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const FILES = new URL('../../../../harness/machine/files/', import.meta.url)
const KILLED = `
  import { temporaryFolder } from '${FILES}temporary-folder.ts'
  import { cachedFolder } from '${FILES}cached-folder.ts'
  import { writeWhole } from '${FILES}write.ts'
  await writeWhole((await temporaryFolder()).path, 'cluster.key', 'secret')
  await cachedFolder(process.env.TMPDIR + '/build', async () => process.kill(process.pid, 'SIGKILL'))
`

test('temporary folders and unfinished builds are removed after SIGKILL, and nothing else is', {
  skip: process.platform !== 'linux',
  timeout: 60_000,
}, async (context) => {
  await using folder = await temporaryFolder()
  mkdirSync(join(folder.path, 'swimbench-others'))
  const env = { ...process.env, TMPDIR: folder.path }
  const child = spawn(process.execPath, ['--input-type=module', '-e', KILLED], { env })
  assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL'])
  while (readdirSync(folder.path).length > 1) await sleep(20, undefined, context)
  assert.deepEqual(readdirSync(folder.path), ['swimbench-others'])
})

test('a write failure names the setting that moves the file', () => {
  const setting = (path: string) =>
    /with (\S+)\.$/.exec(writeFailure(path, { code: 'ENOSPC' }).suggestion)?.[1]
  assert.equal(setting(tmpdir()), 'TMPDIR')
  assert.equal(setting(join(tmpdir(), 'swimbench-a1B2c3/cluster.key')), 'TMPDIR')
  assert.equal(setting(join(userCache(), 'builds')), 'XDG_CACHE_HOME')
  assert.equal(setting(join(tmpdir(), 'swimbench-test-a1B2c3/results')), '--out')
})

test('a folder for sockets can hold one however long TMPDIR is, and other folders stay in TMPDIR', async (context) => {
  await using folder = await temporaryFolder()
  const long = join(folder.path, 'x'.repeat(91))
  mkdirSync(long)
  const before = tmpdir()
  process.env['TMPDIR'] = long
  context.after(() => {
    process.env['TMPDIR'] = before
  })
  await using other = await ownFolder()
  await using sockets = await ownFolder({ holdsSockets: true })
  const path = join(sockets.path, 'pprof.sock')
  await using server = createServer().listen(path)
  await once(server, 'listening')
  assert.deepEqual([existsSync(path), other.path.startsWith(long)], [true, true])
})
