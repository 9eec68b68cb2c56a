import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LibraryCommand } from '../../../../harness/cli/command-line/library-command.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('Ctrl-C after a summary says that its pages are still being rendered', async () => {
  await using folder = await temporaryFolder()
  const { record } = sampleRun({ agents: 2, durationS: 1 })
  const outcome = { result: record, folders: { resultsDir: folder.path, tracesDir: folder.path } }
  const said: string[] = []
  const command = Object.create(LibraryCommand.prototype, {
    show: { value: () => said.push('summary') },
    logToStderr: { value: (text: string) => said.push(text) },
  })
  const exitCode = process.exitCode
  await command.performAndReport({ quiet: true }, async (_, session) => {
    await session.onStored(outcome)
    session.onInterruption()
    return outcome
  })
  process.exitCode = exitCode
  assert.deepEqual(said, [
    'summary',
    `The record is saved, and its pages are being rendered. Press Ctrl-C again to exit; swimbench report ${record.id} renders them later.`,
  ])
})
