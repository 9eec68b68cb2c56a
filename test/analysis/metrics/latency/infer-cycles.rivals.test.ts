import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles, type Transfer } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import { FORMATS, formattedTraffic } from '../../../support/formatted-traffic.ts'

type Format = typeof FORMATS.encrypted
type Truth = ReturnType<typeof formattedTraffic>

/** `#` stands for a request's id. */
const worded =
  (texts: Readonly<Record<string, string>>): Format =>
  ({ type, token }) =>
    (texts[type] ?? type).replace('#', token)

/** Asserts that every cycle is a true probe with its own ack. Zero if the RTT is unknown. */
function trueCycleCount({ transfers, probes }: Truth, observer?: string): number {
  const inference = inferCycles(transfers, observer)
  if ('withheld' in inference) return 0
  const acks = new Map(probes.map(({ request, reply }) => [request, reply]))
  for (const { request, reply } of inference.cycles) {
    assert.ok(acks.has(request))
    assert.equal(reply, acks.get(request))
  }
  return inference.cycles.length
}

test('an ack without an echo that takes about a period is not paired with the next ping', () => {
  for (const format of [FORMATS.encrypted, worded({})]) {
    const counts = [5, 170, 198, 203].map((plantedMs) => {
      const truth = formattedTraffic(1, format, { members: 2, syncEvery: 0, plantedMs })
      // An excerpt of a run has no unanswered first ping to show the shift.
      const transfers = truth.transfers.filter(({ sentNs }) => sentNs > 6e8 && sentNs < 56e8)
      return trueCycleCount({ ...truth, transfers })
    })
    assert.deepEqual(counts, [50, 0, 0, 0])
  }
})

test('an ack with a varying delay is not taken for a request that the next ping answers', () => {
  const options = { members: 2, syncEvery: 0, plantedMs: 190 }
  const { probes } = formattedTraffic(1, FORMATS.encrypted, options)
  const transfers = probes.flatMap(({ request, reply = request }, at) => {
    const sentNs = reply.sentNs + ((at * at) % 11) * 4e5
    return [request, { ...reply, sentNs, arrivesNs: sentNs }]
  })
  assert.ok('withheld' in inferCycles(transfers))
})

test("a sync's ack is not taken for that of the ping beside it", () => {
  const format = worded({ sync: 'sync of all members', state: 'ack' })
  for (const syncEvery of [1, 5, 20]) {
    const truth = formattedTraffic(3, format, { plantedMs: 10, syncEvery })
    const gossip = truth.probes.map(({ request }): Transfer => {
      const sentNs = request.sentNs + 5e6
      return { ...request, sentNs, arrivesNs: sentNs, bytes: 6, content: 'gossip' }
    })
    assert.ok(trueCycleCount(truth) >= 60)
    trueCycleCount({ ...truth, transfers: [...truth.transfers, ...gossip] })
  }
})

test('a sync that contains the word "ping" is not taken for the probe', () => {
  for (const sync of ['SYNC # {"ping":3}', '{"ping":3,"id":"#"}', 'SYNC # tags=ping']) {
    const format = worded({ ping: 'HB #', ack: 'HBR #', sync, state: 'STATE #' })
    assert.equal(trueCycleCount(formattedTraffic(3, format, { plantedMs: 10 })), 0)
  }
})

test('a request whose type is "ping" is the probe, even beside a smaller request', () => {
  const format = worded({
    ping: 'id=# type=ping with updates',
    ack: 'id=# type=ack',
    sync: 'id=# type=sync',
    state: 'id=# type=ok',
  })
  assert.equal(trueCycleCount(formattedTraffic(3, format, { plantedMs: 10 })), 120)
})

test("messages of one size in one process's trace give true pairs or none", () => {
  const observer = '127.0.0.1:9000'
  let count = 0
  for (const phasesMs of [0, 20, 200]) {
    for (const syncEvery of [0, 1, 5]) {
      const truth = formattedTraffic(1, () => 'x', { plantedMs: 10, phasesMs, syncEvery })
      const transfers = truth.transfers.filter(({ from, to }) => [from, to].includes(observer))
      count += trueCycleCount({ ...truth, transfers }, observer)
    }
  }
  assert.ok(count >= 25, `${count}`)
})

const STEADY_TIMERS = { syncEvery: 0, rotates: true, ackJitterMs: 5 }

test("a link's first ping tells a late ack from a prompt one where jitter does not", () => {
  for (const format of [FORMATS.encrypted, worded({})]) {
    const counts = [3, 203, 403].map((plantedMs) => {
      const truth = formattedTraffic(1, format, { ...STEADY_TIMERS, members: 2, plantedMs })
      const transfers = truth.transfers.filter(({ sentNs }) => sentNs < 6.01e9)
      return trueCycleCount({ ...truth, transfers })
    })
    assert.deepEqual(counts, [60, 0, 0])
  }
})

