import assert from 'node:assert/strict'
import { test } from 'node:test'
import { median } from 'simple-statistics'
import { inferCycles, type Transfer } from '../../../../analysis/metrics/inference/infer-cycles.ts'
import { syntheticTraffic, type TrafficOptions } from '../../../support/synthetic-traffic.ts'

type Cycle = { request: Transfer; reply: Transfer | undefined }

const rttsNs = (cycles: readonly Cycle[]) =>
  cycles.flatMap(({ request, reply }) => (reply?.arrivesNs ? reply.arrivesNs - request.sentNs : []))

function inferred(transfers: readonly Transfer[], observer?: string) {
  const inference = inferCycles(transfers, { observer })
  assert.ok('cycles' in inference, JSON.stringify(inference))
  return inference
}

function assertNear(actual: number, expected: number, share: number) {
  assert.ok(Math.abs(actual - expected) <= share * expected, `${actual} instead of ${expected}`)
}

const PROBING: TrafficOptions[] = [
  {},
  { members: 2 },
  { members: 12 },
  { jitter: 0.3 },
  { answerMs: 30 },
  { loss: 0.3 },
  { loss: 0.1, wayMs: 20 },
  { crashAtMs: 15_000 },
  { phasesMs: 0 },
  { phasesMs: 0, members: 2 },
  { gossip: 'timer' },
  { gossip: 'before-ping', loss: 0.1 },
  { gossip: 'after-ping' },
  { gossip: 'after-ack', loss: 0.1 },
  { gossip: 'after-ack', members: 2 },
  { gossip: 'on-ack' },
]

for (const options of PROBING) {
  test(`finds the probe cycles, whatever the message sizes: ${JSON.stringify(options)}`, () => {
    for (const [seed, sizes] of (['by-kind', 'equal', 'random'] as const).entries()) {
      const truth = syntheticTraffic(seed + 1, { durationMs: 30_000, sizes, ...options })
      const { cycles, periodNs } = inferred(truth.transfers)
      assertNear(cycles.length, truth.cycles.length, 0.02)
      assertNear(rttsNs(cycles).length, rttsNs(truth.cycles).length, 0.03)
      assertNear(median(rttsNs(cycles)), median(rttsNs(truth.cycles)), 0.05)
      assertNear(periodNs ?? 0, 1e9, options.jitter ?? 0.01)
    }
  })
}

test('recovers a delay of 400 µs in the replies, also with timers nearly in phase', () => {
  for (const phasesMs of [1000, 2]) {
    const [quick = 0, slow = 0] = [0.15, 0.55].map((answerMs) =>
      median(rttsNs(inferred(syntheticTraffic(1, { answerMs, phasesMs }).transfers).cycles)),
    )
    assertNear(slow - quick, 400_000, 0.05)
  }
})

test('times the ping, not the gossip that always goes to the same peer with it', () => {
  for (const options of [
    { gossip: 'before-ping', sizes: 'by-kind' },
    { gossip: 'before-ping', sizes: 'equal' },
    { gossip: 'after-ping', sizes: 'by-kind' },
  ] as const) {
    const truth = syntheticTraffic(1, { ...options, toTarget: 1, durationMs: 30_000 })
    assert.deepEqual(rttsNs(inferred(truth.transfers).cycles).sort(), rttsNs(truth.cycles).sort())
  }
})

test('keeps the slow replies that make the tail', () => {
  const truth = syntheticTraffic(1, { stalls: 0.05, gossip: 'timer' })
  const slow = (cycles: readonly Cycle[]) =>
    rttsNs(cycles)
      .filter((ns) => ns > 20e6)
      .sort()
  assert.ok(slow(truth.cycles).length > 5)
  assert.deepEqual(slow(inferred(truth.transfers).cycles), slow(truth.cycles))
})

