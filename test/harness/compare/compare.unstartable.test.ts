import assert from 'node:assert/strict'
import { test } from 'node:test'
import { performCompare } from '../../../harness/compare/perform-compare.ts'
import { adapter, session } from '../../support/experiment-kinds.ts'
import { mockContext, NOT_CONVERGED, PANIC, withExits } from '../../support/mock-executor.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const NOT_FORMED = {
  ...withExits(1),
  outcome: 'failed',
  warnings: [{ code: 'cluster-not-formed', message: 'why', advice: 'Check the command.' }],
}

async function compared(base: object, candidate: object) {
  await using folder = await temporaryFolder()
  const context = mockContext(({ name }) => (name.includes('base') ? base : candidate))
  const sides = ['one', 'two'].map((name) => adapter(folder.path, name))
  const options = { out: folder.path, blocks: 1, serial: true, duration: '1s', nodes: 2 }
  return (await performCompare(sides, options, session(context))).result
}

test('a comparison is an error, with output and advice, only if neither side ever starts', async () => {
  await assert.rejects(compared(NOT_FORMED, NOT_FORMED), {
    message: new RegExp(`\\n${PANIC}$`),
    suggestion: /^Check the command\.\nThe report is in /,
  })
  assert.equal((await compared(NOT_FORMED, NOT_CONVERGED)).verdict, 'inconclusive')
})
