/** Faults during a capture. All four commands share this code, so one tool stands for them. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { parseCaptureRecord } from '../../analysis/records/capture-record.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'

const TRACE = ['trace-syscalls', '--tool', 'strace', '--json']
const SHORT = ['--duration', '500ms', '--probe-interval', '100ms']
const skip = (await toolMissing('strace')) || (await networkMissing())

async function trace(flags: readonly string[], scenario = '') {
  await using folder = await temporaryFolder()
  writeFileSync(join(folder.path, 'mine.mjs'), scenario)
  const { code, stdout, stderr } = await cli([...TRACE, ...SHORT, ...flags], { cwd: folder.path })
  const parsed = parseCaptureRecord(stdout)
  assert.ok(parsed.ok, stdout + stderr)
  return { code, ...parsed.record }
}

describe('a capture with faults', { skip }, () => {
  test('outlasts the scenario, which takes its own option, and keeps its member', async () => {
    const {
      code,
      outcome,
      target,
      faults = [],
      durationS,
      cost,
      scenario,
    } = await trace(
      ['--nodes', '2', '--scenario', './mine.mjs', '--pause', '900'],
      `export default {
        summary: 'Kills all members late.',
        options: { pause: { unit: 'count', summary: 'A wait.', default: 1 } },
        async run({ wait, members, crash }, { pause }) {
          await wait(pause)
          for (const member of members) await crash(member)
        },
      }`,
    )
    assert.deepEqual([code, outcome, scenario?.options], [0, 'complete', { pause: 900 }])
    assert.deepEqual(
      faults.map(({ kind }) => kind),
      ['crash'],
    )
    assert.notDeepEqual(faults[0]?.to, [target.address])
    assert.ok(durationS > 0.8)
    assert.equal(cost?.cpuCores.control, null)
  })

  test('drops packets, and is kept if the scenario fails', async () => {
    const { code, faults, warnings } = await trace(
      ['--nodes', '2', '--scenario', './mine.mjs', '--loss', '100%'],
      `export default {
        summary: 'Fails once the members miss each other.',
        async run({ until, members, view }) {
          const missesPeer = (member) => view(member).some(({ status }) => status !== 'alive')
          await until(() => members.some(missesPeer), 300_000)
          throw new Error('planted')
        },
      }`,
    )
    assert.equal(code, 1)
    assert.ok((faults?.[0]?.packets ?? 0) > 0)
    assert.ok(warnings.some((warning) => warning.code === 'scenario-failed'))
  })

  test('among peers follows one member through a rollout, and has no RTT', async () => {
    const record = await trace([
      '--peers',
      '200',
      '--scenario',
      'churn',
      '--every',
      '50ms',
      '--away-for',
      '100ms',
    ])
    assert.ok(record.kind === 'syscalls')
    const { peers, target, syscalls, cost } = record
    assert.deepEqual([target.cluster?.nodes, peers?.count, peers?.changes.joins], [1, 200, 10])
    assert.ok((peers?.known ?? 0) >= 200)
    assert.deepEqual([syscalls.protocol?.cycles.rtt.count, cost?.rttP50S.watched], [0, null])
  })

  test('is refused for a running process', async () => {
    await using folder = await temporaryFolder()
    const flags = ['--pid', `${process.pid}`, '--scenario', 'crash']
    const { code, stdout } = await cli([...TRACE, ...flags], { cwd: folder.path })
    assert.equal(code, 2)
    assert.match(stdout, /needs a cluster that swimbench starts/)
    const amongPeers = await cli([...TRACE, ...flags, '--peers', '10'], { cwd: folder.path })
    assert.equal(amongPeers.code, 2)
    assert.match(amongPeers.stdout, /--peers cannot be combined with --pid/)
  })
})
