/** Waiting for the probe cycles that are open at the end of a run, and for those that a threshold needs. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Cluster } from '../../../harness/cluster/members/cluster.ts'
import { awaitOpenCycles, awaitSamples } from '../../../harness/run/open-cycles.ts'
import type { Measurement } from '../../../harness/run/record/measurement.ts'
import { shortRun } from '../../support/short-run.ts'

/** The members know the outcome of their last cycle at `endsAtMs`, and report it only when they are asked. */
async function waited(endsAtMs: number) {
  let nowMs = 0
  const measurement = { lives: [{ localHealthMax: 0 }], isSettled: false, unaccounted: 1 }
  const cluster = {
    pids: [1],
    nowNs: () => nowMs * 1e6,
    async until(isOver: () => boolean, timeoutMs: number) {
      if (!isOver()) nowMs += timeoutMs
    },
    async report() {
      measurement.isSettled = nowMs >= endsAtMs
    },
  }
  const run = shortRun('')
  const unaccounted = await awaitOpenCycles(
    cluster as unknown as Cluster,
    measurement as unknown as Measurement,
    { ...run, protocol: { ...run.protocol, probeIntervalMs: 1000 } },
  )
  return { nowMs, unaccounted }
}

test('a probe in flight at the end does not cost a whole interval', async () => {
  assert.deepEqual(await waited(1), { nowMs: 20, unaccounted: 0 })
})

test('a cycle that times out is still awaited, and one that never ends is counted', async () => {
  assert.equal((await waited(1000)).unaccounted, 0)
  assert.deepEqual(await waited(Number.POSITIVE_INFINITY), { nowMs: 3000, unaccounted: 1 })
})

/** The cluster's first two reports bring no samples. */
async function samplesAfterWaiting(isOurs: boolean, maxMs: number): Promise<number> {
  const batches = [0, 0, 6, 6, 6]
  const rtts = { totalCount: 0 }
  let nowMs = 0
  const cluster = {
    nowNs: () => nowMs * 1e6,
    async report() {
      rtts.totalCount += batches.shift() ?? 0
    },
    async wait(ms: number) {
      nowMs += ms
    },
  }
  const options = { untilSamples: { samples: 10, maxMs }, program: { isOurs } }
  await awaitSamples(cluster, { cycles: { rtts } }, options, new AbortController().signal)
  return rtts.totalCount
}

test("a run waits for the built-in agent's first samples, up to its limit", async () => {
  assert.equal(await samplesAfterWaiting(true, 60_000), 12)
  assert.equal(await samplesAfterWaiting(true, 1), 0)
})

test('a run does not wait for another implementation that has given no sample', async () => {
  assert.equal(await samplesAfterWaiting(false, 60_000), 0)
})
