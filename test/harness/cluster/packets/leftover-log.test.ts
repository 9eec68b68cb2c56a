import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LeftoverLog } from '../../../../harness/cluster/packets/leftover-log.ts'
import { captureAssumptions } from '../../../../harness/cluster/packets/probe-log.ts'
import { LARGE_PING_FORMATS } from '../../../support/formatted-traffic.ts'
import { inferBesideRareProbes, outcomeOfRare, ROUTES } from '../../../support/rare-probes.ts'

const ENCRYPTED = LARGE_PING_FORMATS['fixed sizes']
const NONE = { exchanges: [], doubtful: [] }
const exchange = (atS, rttS) => ({
  request: { sentNs: atS * 1e9 },
  reply: { arrivesNs: (atS + rttS) * 1e9 },
})

test('requests that are rare or take another route are timed, and leave no doubt', () => {
  for (const [route, probeCount, plantedMs] of [
    ['one connection', 1, 50],
    ['one connection', 2, 300],
    ['datagrams', 3, 2],
    ['a stream and a datagram', 2, 0],
  ]) {
    const { inference, trueRttsS } = inferBesideRareProbes(1, ENCRYPTED, {
      route,
      probeCount,
      plantedMs,
    })
    assert.deepEqual(inference.leftoverRequests, { count: probeCount, max: Math.max(...trueRttsS) })
    assert.equal(inference.assumptions.has('gossip'), false)
  }
})

test('a single probe that is too slow to pair leaves a doubt, on every route', () => {
  for (const route of Object.keys(ROUTES))
    assert.equal(outcomeOfRare(2, ENCRYPTED, { route, plantedMs: 1500 }), 'warned', route)
})

test('a one-way type leaves a doubt, because its acks may ride on other messages', () => {
  const assumptions = [false, true].map((hasGossip) => {
    const { inference } = inferBesideRareProbes(1, LARGE_PING_FORMATS['words with an id'], {
      probeCount: 0,
      hasGossip,
    })
    return [...inference.assumptions]
  })
  assert.deepEqual(assumptions, [['probe'], ['probe', 'gossip']])
})

test('a later analysis replaces only the leftovers of the time that it covers', () => {
  const after = (fromS) => {
    const log = new LeftoverLog()
    log.replaceFrom(0, { exchanges: [exchange(5, 0.25)], doubtful: [{ sentNs: 6e9 }] }, [
      exchange(8, 0.5),
    ])
    log.replaceFrom(fromS * 1e9, NONE, [])
    return [log.requests, log.hasDoubt]
  }
  assert.deepEqual([0, 7, 9].map(after), [
    [undefined, false],
    [{ count: 1, max: 0.25 }, true],
    [{ count: 2, max: 0.5 }, true],
  ])
})

test('leftover requests leave a doubt in a capture, which has no row for them', () => {
  const assumptions = [undefined, { count: 1, max: 0.05 }].map((leftoverRequests) =>
    captureAssumptions({ assumptions: ['probe'], leftoverRequests }),
  )
  assert.deepEqual(assumptions, [['probe'], ['probe', 'gossip']])
})
