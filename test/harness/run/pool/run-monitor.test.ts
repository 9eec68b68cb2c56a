import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { RunMonitor } from '../../../../harness/run/pool/run-monitor.ts'

test("a cluster's cost includes the CPU time of its switch", async () => {
  const options = { protocol: configFrom('lan', {}), nodes: 1 }
  using without = new RunMonitor(options, true)
  using withSwitch = new RunMonitor(options, true)
  without.watch(() => [])
  withSwitch.watch(() => [], [process.pid])
  while (without.cost === undefined || withSwitch.cost === undefined) await sleep(10)
  assert.equal(without.cost.cores, 0)
  assert.ok(withSwitch.cost.cores > 0)
})
