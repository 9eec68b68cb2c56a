import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles, type Transfer } from '../../../../analysis/metrics/inference/infer-cycles.ts'
import { type FORMATS, formattedTraffic } from '../../../support/formatted-traffic.ts'

type Format = typeof FORMATS.encrypted
type Truth = ReturnType<typeof formattedTraffic>

/** `#` stands for a request's id. */
const worded =
  (texts: Readonly<Record<string, string>>): Format =>
  ({ type, token }) =>
    (texts[type] ?? type).replace('#', token)

/** Asserts that every cycle is a true probe with its own ack. Zero if the RTT is unknown. */
function trueCycleCount({ transfers, probes }: Truth): number {
  const inference = inferCycles(transfers)
  if ('withheld' in inference) return 0
  const acks = new Map(probes.map(({ request, reply }) => [request, reply]))
  for (const { request, reply } of inference.cycles) {
    assert.ok(acks.has(request))
    assert.equal(reply, acks.get(request))
  }
  return inference.cycles.length
}

test('a request whose type is "ping" is the probe, even beside a smaller request', () => {
  const format = worded({
    ping: 'id=# type=ping with updates',
    ack: 'id=# type=ack',
    sync: 'id=# type=sync',
    state: 'id=# type=ok',
  })
  assert.equal(trueCycleCount(formattedTraffic(3, format, { plantedMs: 10 })), 120)
})

const STEADY_TIMERS = { syncEvery: 0, rotates: true, ackJitterMs: 5 }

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

test('"ping" is a type under any label if the reply has "ack" there', () => {
  const format: Format = ({ type, token }) => JSON.stringify({ id: token, what: type })
  assert.equal(trueCycleCount(formattedTraffic(3, format, { plantedMs: 10 })), 120)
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
  assert.deepEqual([timedOut, undecided.length], [[ignored.request], 0])

  const inOtherForm = { ...ignored.reply, content: 'compound', bytes: 8 }
  const answered = inferCycles([...seen, inOtherForm].sort((a, b) => a.sentNs - b.sentNs))
  assert.equal(answered.cycles.filter(({ reply }) => reply === undefined).length, 0)
})

test('answered heartbeats give the RTT beside smaller handshakes, unlike a sync with a heartbeat counter', () => {
  for (const texts of [
    { ping: 'HB # /heartbeatReceiver', sync: 'HELLO #' },
    { ping: 'HB #', sync: 'HELLO # heartbeat=7' },
  ]) {
    const format = worded({ ...texts, ack: 'HBR #', state: 'HI #' })
    assert.equal(trueCycleCount(formattedTraffic(3, format, { plantedMs: 10 })), 120)
  }
})

test('words in the first gossip do not crowd out the type byte', () => {
  const words = [...'abcdefghijklmnop'].map((letter) => letter.repeat(3))
  const format: Format = ({ type, token, sequence, noise }) => {
    const gossip = words
      .filter(() => sequence < 113 && noise(1) < '\x80')
      .map((word) => `${word} up`)
    return `  ${type === 'ping' ? '\x01' : '\x02'} ${token} ${gossip.join(' ')}`.padEnd(140)
  }
  const { cycles, areRepliesAssumed } = inferCycles(
    formattedTraffic(1, format, { syncEvery: 0 }).transfers,
  )
  assert.deepEqual([cycles.length, areRepliesAssumed], [120, false])
})
