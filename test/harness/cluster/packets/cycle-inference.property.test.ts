import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gradesOf, randomCluster } from '../../../support/random-clusters.ts'

/**
 * Lost requests that cross (199, 643), gossip that counts as the requests do (233, 598, 710), third steps (243, 727),
 * a counter’s high byte that resembles a type (1299, 2346), gossip in phase with the requests (1203, 1243, 2059),
 * short replies and counters that resemble a length (2536, 2898, 3692), several encrypted requests per tick (3015, 3530),
 * a third step among the named replies (2237), and a varint that moves the fields after it (2772, 2928, 3364, 10456),
 * a lone prober (10254), unpaired pings (32395), probes that resemble relayed ones (20248), gossip that resembles a packed ack (30090, 32563),
 * rare replies (20291), a reply that resembles a batch (30233), a kind that changes its size (30368), a peer’s third step (30951, 31860),
 * two members with timers or counters in step (10560, 31730), and gossip of a ping’s size from a member that never probes (30644).
 */
const HARD_SEEDS = [
  199, 233, 243, 598, 643, 710, 727, 1203, 1243, 1299, 2059, 2237, 2346, 2536, 2772, 2898, 2928,
  3015, 3364, 3530, 3692, 10254, 10456, 10560, 20248, 20291, 30090, 30233, 30368, 30644, 30951,
  31730, 31860, 32395, 32563,
]
const SEEDS = [...Array.from({ length: 15 }, (_, at) => at + 1), ...HARD_SEEDS]

test('the RTT and the loss of random clusters are right or absent, and mostly right', () => {
  const graded = SEEDS.map(randomCluster).map((cluster) => ({ cluster, ...gradesOf(cluster) }))
  assert.deepEqual(
    graded.filter(({ rtt, loss }) => rtt === 'wrong' || loss === 'wrong'),
    [],
  )
  const shares = (['rtt', 'loss'] as const).map(
    (figure) => graded.filter((one) => one[figure] === 'right').length / SEEDS.length,
  )
  assert.ok(
    shares.every((share) => share >= 0.7),
    `only ${shares} are right`,
  )
})
