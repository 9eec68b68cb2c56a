import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  differences,
  pinConditions,
  storedInvocation,
} from '../../../../harness/measurements/experiment/storage.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

function pin(folder: string, conditions = {}, owner?: object): Promise<void> {
  return pinConditions(folder, { programs: {}, settings: {}, ...conditions }, { owner } as never)
}

test('an experiment of another release can restart, but not go on', async () => {
  await using folder = await temporaryFolder()
  const manifest = { schemaVersion: 1, machine: {}, programs: {}, settings: {} }
  writeFileSync(join(folder.path, 'experiment.json'), JSON.stringify(manifest))
  await assert.rejects(pin(folder.path), /another release/)
  await pin(folder.path, { isRestart: true })
  assert.deepEqual(await storedInvocation(folder.path), { args: [], input: {} })
})

test('a program stays pinned when later calls add others', async () => {
  await using folder = await temporaryFolder()
  await pin(folder.path, { programs: { a: { file: '1' } } })
  await pin(folder.path, { programs: { b: { file: '2' } } })
  const { programs } = JSON.parse(readFileSync(join(folder.path, 'experiment.json'), 'utf8'))
  assert.deepEqual(programs, { a: { file: '1' }, b: { file: '2' } })
  await assert.rejects(pin(folder.path, { programs: { a: { file: '3' } } }), /program a .*\(file\)/)
})

test('the owner locks the folder, and its latest arguments and options are stored', async () => {
  await using folder = await temporaryFolder()
  const locked: string[] = []
  assert.equal(await storedInvocation(folder.path), undefined)
  for (const blocks of [1, 2]) {
    const invocation = { args: ['a'], input: { blocks } }
    await pin(folder.path, {}, { invocation, lock: (path: string) => locked.push(path) })
  }
  const { args, input } = await storedInvocation(folder.path)
  assert.deepEqual([args, input, locked], [['a'], { blocks: 2 }, [folder.path, folder.path]])
})

test('an option that was removed, or became an object, is a difference', () => {
  assert.deepEqual(differences({ a: true, b: 1 }, { b: {} }), ['a: true, now none', 'b: 1, now {}'])
})
