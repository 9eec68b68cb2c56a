import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { nowNs } from '../../../../harness/machine/now-ns.ts'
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

test('a shortage is dated from before its first stall, unless a delay of unknown time is too long', () => {
  const validUntilS = (delays, network) => {
    using monitor = new RunMonitor({ protocol: configFrom('lan', {}), nodes: 1 }, true)
    monitor.add({ source: 'members', peakS: 50, typicalS: 0 })
    monitor.reset()
    const beganAtNs = nowNs() - 100e9
    for (const delay of delays) monitor.add({ source: 'members', typicalS: 0, ...delay })
    const timeS = monitor.finish(network, beganAtNs).cpuDelay.validUntilS
    return timeS && Math.floor(timeS)
  }
  assert.equal(validUntilS([{ peakS: 0.4 }]), undefined)
  assert.equal(validUntilS([{ peakS: 3 }, { peakS: 1 }]), 96)
  assert.equal(validUntilS([{ peakS: 1 }, { peakS: 3 }]), 96)
  assert.equal(validUntilS([{ source: 'harness', peakS: 0.9 }, { peakS: 3 }]), 95)
  const slow = { peakS: 0.4, typicalS: 0.3 }
  assert.equal(validUntilS([slow, slow, { peakS: 3 }, { peakS: 0 }, { peakS: 0 }]), undefined)
  assert.equal(validUntilS([{ peakS: 3, typicalS: 0.3 }]), undefined)
  assert.equal(validUntilS([{ peakS: 3 }], { heldMs: { max: 900, p50: 0 } }), undefined)
})

test('the pressure of a run is the recent share of the limit that its worst delay has reached', (t) => {
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  using monitor = new RunMonitor({ protocol: configFrom('lan', {}), nodes: 1 }, true)
  const pressureAfter = (ms, delay) => {
    nowMs += ms
    monitor.add({ peakS: 0, typicalS: 0, ...delay })
    return monitor.pressure?.toFixed(2)
  }
  // The limits are 500 ms for a peak, and 250 ms for the typical delay.
  assert.deepEqual(
    [
      pressureAfter(0, { source: 'harness' }),
      pressureAfter(0, { source: 'members', peakS: 0.1 }),
      pressureAfter(60_000, { source: 'harness', typicalS: 0.125 }),
      pressureAfter(0, { source: 'members', peakS: 9 }),
      pressureAfter(1000, { source: 'members' }),
    ],
    [undefined, '0.20', '0.50', '1.00', '0.51'],
  )
})
