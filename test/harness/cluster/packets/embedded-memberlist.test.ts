import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { median } from 'simple-statistics'
import { AnalysisPace } from '../../../../harness/cluster/packets/analysis-pace.ts'
import { EmbeddedMemberlist } from '../../../../harness/cluster/packets/embedded-memberlist.ts'
import { LiveObserver } from '../../../../harness/cluster/packets/live-observer.ts'
import { ipPacket } from '../../../support/ip-packet.ts'
import { assertWithin, packetsIn, recordingsIn } from '../../../support/replayed-capture.ts'

const READABLE = ['serf.loss', 'long-poll.steady']

for (const recording of recordingsIn(join(import.meta.dirname, '../../../fixtures/traffic'))) {
  const { name, path, fromS, toS, answered, p50Us } = recording
  const isReadable = READABLE.includes(name)
  test(`${name} is ${isReadable ? 'decoded, with its true RTT' : 'not taken for memberlist'}`, () => {
    const embedded = new EmbeddedMemberlist((host) => host)
    const cycles = packetsIn(path, fromS).flatMap((packet) => embedded.take(packet))
    const rttsUs = [...cycles, ...embedded.report(Number.MAX_SAFE_INTEGER)]
      .filter(({ transit }) => transit.sentNs >= 0 && transit.sentNs < (toS - fromS) * 1e9)
      .filter(({ answer }) => answer?.by === 'target')
      .map(({ transit, endedNs }) => (endedNs - transit.sentNs) / 1000)
    assert.deepEqual(
      [embedded.isRecognized, rttsUs.length],
      [isReadable, isReadable ? answered : 0],
    )
    if (isReadable) assertWithin(0.02, median(rttsUs), p50Us)
  })
}

const byte = String.fromCharCode
const ping = (sequence) => `\x00\x82\xa4Node\xa1b\xa5SeqNo${byte(sequence)}`
const ack = (sequence) => `\x02\x82\xa7Payload\xc0\xa5SeqNo${byte(sequence)}`

/** For 11 s, three members probe once a second, with an RTT of 200 µs. Their application's requests take 700 µs. */
function observe({ request = ping, reply = ack, options = {}, before = (_observer) => {} } = {}) {
  const packets = []
  const send = (sentNs, from, to, text) => {
    const ends = { from: `10.0.0.${from + 1}:7946`, to: `10.0.0.${to + 1}:7946` }
    const bytes = ipPacket({ protocol: 'udp', ...ends, payload: Buffer.from(text, 'latin1') })
    packets.push({ sentNs, arrivesNs: sentNs, bytes })
  }
  for (let tick = 0; tick < 22; tick++)
    for (const from of [0, 1, 2]) {
      const [atNs, to] = [tick * 500e6 + from * 130e6, (from + 1 + ((tick >> 1) % 2)) % 3]
      send(atNs, from, to, `GET key-${3 * tick + from + 100}`)
      send(atNs + 700e3, to, from, `VAL key-${3 * tick + from + 100}`)
      if (tick % 2 === 1) continue
      send(atNs + 50e6, from, to, request(tick))
      send(atNs + 50e6 + 200e3, to, from, reply(tick))
    }
  const events = []
  const observer = new LiveObserver({ isOurs: false, ...options }, new AnalysisPace(() => 0))
  observer.listen(
    (event) => events.push(event),
    (host) => `${host}:8080`,
  )
  before(observer)
  for (const packet of packets) observer.see(packet)
  return { observer, events }
}

test('probes count for their members, and more frequent requests keep a row of their own', () => {
  const { observer, events } = observe()
  assert.deepEqual(
    [observer.source, observer.recognizedFormat, observer.coverage, events.length],
    ['decoder', 'memberlist', 1, 30],
  )
  assert.partialDeepStrictEqual(events[0], { agent: '10.0.0.1:8080', targets: ['10.0.0.2:8080'] })
  assert.deepEqual(
    observer.responseTimes.requestKinds.map(({ p50 }) => p50),
    [200e-6, 700e-6],
  )
})

test('a cluster label does not hide the format', () => {
  const labelled = (message) => (sequence) => `\xf4\x04prod${message(sequence)}`
  const { observer } = observe({ request: labelled(ping), reply: labelled(ack) })
  assert.equal(observer.recognizedFormat, 'memberlist')
})

test('a similar format, or a comparison with an inferred side, is left to the inference', () => {
  for (const variant of [
    { reply: (sequence) => `\x01${ack(sequence).slice(1)}` },
    { reply: (sequence) => ack(sequence + 50) },
    { request: (sequence) => ping(sequence).replace('Node', 'From') },
    { options: { bestSource: 'inferred' } },
  ]) {
    const { observer } = observe(variant)
    assert.deepEqual([observer.source, observer.recognizedFormat], ['inferred', undefined])
  }
})

test('the RTTs that members report keep their precedence', () => {
  for (const source of ['events', 'log']) {
    const own = { event: 'probes', source, targets: ['b'], rows: [[1, 0, 1, 1, 2, 'acked']] }
    const { observer, events } = observe({ before: (one) => one.admits(own) })
    assert.deepEqual([observer.source, observer.recognizedFormat, events], [source, undefined, []])
  }
})
