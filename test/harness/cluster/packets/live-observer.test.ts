import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AnalysisPace } from '../../../../harness/cluster/packets/analysis-pace.ts'
import { CycleInference } from '../../../../harness/cluster/packets/cycle-inference.ts'
import { LiveObserver } from '../../../../harness/cluster/packets/live-observer.ts'
import { nowNs } from '../../../../harness/machine/now-ns.ts'
import { swimbenchDecoder } from '../../../../harness/subjects/swimbench-decoder.ts'
import { ipPacket } from '../../../support/ip-packet.ts'
import { syntheticTraffic } from '../../../support/synthetic-traffic.ts'

const hostOf = (member) => `10.0.0.${Number(member.slice(1)) + 1}`
const OWN = {
  event: 'probes',
  agent: 'a',
  timeNs: 1,
  targets: ['b'],
  rows: [[1, 0, 1, 1, 2, 'acked']],
}

/** Each datagram comes from another source port. */
function packetsOf(transfers, laterNs = 0) {
  const ordered = transfers.toSorted((a, b) => a.sentNs - b.sentNs)
  return ordered.map(({ from, to, sentNs, arrivesNs, bytes }, index) => {
    const ends = { from: `${hostOf(from)}:${30_000 + index}`, to: `${hostOf(to)}:9000` }
    return {
      sentNs: sentNs + laterNs,
      arrivesNs: arrivesNs && arrivesNs + laterNs,
      bytes: ipPacket({ protocol: 'udp', ...ends, payload: new Uint8Array(bytes) }),
    }
  })
}

function observed(transfers, options = {}, before = (_observer) => {}) {
  const [events, traces] = [[], []]
  const exporter = { add: (spans) => traces.push(spans) }
  const observer = new LiveObserver(
    { isOurs: false, exporter, ...options },
    new AnalysisPace(() => 0),
  )
  observer.listen(
    (event) => events.push(event),
    (host) => `${host}:9000`,
  )
  before(observer)
  for (const packet of packetsOf(transfers)) observer.see(packet)
  return { observer, events, traces }
}

test('reports each inferred cycle once, with its outcome and its trace', () => {
  const { transfers, cycles } = syntheticTraffic(1, { loss: 0.1, durationMs: 65_000 })
  const { observer, events, traces } = observed(transfers)
  const expected = cycles.map(({ request, reply, isRelayed }) => {
    const outcome = reply?.arrivesNs ? 'acked' : isRelayed ? 'acked-indirect' : 'timed-out'
    return { sentNs: request.sentNs, agent: `${hostOf(request.from)}:9000`, outcome }
  })
  const found = events.map(({ agent, rows: [row] }) => ({ sentNs: row[3], agent, outcome: row[5] }))
  const settled = (all) =>
    all.filter(({ sentNs }) => sentNs < 58e9).sort((a, b) => a.sentNs - b.sentNs)
  assert.deepEqual(settled(found), settled(expected))
  assert.equal(observer.source, 'inferred')
  assert.equal(traces.length, events.length)
  assert.ok(traces.flat().some(({ span }) => span.name === 'swim.relay'))
})

test('a start with timeouts and much gossip does not hide the cycles after the warm-up', () => {
  const troubled = { periodMs: 100, stalls: 0.9, gossip: 'timer', gossipMs: 30, sizes: 'equal' }
  const start = syntheticTraffic(1, { ...troubled, durationMs: 5000 })
  const steady = syntheticTraffic(2, { durationMs: 8000, periodMs: 200, sizes: 'equal' })
  const inference = new CycleInference()
  for (const packet of packetsOf(start.transfers)) inference.add(packet)
  inference.restartCoverage(6e9)
  for (const packet of packetsOf(steady.transfers, 6e9)) inference.add(packet)
  assert.equal(inference.analyze(15e9, (host) => host).length, steady.cycles.length)
})

test('acknowledged gossip during the warm-up does not hide the probe timer', () => {
  const start = syntheticTraffic(1, { probed: 3, durationMs: 5000 })
  const steady = syntheticTraffic(2, { durationMs: 8000 })
  const inference = new CycleInference()
  for (const packet of packetsOf(start.transfers)) inference.add(packet)
  inference.restartCoverage(6e9)
  for (const packet of packetsOf(steady.transfers, 6e9)) inference.add(packet)
  const cycles = inference.analyze(15e9, (host) => host)
  assert.deepEqual(
    cycles.map(({ isAnsweredOnly }) => isAnsweredOnly),
    steady.cycles.map(() => false),
  )
  assert.equal(inference.coverage, 1)
})

