import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { locateSymbol } from '../../../analysis/stacks/source-position.ts'
import { sourceLocator } from '../../../harness/profiles/source-maps.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const SCRIPT = `export class Loop extends Base {
  /** A class of work. */
  #turn() {
  }

  static async #read(
    a,
  ) {}
  run() {}
}
var Batch = class extends Base {
  #send = () => {}
}
export default class extends Base {
  #poll() {}
}`

test('a private method gets the name of its class, if the script is the one that ran', async () => {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'a.js')
  await writeFile(path, SCRIPT)
  const nameAt = (name: string, line: number, recordedAtMs = Date.now() + 1000) =>
    locateSymbol(`JS:*${name} ${path}:${line}:3`, sourceLocator(recordedAtMs))
      .slice(4)
      .split(' ')[0]
  assert.deepEqual(
    [
      nameAt('#turn', 3),
      nameAt('#read', 6),
      nameAt('run', 9),
      nameAt('#send', 12),
      nameAt('#poll', 15),
      nameAt('#turn', 3, 0),
    ],
    ['Loop.#turn', 'Loop.#read', 'run', 'Batch.#send', '#poll', '#turn'],
  )
})
