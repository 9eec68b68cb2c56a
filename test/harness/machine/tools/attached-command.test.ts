import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../../../harness/machine/command.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const INTERRUPTED_TOOL = fileURLToPath(
  new URL('../../../support/interrupted-tool.ts', import.meta.url),
)

test('a process left behind by a tool does not keep the harness from exiting', async () => {
  await using folder = await temporaryFolder()
  const run = await runCommand(process.execPath, [INTERRUPTED_TOOL, folder.path], {
    timeoutMs: 30_000,
  })
  const { stdout, stderr, exit, cutShort } = run
  assert.equal(stdout, 'stopped\n', stderr)
  assert.deepEqual([cutShort, exit.code], [false, 0])
})
