import assert from 'node:assert/strict'
import { test } from 'node:test'
import { IdlePhase } from '../../../harness/cost/idle-phase.ts'
import { NEVER } from '../../../harness/machine/wait.ts'
import { VirtualClock } from '../../support/virtual-machine/clock.ts'

test('counters that stop a cycle later than Valgrind are scaled to its cycles', async () => {
  using clock = new VirtualClock()
  const startMs = performance.now()
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
  const status = async () => ({
    counts: { syncs: 0, pingsAnswered: Math.floor((performance.now() - startMs) / 1000) },
  })
  const step = {
    status,
    async wait({ isPending }) {
      while (isPending(await status())) await sleep(10)
      return true
    },
  }
  const meter = {
    tell: () => false,
    begin: async () => Date.now(),
    async end(stopped) {
      const endedEpochMs = Date.now()
      await sleep(1100)
      await stopped()
      return { endedEpochMs, totals: { instructions: 900, allocations: 180 } }
    },
  }
  const metered = {
    protocol: { probeIntervalMs: 1000 },
    signal: NEVER,
    meterOf: () => meter,
    profile: async () => async () => {},
  }
  const { work, totals } = await clock.run(new IdlePhase(metered, step).measureByClock())
  assert.deepEqual([work, totals.instructions, totals.allocations], [8, 900, 160])
})
