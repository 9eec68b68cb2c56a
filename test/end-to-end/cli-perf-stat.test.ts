/** `swimbench perf-stat` as a user runs it, and how `runs` and `report` show its capture. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { startAgent } from '../support/agent-child.ts'
import { cli } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { interruptAt } from '../support/interrupt-at.ts'
import { perfMissing } from '../support/perf-missing.ts'
import { storeSampleRun } from '../support/stored-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

describe('swimbench perf-stat', { skip: await perfMissing() }, () => {
  test('prints a summary, and its capture can be listed and shown again', async (t) => {
    await using base = await temporaryFolder()
    const run = await storeSampleRun(base.path)
    const [address = ''] = await startAgent(t).addresses()
    const port = address.slice(address.lastIndexOf(':'))
    // perf counts nothing for an agent that gets no turn on a CPU, so the duration outlasts a stall.
    const args = ['perf-stat', port, '--duration', '2s', '--no-control', '--out', base.path]
    const { code, stdout, stderr } = await cli([...args, '--full'])
    assert.equal(code, 0, stderr)
    assert.match(stderr, /^counting for 2s$/m)
    assert.match(stdout, /^ {2}task clock +[\d.]+ [µm]s +[\d.]+ % of a core +[\d.]+ [µm]s$/m)
    const [, id = ''] = /^(\S+-perf-stat-\w{4}) · pid \d+/m.exec(stdout) ?? []
    assert.ok(existsSync(join(base.path, 'results', id, 'capture.json')))

    const listed = await cliInProcess(['report', '--out', base.path])
    assert.match(listed.stdout, new RegExp(`^ {2}${run} `, 'm'))
    assert.match(listed.stdout, new RegExp(`^ {2}${id} .*${address}`, 'm'))
    const records = JSON.parse(
      (await cliInProcess(['report', '--json', '--out', base.path])).stdout,
    )
    assert.deepEqual(
      records.map((one: RunRecord | CaptureRecord) => one.id),
      [run, id],
    )
    const shown = await cliInProcess(['report', 'latest', '--full', '--out', base.path])
    assert.equal(shown.stdout, stdout)
    const asJson = await cliInProcess(['report', id, '--json', '--out', base.path])
    assert.equal((JSON.parse(asJson.stdout) as CaptureRecord).kind, 'perf-stat')
  })

  test('exits with 130 on Ctrl-C and keeps the counts so far', async (t) => {
    await using base = await temporaryFolder()
    const agent = startAgent(t)
    await agent.addresses()
    const args = ['perf-stat', '--pid', String(agent.pid), '--duration', '1h', '--no-control']
    const { code, stdout } = await cli([...args, '--json', '--out', base.path], {
      onOutput: interruptAt(/^counting for 1h$/m),
    })
    assert.equal(code, 130)
    const record = JSON.parse(stdout) as CaptureRecord
    assert.deepEqual([record.kind, record.outcome], ['perf-stat', 'interrupted'])
  })
})

test('swimbench perf-stat rejects a missing file', async () => {
  const { code, stderr } = await cliInProcess(['perf-stat', 'missing.txt'])
  assert.equal(code, 2)
  assert.match(stderr, /missing\.txt/)
})
