import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { test } from 'node:test'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { unreachedMembers } from '../../../../harness/cluster/processes/member-pid.ts'
import { startCommand } from '../../../../harness/machine/command.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const LISTEN = `const socket = require('dgram').createSocket('udp4')
socket.bind(0, '127.0.0.1', () => setTimeout(() => console.log(String(socket.address().port)), 150))`

test('a run is good only if the gossip port belongs to the process tree of its member', async () => {
  const args = ['-c', '"$0" -e "$1"; exit', process.execPath, LISTEN]
  await using wrapper = await startCommand('sh', args, { wholeTree: true })
  const { value: childPort } = await wrapper.lines().next()
  await using outside = createSocket('udp4')
  await new Promise<void>((resolve) => outside.bind(0, '127.0.0.1', resolve))
  const { record } = sampleRun({ agents: 4, durationS: 30 })
  const judged = async (port: number) => {
    const warnings = await unreachedMembers([{ process: wrapper, address: `127.0.0.1:${port}` }])
    return [runVerdict({ ...record, warnings }).tone, ...warnings.map(({ code }) => code)]
  }
  assert.deepEqual(await judged(Number(childPort)), ['good'])
  assert.deepEqual(await judged(outside.address().port), ['attention', 'members-unreached'])
})
