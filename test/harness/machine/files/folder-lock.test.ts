import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { lockFolder } from '../../../../harness/machine/files/folder-lock.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const MODULE = import.meta.resolve('../../../../harness/machine/files/folder-lock.ts')

test('a lock names its holder, and is free as soon as that process is killed', async () => {
  await using folder = await temporaryFolder()
  const program = `await (await import('${MODULE}')).lockFolder(process.argv[1]); console.log(); process.stdin.resume()`
  const holder = spawn(process.execPath, ['--input-type=module', '-e', program, folder.path])
  try {
    await once(holder.stdout, 'data')
    assert.partialDeepStrictEqual(await lockFolder(folder.path), { pid: holder.pid })
  } finally {
    holder.kill('SIGKILL')
  }
  await once(holder, 'exit')
  assert.ok(!('pid' in (await lockFolder(folder.path))))
  assert.equal(readdirSync(folder.path).length, 1)
})

test('a later process with the same id does not keep a lock alive', async () => {
  await using folder = await temporaryFolder()
  await lockFolder(folder.path)
  const [name = ''] = readdirSync(folder.path)
  renameSync(join(folder.path, name), join(folder.path, name.replace(/(\d+)-\d+/, '$1-1')))
  assert.ok(!('pid' in (await lockFolder(folder.path))))
})

test('simultaneous attempts never both get the lock', async () => {
  await using folder = await temporaryFolder()
  const attempts = await Promise.all(Array.from({ length: 8 }, () => lockFolder(folder.path)))
  assert.ok(attempts.filter((one) => !('pid' in one)).length <= 1)
})
