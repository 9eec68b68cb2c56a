import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withPiggybacked } from '../../../../analysis/metrics/inference/piggybacked-cycles.ts'
import { FORMATS, formattedTraffic } from '../../../support/formatted-traffic.ts'

const TEXTS = {
  ping: 'Node SourceAddress SourcePort',
  ack: 'Payload and status',
  gossip: 'ring update',
}

/** Every fourth probe and its ack are packed with gossip, and missing from the known cycles. */
function completed(format, ignored = 0) {
  const { transfers, probes } = formattedTraffic(1, format, {
    syncEvery: 0,
    hasGossip: true,
    plantedMs: 5,
  })
  const unanswered = probes.filter((_, at) => at % 4 === 0).slice(0, ignored)
  for (const { reply } of unanswered) transfers.splice(transfers.indexOf(reply), 1)
  for (const { request, reply } of probes.filter((_, at) => at % 4 === 0))
    for (const one of [request, reply]) one.content = `compound ${one.content} ${TEXTS.gossip}`
  const known = probes
    .filter((_, at) => at % 4 > 0)
    .map((one) => ({ ...one, prober: one.request.from, target: one.request.to, relays: [] }))
  const { cycles } = withPiggybacked({ cycles: known, periodNs: 2e8, undecided: [] }, transfers)
  const acks = new Map(probes.map(({ request, reply }) => [request, reply]))
  for (const { request, reply } of cycles) assert.equal(reply, acks.get(request))
  return cycles.length
}

test('pings and acks that are packed with gossip are found by their text', () => {
  assert.equal(
    completed(({ type }) => TEXTS[type]),
    120,
  )
})

test('nothing is added if many packed pings have no timely ack', () => {
  assert.equal(
    completed(({ type }) => TEXTS[type], 10),
    90,
  )
})

test('nothing is added to encrypted cycles', () => {
  assert.equal(completed(FORMATS.encrypted), 90)
})