test('a first report at the end of a capture has the cycles before it', () => {
  const captured = syntheticTraffic(1, { probed: 3, durationMs: 5000 })
  const later = syntheticTraffic(2, { durationMs: 8000 })
  const inference = new CycleInference()
  for (const packet of packetsOf(captured.transfers)) inference.add(packet)
  for (const packet of packetsOf(later.transfers, 6e9)) inference.add(packet)
  inference.restartCoverage(6e9)
  assert.equal(inference.analyze(6e9, (host) => host).length, captured.cycles.length)
})

test('infers cycles if the decoder understands nothing', () => {
  const { transfers } = syntheticTraffic(1, { durationMs: 12_000 })
  const { observer } = observed(transfers, { decoder: swimbenchDecoder })
  assert.deepEqual([observer.source, observer.hasDecoded], ['inferred', false])
})

test("prefers a member's own events, unless a comparison needs packets", () => {
  const { transfers } = syntheticTraffic(1, { durationMs: 12_000 })
  const own = observed(transfers, {}, (observer) => assert.ok(observer.admits(OWN)))
  assert.deepEqual([own.observer.source, own.events.length, own.traces.length], ['events', 0, 1])
  assert.equal(own.observer.admits({ ...OWN, source: 'log' }), false)

  const aligned = observed(transfers, { bestSource: 'inferred' })
  assert.deepEqual([aligned.observer.admits(OWN), aligned.observer.source], [false, 'inferred'])
})

test('measures the RTT of the packets beside a logged RTT, without reporting their cycles', async () => {
  const { transfers, cycles } = syntheticTraffic(1, { durationMs: 65_000 })
  const { observer, events } = observed([], {}, (one) => one.admits({ ...OWN, source: 'log' }))
  await observer.catchUp()
  for (const packet of packetsOf(transfers, nowNs())) observer.see(packet)
  const { source, count, min, max } = observer.packetRtt
  const rttsS = cycles.flatMap(({ request, reply }) =>
    reply?.arrivesNs ? (reply.arrivesNs - request.sentNs) / 1e9 : [],
  )
  assert.deepEqual([observer.source, events.length, source], ['log', 0, 'inferred'])
  assert.ok(count > 0.85 * rttsS.length && count <= rttsS.length, `${count} of ${rttsS.length}`)
  for (const extreme of [min, max]) assert.ok(rttsS.some((rttS) => Math.abs(rttS - extreme) < 1e-8))
})

test('spans have the transport that the packets have shown', () => {
  const transportOf = ([{ span }]) =>
    span.attributes.find(({ key }) => key === 'network.transport')?.value.stringValue
  const inferred = observed(syntheticTraffic(1, { durationMs: 12_000 }).transfers)
  assert.deepEqual([...new Set(inferred.traces.map(transportOf))], ['udp'])

  const { observer, traces } = observed([])
  const ends = { from: '10.0.0.1:1', to: '10.0.0.2:1', payload: new Uint8Array(9) }
  // The first packet is a join, which precedes the probe.
  for (const [sentNs, protocol] of ['tcp', 'tcp', 'tcp', 'udp'].entries()) {
    observer.see({ sentNs, arrivesNs: sentNs, bytes: ipPacket({ protocol, ...ends }) })
    observer.admits(OWN)
  }
  assert.deepEqual(traces.map(transportOf), [undefined, undefined, 'tcp', 'udp'])
})

test('withdraws cycles that could be inferred for only a small part of the run', () => {
  const probes = syntheticTraffic(1, { durationMs: 11_000 }).transfers
  const heartbeats = syntheticTraffic(1, {
    probes: false,
    gossip: 'timer',
    phasesMs: 0,
    durationMs: 60_000,
    sizes: 'random',
  }).transfers.filter(({ sentNs }) => sentNs > 200e8)
  const later = heartbeats.map((one) => ({
    ...one,
    sentNs: one.sentNs + 200e9,
    arrivesNs: one.arrivesNs + 200e9,
  }))
  const { observer, events } = observed([...probes, ...later])
  assert.ok(events.length > 0)
  assert.equal(observer.source, undefined)
  assert.equal(typeof observer.withheld, 'string')
})

test("measures the RTT of the packets beside the members' events, once the run is over", async () => {
  const { transfers, cycles } = syntheticTraffic(1, { durationMs: 65_000 })
  const { observer, events } = observed([], {}, (one) => one.admits(OWN))
  await observer.catchUp()
  for (const packet of packetsOf(transfers, nowNs())) observer.see(packet)
  const { source, count, min } = observer.packetRtt
  const rttsS = cycles.map(({ request, reply }) => (reply.arrivesNs - request.sentNs) / 1e9)
  assert.deepEqual([observer.source, observer.coverage, events.length], ['events', 1, 0])
  assert.deepEqual([source, observer.packetRtt.count], ['inferred', count])
  assert.ok(count > 0.95 * rttsS.length && count <= rttsS.length, `${count} of ${rttsS.length}`)
  assert.ok(rttsS.some((rttS) => Math.abs(rttS - min) < 1e-8))
})
