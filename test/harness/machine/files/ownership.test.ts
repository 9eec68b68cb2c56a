import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, lstatSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { makeFolder, removeFolder, writeWhole } from '../../../../harness/machine/files/write.ts'
import { newId } from '../../../../harness/store/run-id.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

async function userFolder(...folders) {
  const base = await temporaryFolder()
  const at = (name) => `${base.path}/${name}`
  for (const name of folders) mkdirSync(at(name), { recursive: true })
  const survives = async (name) => {
    await removeFolder(at(name))
    return existsSync(at(name))
  }
  return { ...base, at, survives }
}

test('a folder is removed if this process created it, but not if it existed before', async () => {
  await using user = await userFolder('theirs')
  for (const name of ['theirs', 'theirs/ours/below']) await makeFolder(user.at(name))
  assert.equal(await user.survives('theirs/ours/..'), true)
  assert.equal(await user.survives('theirs/ours/below'), false)
  assert.equal(await user.survives('theirs/ours'), false)
  mkdirSync(user.at('theirs/ours'))
  assert.equal(await user.survives('theirs/ours'), true)
})

test("an earlier process's folder is recognized by its plan or its runs, and not by its name", async () => {
  const id = newId('check')
  const ours = [`traces/${id}/random`, `results/${id}/random`]
  const lookalike = 'results/20260101-120000-load-test/random'
  await using user = await userFolder(
    ...ours,
    lookalike,
    'renamed/random/a.run1',
    'code/random/src',
  )
  for (const name of [`results/${id}`, 'renamed', 'code'])
    writeFileSync(user.at(`${name}/check.json`), '{}')
  for (const name of ours) assert.equal(await user.survives(name), false)
  assert.equal(await user.survives(lookalike), true)
  assert.equal(await user.survives('renamed/random'), false)
  assert.equal(await user.survives('code/random'), true)
})

test('a symbolic link does not make its target ours', async () => {
  await using user = await userFolder('theirs/random')
  await makeFolder(user.at('ours'))
  for (const link of ['ours/link', newId('check')]) {
    symlinkSync(user.at('theirs'), user.at(link))
    for (const end of ['', '/', '/.', '/random'])
      assert.equal(await user.survives(link + end), true)
  }
  assert.equal(await user.survives('ours'), false)
  assert.ok(existsSync(user.at('theirs/random')))
})

test('writing never goes through a link, and never replaces a pipe', async () => {
  await using user = await userFolder()
  writeFileSync(user.at('theirs'), 'kept')
  for (const name of ['report', '.report.unfinished']) symlinkSync('theirs', user.at(name))
  await writeWhole(user.path, 'report', 'new')
  assert.equal(readFileSync(user.at('theirs'), 'utf8'), 'kept')
  execFileSync('mkfifo', [join(user.path, 'pipe')])
  await assert.rejects(writeWhole(user.path, 'pipe', 'new'), /not a regular file/)
  assert.ok(lstatSync(user.at('pipe')).isFIFO())
})
