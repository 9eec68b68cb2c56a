/** Measures the CPU use and RTTs of a process over a short window. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { openTarget } from '../../../harness/capture/target/target.ts'
import { captureCost, UsageWindow } from '../../../harness/capture/usage-window.ts'
import { startCommand } from '../../../harness/machine/command.ts'
import { nowNs } from '../../../harness/machine/now-ns.ts'
import { takePorts } from '../../../harness/machine/ports.ts'
import { startAgent } from '../../support/agent-child.ts'
import { untunedAgents, useMocks } from '../../support/mocks.ts'

useMocks(untunedAgents)

const NOBODY = { address: undefined }

test('a busy process has the CPU use that the kernel counted, and an exited one has no CPU reading', async () => {
  await using spinning = await startCommand(process.execPath, ['-e', 'for (;;);'])
  // On a busy machine the process gets only part of a core, so the kernel's own count is the reference.
  const usedS = () =>
    Number(readFileSync(`/proc/${spinning.pid}/schedstat`, 'utf8').split(' ')[0]) / 1e9
  const outerStartS = usedS()
  using moment = await UsageWindow.begin({ ...NOBODY, pid: spinning.pid })
  const beforeS = usedS()
  while (usedS() - beforeS < 0.4) await sleep(20)
  const { cpuCores = 0, rttS, durationS } = await moment.end()
  const [cpuS, mostS] = [cpuCores * durationS, usedS() - outerStartS]
  assert.ok(cpuS > 0.2 && cpuS < 1.5 * mostS && cpuCores < 1.5, `${cpuCores} cores, ${cpuS} s`)
  assert.equal(rttS, undefined)
  await spinning.stop()
  using later = await UsageWindow.begin({ ...NOBODY, pid: spinning.pid })
  const gone = await later.end()
  assert.equal(gone.cpuCores, undefined)
  const cost = captureCost({ cpuCores, rttS, durationS }, gone, 'somebody')
  assert.deepEqual(cost.cpuCores, { control: cpuCores, watched: null })
  assert.equal(cost.rttSource, null)
})

test('our agent reports the RTTs within the window', async (t) => {
  const seed = startAgent(t)
  const join = await seed.addresses()
  const { signal } = new AbortController()
  const [port] = await takePorts('127.0.0.1', 0, 1)
  await using target = await openTarget(
    { address: `:${port}` },
    {
      join,
      protocol: configFrom('default', { probeIntervalMs: 50 }),
      signal,
    },
  )
  using moment = await UsageWindow.begin(target)
  const beganNs = nowNs()
  const acked = () =>
    target.probes.between(beganNs, nowNs(), target.address).filter(({ rttS }) => rttS !== undefined)
  // A median is reported only with its confidence interval.
  while (acked().length < 10) {
    await sleep(50)
    await target.probes.flush()
  }
  const passed = await moment.end()
  assert.ok((passed.rttS?.length ?? 0) > 2)
  assert.ok(passed.rttS?.every((rttS) => rttS > 0 && rttS < (nowNs() - beganNs) / 1e9))
  const cost = captureCost(undefined, passed, 'the agent')
  assert.deepEqual([cost.rttP50S.control, cost.rttSource], [null, 'the agent'])
  assert.ok((cost.rttP50S.watched ?? 0) > 0)
})
