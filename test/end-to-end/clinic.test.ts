/** `swimbench clinic` as a user runs it: its tools on an agent in a small cluster. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import { CLINIC_TOOLS } from '../../harness/clinic/clinic-tools.ts'
import { findClinic } from '../../harness/clinic/find-clinic.ts'
import { type CliOptions, cli } from '../support/cli.ts'
import { interruptAt } from '../support/interrupt-at.ts'
import { processesWith } from '../support/processes-with.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const PAGE_BYTES_MIN = 100_000

/** The reason to skip these tests, or false. CI requires clinic. */
function clinicMissing(): string | false {
  if (process.env['CI'] !== undefined) return false
  try {
    findClinic()
    return false
  } catch {
    return 'clinic is not installed: npm install --save-dev clinic@13'
  }
}

/**
 * Runs the command, and asserts that the profiled agent's processes are gone when it has ended. Other tests may use the same
 * address, so only processes with this command's marker count.
 */
async function runClinic(args: readonly string[], onOutput: CliOptions['onOutput']) {
  const marker = randomUUID()
  const commandLines = () => [...processesWith(`CLINIC_TEST=${marker}`).values()]
  const { code, stdout, stderr } = await cli(
    ['clinic', ...args, '--nodes', '2', '--probe-interval', '50ms', '--json'],
    {
      environment: { CLINIC_TEST: marker },
      onOutput,
    },
  )
  const record = JSON.parse(stdout || assert.fail(stderr)) as CaptureRecord
  const address = record.target?.address ?? assert.fail(stdout)
  assert.deepEqual(
    commandLines().filter((line) => line.includes(address)),
    [],
  )
  return { code, stderr, record }
}

describe('swimbench clinic', { skip: clinicMissing() }, () => {
  for (const tool of Object.keys(CLINIC_TOOLS)) {
    const isInterrupted = tool === 'heapprofiler'
    test(`${tool} writes a page${isInterrupted ? ' after Ctrl-C,' : ''} and leaves no process running`, async () => {
      await using base = await temporaryFolder()
      const { code, stderr, record } = await runClinic(
        [tool, '--duration', isInterrupted ? '10m' : '1s', '--out', base.path],
        interruptAt(/^profiling with clinic heapprofiler for 10m$/m),
      )
      assert.equal(code, isInterrupted ? 130 : 0, stderr)
      assert.ok(record.kind === 'clinic')
      assert.deepEqual(
        [record.outcome, record.clinic.view],
        [isInterrupted ? 'interrupted' : 'complete', tool],
      )
      const page = join(base.path, 'traces', record.id, record.clinic.page)
      assert.ok(statSync(page).size > PAGE_BYTES_MIN)
      assert.match(readFileSync(page, 'utf8').slice(0, 2000), /<html/)
      assert.ok(record.files.includes(record.clinic.page))
    })
  }
})
