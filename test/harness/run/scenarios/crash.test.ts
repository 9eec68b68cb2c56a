import assert from 'node:assert/strict'
import { test } from 'node:test'
import { crash } from '../../../../harness/run/scenarios/crash.ts'

/** Runs the scenario on a cluster that never agrees again, and returns how long each wait for that lasted. */
async function waitsS(crashes, durationS, probeIntervalMs = 1000) {
  const patienceMs = 2000 * probeIntervalMs
  const waits = []
  let nowMs = 0
  const stage = {
    members: ['a', 'b', 'c'],
    probeIntervalMs,
    random: () => 0,
    pick: (from) => from,
    wait() {},
    crash: () => () => {},
    declaredDead() {},
    leftMs: () => 1000 * durationS - nowMs,
    agreed(timeoutMs = Infinity) {
      waits.push(Math.min(timeoutMs, patienceMs) / 1000)
      nowMs += Math.min(timeoutMs, patienceMs)
    },
  }
  await crash.run(stage, { crashes })
  return waits
}

test('the wait for agreement is cut short only when no crash follows', async () => {
  assert.deepEqual(await waitsS(1, Infinity), [120])
  assert.deepEqual(await waitsS(2, Infinity), [2000, 120])
  assert.deepEqual(await waitsS(Infinity, 30), [120])
  assert.deepEqual(await waitsS(Infinity, 2500), [2000, 501])
  assert.deepEqual(await waitsS(1, Infinity, 5000), [600])
})
