import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assumptionsOf, inferCycles } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { FORMATS, formattedTraffic } from '../../../support/formatted-traffic.ts'
import { outcomeOf, WITHOUT_ECHO } from '../../../support/planted-delays.ts'

const UNNAMED = 'a small sync that contains "ping"'
const IN_PHASE = { phasesMs: 0, rotates: true }

// biome-ignore format: one case per line
const MISLEADING = [
  ['follow a later ping to a random target', 1552, 'bare names', { members: 3, plantedMs: 601, isExcerpt: true }],
  ['follow later gossip', 128, UNNAMED, { members: 6, plantedMs: 801, hasGossip: true }],
  ['come just before a later ping', 35625, 'encrypted', { members: 3, plantedMs: 590, isExcerpt: true }],
  ['share a digit of the clock with a later ping', 701, 'a clock', { members: 3, plantedMs: 601, ackJitterMs: 5, syncEvery: 1, isExcerpt: true }],
  ['are in one kind with the requests', 580780123, 'sizes alone', { members: 2, phasesMs: 0, plantedMs: 590, syncEvery: 1, hasGossip: true }],
  ['follow every second ping', 106560, 'bare names', { members: 3, plantedMs: 603, ackJitterMs: 5 }],
  ['seem steady by chance', 1305, 'bare names', { plantedMs: 601, ackJitterMs: 1, syncEvery: 5, hasGossip: true, rotates: true }],
  ['are preceded by prompt syncs', 2601, 'one size', { ...IN_PHASE, plantedMs: 601, syncEvery: 5 }],
  ['are preceded by crossing pings', 10355, 'one size', { ...IN_PHASE, plantedMs: 615, ackJitterMs: 1 }],
  ['cross each other', 2342, 'one size', { members: 2, phasesMs: 20, plantedMs: 115, ackJitterMs: 5, rotates: true }],
  ['cross in a changing order', 21608, 'one size', { members: 2, phasesMs: 0, plantedMs: 84, ackJitterMs: 1, isExcerpt: true }],
]

for (const [behaviour, seed, format, options] of MISLEADING) {
  test(`the RTT is unknown if late acks ${behaviour}`, () => {
    assert.equal(
      outcomeOf(seed, WITHOUT_ECHO[format] ?? FORMATS[format], { syncEvery: 0, ...options }),
      'unknown',
    )
  })
}

test('prompt acks keep their RTT, with any order of targets and without the start', () => {
  for (const rotates of [true, false]) {
    for (const isExcerpt of [true, false]) {
      const options = { members: 3, plantedMs: 1, syncEvery: 0, rotates, isExcerpt }
      assert.equal(outcomeOf(1, WITHOUT_ECHO['sizes alone'], options), 'shown')
    }
  }
})

test('another message that comes back before the ack is not the minimum RTT', () => {
  const options = { plantedMs: 1, ackJitterMs: 1, syncEvery: 5 }
  assert.equal(outcomeOf(1179, WITHOUT_ECHO['a clock'], options), 'shown')
})

test('a clock that changes before many acks is not taken for an echo', () => {
  const options = { members: 6, plantedMs: 198, ackJitterMs: 5, syncEvery: 0, hasGossip: true }
  assert.equal(outcomeOf(238215913, WITHOUT_ECHO['a clock'], options), 'shown')
})

test('the replies to named pings are assumed too if they echo nothing', () => {
  const { transfers } = formattedTraffic(1, WITHOUT_ECHO['bare names'])
  assert.deepEqual(assumptionsOf(inferCycles(transfers)), ['reply'])
})

test('the late acks of one member never vanish behind the prompt ones of the others', () => {
  const random = seededRandom(1)
  for (let seed = 1; seed <= 20; seed++) {
    const options = { syncEvery: 0, rotates: true, periods: 60, ackJitterMs: 1 }
    const { transfers } = formattedTraffic(seed, WITHOUT_ECHO['bare names'], options)
    const isSlow = ({ from, content }) => from.endsWith('0') && content === 'ack'
    for (const ack of transfers.filter(isSlow)) {
      ack.sentNs += seed % 2 === 0 ? 599.5e6 : 1e8 + 8e8 * random()
      ack.arrivesNs = ack.sentNs
    }
    const { cycles, undecided } = inferCycles(transfers.filter(({ sentNs }) => sentNs < 11.9e9))
    if (cycles === undefined) continue
    const tooShort = cycles.filter(
      ({ request, reply }) => reply && isSlow(reply) && reply.sentNs - request.sentNs < 1e8,
    )
    assert.deepEqual([tooShort.length, undecided.length], [0, 0], `seed ${seed}`)
  }
})