test('unanswered pings to a member that starts late do not hide the RTT', () => {
  const late = '127.0.0.1:9003'
  const truth = formattedTraffic(1, worded({}), STEADY_TIMERS)
  const isSent = ({ from, sentNs }: Transfer): boolean => from !== late || sentNs > 1.2e9
  const probes = truth.probes
    .filter(({ request }) => isSent(request))
    .map(({ request, reply }) => ({ request, reply: reply && isSent(reply) ? reply : undefined }))
  const transfers = probes.flatMap(({ request, reply }) => (reply ? [request, reply] : [request]))
  assert.equal(trueCycleCount({ transfers, probes }), probes.length)
})

test('the RTT is unknown if a single member answers one rotation late', () => {
  const { transfers } = formattedTraffic(1, worded({}), STEADY_TIMERS)
  const delayed = transfers.map((one) => {
    const sentNs = one.sentNs + (one.from.endsWith('3') && one.content === 'ack' ? 6e8 : 0)
    return { ...one, sentNs, arrivesNs: sentNs }
  })
  assert.ok('withheld' in inferCycles(delayed.filter(({ sentNs }) => sentNs < 6e9)))
})

test('a sync that contains "ping" is not the probe, even if it is the smaller request', () => {
  const probe = { ping: `HB ${'update '.repeat(9)}`, ack: `HBR ${'update '.repeat(7)}` }
  for (const sync of ['S # tags=ping', '{"ping":true,"id":"#"}', 'S # kind=ping']) {
    const format = worded({ ...probe, sync, state: 'T #' })
    // The acks of the second cluster are too irregular to pair.
    for (const ackJitterMs of [0.1, 900])
      assert.equal(trueCycleCount(formattedTraffic(3, format, { plantedMs: 10, ackJitterMs })), 0)
  }
})

test('"ping" is a type under any label if the reply has "ack" there', () => {
  const format: Format = ({ type, token }) => JSON.stringify({ id: token, what: type })
  assert.equal(trueCycleCount(formattedTraffic(3, format, { plantedMs: 10 })), 120)
})

test('crossing pings of one size are not taken for quick exchanges', () => {
  for (const phasesMs of [0, 5]) {
    const options = { members: 2, syncEvery: 0, plantedMs: 40, phasesMs }
    assert.equal(trueCycleCount(formattedTraffic(1, () => 'x', options)), 0)
  }
})

test('the first acks of an excerpt are not given to the pings that they happen to follow', () => {
  const options = { members: 6, phasesMs: 20, plantedMs: 201, syncEvery: 0 }
  const { transfers } = formattedTraffic(120, worded({}), options)
  const inference = inferCycles(
    transfers.filter(({ sentNs }) => sentNs > 1.1e9),
    undefined,
    true,
  )
  assert.ok('cycles' in inference)
  const delaysMs = inference.cycles.map(({ request, reply = request }) =>
    Math.floor((reply.sentNs - request.sentNs) / 1e6),
  )
  assert.deepEqual(new Set(delaysMs), new Set([201]))
})

test('a spare ack long after an ignored ping does not turn the pings between them into timeouts', () => {
  const options = { syncEvery: 0, periods: 60, rotates: true }
  const { transfers, probes } = formattedTraffic(1, ({ type }) => type, options)
  const [ignored, last] = [probes[21], probes[33]]
  const atNs = last.reply.sentNs + 300e6
  const seen = transfers
    .map((one) => (one === ignored.reply ? { ...one, sentNs: atNs, arrivesNs: atNs } : one))
    .sort((a, b) => a.sentNs - b.sentNs)
  const { cycles, undecided } = inferCycles(seen)
  const timedOut = cycles.filter(({ reply }) => reply === undefined).map(({ request }) => request)
  assert.deepEqual([timedOut, undecided.length], [[ignored.request], 4])

  const inOtherForm = { ...ignored.reply, content: 'compound', bytes: 8 }
  const answered = inferCycles([...seen, inOtherForm].sort((a, b) => a.sentNs - b.sentNs))
  assert.equal(answered.cycles.filter(({ reply }) => reply === undefined).length, 0)
})

test('acks that are three periods late are not paired with the later pings that they happen to follow', () => {
  const options = { members: 3, plantedMs: 603, ackJitterMs: 5, syncEvery: 0 }
  const { transfers, probes } = formattedTraffic(141, worded({}), options)
  assert.equal(
    trueCycleCount({ transfers: transfers.filter(({ sentNs }) => sentNs < 5.9e9), probes }),
    0,
  )
})

test('in an excerpt, neither gossip nor a second ping stands in for an exchange that takes four periods', () => {
  for (const [seed, format, options] of [
    [
      54,
      worded({ ping: 'HEARTBEAT with a long list of updates', ack: 'FINE and a list of more' }),
      { plantedMs: 803, ackJitterMs: 5 },
    ],
    [
      492,
      FORMATS['text with a clock and no echo'],
      { phasesMs: 0, plantedMs: 775, ackJitterMs: 1 },
    ],
  ]) {
    const { transfers } = formattedTraffic(seed, format, {
      members: 3,
      syncEvery: 0,
      hasGossip: true,
      ...options,
    })
    const excerpt = transfers.filter(({ sentNs }) => sentNs > 1.1e9 && sentNs < 5.9e9)
    assert.ok('withheld' in inferCycles(excerpt, undefined, true), `seed ${seed}`)
  }
})
