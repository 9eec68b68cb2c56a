import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../../../harness/machine/command.ts'
import { attachCommand } from '../../../../harness/machine/tools/attached-command.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { replaceProperty } from '../../../support/replace-property.ts'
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

/** Each reading of the clock is 5 s later, and the tool has waited for a CPU for `waitedShare` of that. */
function busyMachine(waitedShare: number): Disposable {
  const { readFileSync } = fs
  let nowMs = 0
  const read = (path, ...rest) =>
    String(path).endsWith('/schedstat')
      ? `1 ${nowMs * waitedShare * 1e6} 1`
      : readFileSync(path, ...rest)
  const replaced = new DisposableStack()
  replaced.defer(syncBuiltinESMExports)
  replaced.use(replaceProperty(performance, 'now', () => (nowMs += 5000)))
  replaced.use(replaceProperty(fs, 'readFileSync', read))
  syncBuiltinESMExports()
  return replaced
}

/** The tool is ready at the tenth look at the earliest, and needs longer to flush its data than it may. */
function attachSlowTool(folder: string) {
  const started = join(folder, 'started')
  const script = 'trap "sleep 0.1; exit" INT; touch "$0"; while sleep 0.01; do :; done'
  const args = ['-c', script, started]
  let looks = 0
  const isWatching = () => ++looks >= 10 && fs.existsSync(started)
  return attachCommand(
    { file: 'sh', args, install: '', suggestion: '', isWatching, detachMs: 20 },
    { pids: [process.pid], capturePath: started, signal: NEVER },
  )
}

test('a tool that waits for a CPU may take longer to attach and to stop', async () => {
  await using folder = await temporaryFolder()
  using _machine = busyMachine(1)
  const tool = await attachSlowTool(folder.path)
  assert.deepEqual(await tool.stop(), [])
})

test('a tool that is slow although it gets a CPU is given up', async () => {
  await using folder = await temporaryFolder()
  using _machine = busyMachine(0)
  await assert.rejects(attachSlowTool(folder.path), /sh did not attach within 30 s/)
})
