import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { captureDocument } from '../../../../analysis/report/capture-document.ts'
import { CaptureCommand } from '../../../../harness/cli/command-line/capture-command.ts'
import { LibraryCommand } from '../../../../harness/cli/command-line/library-command.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { adapter } from '../../../support/experiment-kinds.ts'
import { FIELD_RUN, mockContext } from '../../../support/mock-executor.ts'
import { untunedHeap, useMocks } from '../../../support/mocks.ts'
import { samplePerfStat } from '../../../support/sample-perf-stat.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(untunedHeap)

/** Calls a method of a command that prints nothing. */
async function exitCodeOf(type: { prototype: object }, call: (command) => Promise<unknown>) {
  const before = process.exitCode
  try {
    await call(Object.create(type.prototype, { show: { value() {} } }))
    return process.exitCode ?? 0
  } finally {
    process.exitCode = before
  }
}

const performed = (outcome: object, isAborted = false) =>
  exitCodeOf(LibraryCommand, (command) =>
    command.performAndReport({ quiet: true }, async (_, session) => {
      if (isAborted) Object.defineProperty(session, 'signal', { value: AbortSignal.abort() })
      return outcome
    }),
  )

test('a sweep exits with its stored code, unless it was interrupted', async () => {
  const sweep = { result: {}, problems: [], decision: { exitCodes: { none: 99 } } }
  assert.deepEqual([await performed(sweep), await performed(sweep, true)], [99, 130])
})

test('a run that failed or was interrupted does not exit with 0', async () => {
  await using folder = await temporaryFolder()
  const { record } = sampleRun({ agents: 2, durationS: 1 })
  const folders = { resultsDir: folder.path, tracesDir: folder.path }
  const codes: unknown[] = []
  for (const outcome of ['complete', 'failed', 'interrupted'])
    codes.push(await performed({ result: { ...record, outcome }, folders }))
  assert.deepEqual(codes, [0, 1, 130])
})

test('an interrupted capture exits with 130', async () => {
  await using folder = await temporaryFolder()
  const folders = { results: folder.path, traces: folder.path }
  const codes: unknown[] = []
  for (const outcome of ['complete', 'interrupted']) {
    const record = async () => ({ record: { ...samplePerfStat(), outcome }, folders })
    codes.push(
      await exitCodeOf(CaptureCommand, (command) =>
        command.capture(false, captureDocument, record),
      ),
    )
  }
  assert.deepEqual(codes, [0, 130])
})

test('field exits with 1 if no run has values, and with 130 if it is interrupted', async () => {
  await using folder = await temporaryFolder()
  const field = async (name: string) => {
    let interrupt = () => {}
    const { executor } = mockContext(({ name: run }) => {
      if (name === 'interrupted') interrupt()
      if (name === 'measured' && run.includes('cost')) return FIELD_RUN
      throw new UserError('cannot start')
    })
    const args = ['--rounds', '1', '--jobs', '1', '--name', name, '--out', folder.path]
    const { code } = await cliInProcess(['field', adapter(folder.path), ...args], {
      executor,
      onOutput(_, kill) {
        interrupt = () => kill('SIGINT')
      },
    })
    return code
  }
  assert.deepEqual(
    [await field('measured'), await field('failed'), await field('interrupted')],
    [0, 1, 130],
  )
})

test('explain exits with 3 for an inconclusive log only if --fail-on names that status', async () => {
  await using folder = await temporaryFolder()
  const log = join(folder.path, 'serf.log')
  writeFileSync(log, '2026/03/09 10:00:00 [INFO] serf: EventMemberLeave: elm 192.0.2.14\n')
  const codes: unknown[] = []
  for (const flags of [[], ['--fail-on', 'problems'], ['--fail-on', 'inconclusive']])
    codes.push((await cliInProcess(['explain', log, ...flags])).code)
  assert.deepEqual(codes, [0, 0, 3])
})

test('doctor exits with 1 for a program that exits at once', async () => {
  const { code, stdout } = await cliInProcess(['doctor', 'false {address} {seeds}', '--json'])
  assert.deepEqual([code, JSON.parse(stdout).ok], [1, false], stdout)
})

test("a run's summary is printed once, before its pages exist, and a later warning follows it", async () => {
  await using folder = await temporaryFolder()
  const { record } = sampleRun({ agents: 2, durationS: 1 })
  const outcome = { result: record, folders: { resultsDir: folder.path, tracesDir: folder.path } }
  const steps: string[] = []
  const command = Object.create(LibraryCommand.prototype, {
    show: { value: (_, files) => steps.push(`summary with ${files[0].path}`) },
    logToStderr: { value: (text: string) => steps.push(text) },
  })
  const exitCode = process.exitCode
  await command.performAndReport({ quiet: true }, async (_, session) => {
    await session.onStored(outcome)
    steps.push('rendering')
    record.warnings.push({ code: 'part-missing', message: 'no charts', advice: 'Try again.' })
    return outcome
  })
  process.exitCode = exitCode
  assert.deepEqual(steps, [
    `summary with ${join(folder.path, record.id, 'report.html')}`,
    'rendering',
    'Warning: no charts. Try again.',
  ])
})
