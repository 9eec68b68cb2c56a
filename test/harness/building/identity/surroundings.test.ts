import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  changedSurroundings,
  surroundingsOf,
} from '../../../../harness/building/identity/surroundings.ts'
import { digestOf } from '../../../../harness/subjects/fingerprint.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

for (const [name, project, matters] of [
  ['CFLAGS', {}, true],
  ['ACK_DELAY', {}, true],
  ['WINDOW_US', {}, true],
  ['TERM_DELAY', { start: 'sh -c $TERM_DELAY' }, true],
  ['GOGC', undefined, true],
  ['TMUX_PANE', {}, false],
  ['MINE_PASSWORD', {}, false],
] as const) {
  test(`the value of ${name} ${matters ? 'outdates' : 'is no part of'} the result of ${project ? 'a project' : 'a built-in subject'}`, async (t) => {
    await using folder = await temporaryFolder()
    const before = process.env[name]
    t.after(() => {
      if (before === undefined) delete process.env[name]
      else process.env[name] = before
    })
    process.env[name] = 'first-value'
    const side = { files: [], surroundings: await surroundingsOf(folder.path, project) }
    process.env[name] = 'second-value'
    assert.equal((await changedSurroundings([side], folder.path, project)) !== undefined, matters)
  })
}

test('an edit to a supplied file outdates a result', async () => {
  await using folder = await temporaryFolder()
  const sides = [{ files: [], supplied: { 'Cargo.lock': digestOf('old') } }]
  writeFileSync(join(folder.path, 'Cargo.lock'), 'old')
  assert.equal(await changedSurroundings(sides, folder.path, {}), undefined)
  writeFileSync(join(folder.path, 'Cargo.lock'), 'new')
  assert.equal(await changedSurroundings(sides, folder.path, {}), 'Cargo.lock')
})
