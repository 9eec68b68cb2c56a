import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { examineImplementation } from '../../../harness/doctor/examine-program.ts'
import { NEVER } from '../../../harness/machine/wait.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { ADAPTER, play } from '../../support/virtual-machine/scenes.ts'

/** The checks about membership and conduct that are not `ok`. One that fails `doctor` has a `!`. */
async function troublesWith(misconduct) {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'swimbench.adapter.mjs')
  writeFileSync(file, `export default { name: 'gossiper', command: ${ADAPTER.command} }`)
  const scene = { misconduct, onsetMs: 500, isChosen: ({ network }) => network.running === 0 }
  const results = await play(scene, () => examineImplementation(file, NEVER))
  return results
    .filter(
      ({ name, status }) =>
        status !== 'ok' && ['alive', 'dead', 'conduct', 'cluster'].includes(name),
    )
    .map(({ name, status, required }) => (required && status === 'missing' ? `${name}!` : name))
}

for (const [misconduct, troubles] of [
  [undefined, []],
  ['exit', ['dead!', 'conduct!']],
  ['violation', ['conduct!']],
  ['freeze', ['conduct']],
  ['instrument', ['conduct', 'cluster!']],
]) {
  test(`doctor finds [${troubles}] with ${misconduct ?? 'healthy members'}`, async () => {
    assert.deepEqual(await troublesWith(misconduct), troubles)
  })
}
