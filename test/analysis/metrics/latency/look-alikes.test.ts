import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import { formattedTraffic } from '../../../support/formatted-traffic.ts'

/** In each of these clusters, the quickest pairs are not the pings and their acks. */
const MISLEADING = {
  'crossing pings whose acks change their order': [
    159,
    { members: 2, phasesMs: 20, plantedMs: 10, ackJitterMs: 1, rotates: false },
  ],
  'pings that cross between only some members': [520, { members: 3, phasesMs: 0, plantedMs: 40 }],
  'syncs that stand in for the first pings': [563, { plantedMs: 600, syncEvery: 5 }],
  'timers in phase beside stray messages': [
    540,
    { phasesMs: 0, plantedMs: 603, ackJitterMs: 5, syncEvery: 5 },
  ],
}

for (const [name, [seed, options]] of Object.entries(MISLEADING)) {
  test(`messages of one size give no RTT with ${name}`, () => {
    const { transfers } = formattedTraffic(seed, () => 'x', {
      syncEvery: 0,
      rotates: true,
      ...options,
    })
    assert.ok('withheld' in inferCycles(transfers.filter(({ sentNs }) => sentNs < 5.9e9)))
  })
}