test('assigns indirect probes to the ping that failed', () => {
  const truth = syntheticTraffic(1, { loss: 0.15 })
  const relayed = inferred(truth.transfers).cycles.filter(({ relays }) =>
    relays.some(({ forwarded }) => forwarded?.arrivesNs),
  )
  const expected = truth.cycles.filter(({ isRelayed }) => isRelayed)
  assert.ok(expected.length > 30)
  assert.deepEqual(
    new Set(relayed.map(({ request }) => request)),
    new Set(expected.map(({ request }) => request)),
  )
})

test('times the first two messages of three-way exchanges with several peers', () => {
  const truth = syntheticTraffic(1, { probed: 3, threeWay: true, durationMs: 20_000 })
  const { cycles, periodNs } = inferred(truth.transfers)
  assert.equal(periodNs, null)
  assert.deepEqual(rttsNs(cycles).sort(), rttsNs(truth.cycles).sort())
})

test("finds one process's cycles from its own sends and receives", () => {
  const truth = syntheticTraffic(1, { members: 10, gossip: 'after-ping' })
  const seen = truth.transfers
    .filter(({ from, to }) => from === 'm0' || to === 'm0')
    .map((one) => {
      const atNs = one.from === 'm0' ? one.sentNs : (one.arrivesNs ?? 0)
      return { ...one, sentNs: atNs, arrivesNs: atNs }
    })
  const own = truth.cycles.filter(({ request }) => request.from === 'm0')
  assert.deepEqual(rttsNs(inferred(seen, 'm0').cycles), rttsNs(own))
})

test('gossip and heartbeats yield no cycles, even with timers in phase', () => {
  const timings = [
    { phasesMs: 0, wakeMs: 0.5 },
    { phasesMs: 0, wakeMs: 5, loss: 0.1 },
    { phasesMs: 0, jitter: 0.01 },
    { phasesMs: 2, wakeMs: 0.1 },
    { phasesMs: 2, wakeMs: 1, crashAtMs: 3000 },
    { phasesMs: 20, sizes: 'random' },
    { phasesMs: 200 },
  ] as const
  let seed = 0
  for (const members of [2, 3, 4, 6]) {
    for (const fanout of [1, 2, 5]) {
      for (const timing of timings) {
        const options = { probes: false, gossip: 'timer', members, fanout, ...timing } as const
        const { transfers } = syntheticTraffic(++seed, { ...options, durationMs: 6000 })
        assert.ok('withheld' in inferCycles(transfers), JSON.stringify(options))
      }
    }
  }
})

test('withholds probes that look like the heartbeats among which they are sent', () => {
  const options = { gossip: 'timer', phasesMs: 0, sizes: 'equal', durationMs: 20_000 } as const
  assert.ok('withheld' in inferCycles(syntheticTraffic(1, options).transfers))
})

test('withholds for little or no traffic', () => {
  assert.ok('withheld' in inferCycles([]))
  assert.ok('withheld' in inferCycles(syntheticTraffic(1, { durationMs: 1000 }).transfers))
})

test('keeps the cycles of the others when some members only answer', () => {
  for (const options of [
    { passive: 1 },
    { passive: 1, members: 3 },
    { passive: 2, members: 8 },
    { passive: 1, phasesMs: 0 },
    { passive: 1, gossip: 'timer' },
  ] as const) {
    for (const sizes of ['by-kind', 'equal', 'random'] as const) {
      const truth = syntheticTraffic(1, { ...options, sizes, durationMs: 20_000 })
      const { cycles } = inferred(truth.transfers)
      const probers = (all: readonly Cycle[]) => all.map(({ request }) => request.from).sort()
      assert.deepEqual(probers(cycles), probers(truth.cycles))
      assertNear(median(rttsNs(cycles)), median(rttsNs(truth.cycles)), 0.05)
    }
  }
})

test('times members that ping all their peers with messages of one size', () => {
  const truth = syntheticTraffic(1, { probed: 3, sizes: 'equal', durationMs: 20_000 })
  assert.deepEqual(rttsNs(inferred(truth.transfers).cycles).sort(), rttsNs(truth.cycles).sort())
})
