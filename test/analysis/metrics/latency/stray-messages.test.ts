import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hiddenAcks } from '../../../../analysis/metrics/latency/stray-messages.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import {
  FORMATS,
  formattedTraffic,
  LARGE_PING_FORMATS,
} from '../../../support/formatted-traffic.ts'
import { outcomeOf } from '../../../support/planted-delays.ts'

/** `extra` gives the further messages of each prompt cycle, as [sender, recipient, delay in ms, content]. */
function verdictWith(extra, observer, format = FORMATS.encrypted) {
  const random = seededRandom(1)
  const { transfers, probes } = formattedTraffic(1, format, { syncEvery: 0 })
  const timed = probes.toSorted((a, b) => a.request.sentNs - b.request.sentNs)
  const unpaired = timed.flatMap(({ request }) =>
    extra(request, random).map(([from, to, delayMs, content]) => {
      const sentNs = request.sentNs + delayMs * 1e6
      return { from, to, sentNs, arrivesNs: sentNs, bytes: 50, content }
    }),
  )
  return hiddenAcks(unpaired, timed, [...transfers, ...unpaired], observer)
}

const slowExchange = ({ from, to }, random) => [
  [from, to, 20],
  [to, from, 30 + 500 * random()],
]

test('as many irregular messages in each direction are likely to be pings and acks', () => {
  assert.equal(verdictWith(slowExchange), 'likely')
})

test('acks remain possible in a trace, and among irregular messages to random peers', () => {
  assert.equal(verdictWith(slowExchange, '127.0.0.1:9000'), 'possible')
  assert.equal(
    verdictWith(({ from, to }, random) => [[from, to, 200 * random()]]),
    'possible',
  )
})

for (const [name, extra] of Object.entries({
  'gossip on a timer': ({ from, to }) => [[from, to, 50]],
  'gossip on a timer with jitter': ({ from, to }, random) => [[from, to, 50 + 60 * random()]],
  'gossip on some ticks': ({ from, to }, random) => (random() < 0.5 ? [[from, to, 50]] : []),
  'gossip that now and then goes to only one peer': ({ from, to }, random) => [
    [from, to, 50],
    ...(random() < 0.8 ? [[from, 'a third member', 50]] : []),
  ],
  'a handshake that sometimes ends late': ({ from, to }, random) => [
    [from, to, random() < 0.3 ? 100 * random() : 0.5],
  ],
  'an episode at the start': (ping, random) =>
    ping.sentNs < 2e9 ? slowExchange(ping, random) : [],
})) {
  test(`${name} hides no acks`, () => assert.equal(verdictWith(extra), undefined))
}

test('readable messages need two types to be pings and acks', () => {
  const verdicts = [
    ['news', 'news'],
    ['hello', 'fine'],
  ].map((types) =>
    verdictWith(
      (ping, random) => slowExchange(ping, random).map((one, at) => [...one, types[at]]),
      undefined,
      ({ type }) => type,
    ),
  )
  assert.deepEqual(verdicts, [undefined, 'likely'])
})

test('acks that go out together with gossip remain possible', () => {
  const withGossip = (ping, random) => {
    const [request, ack] = slowExchange(ping, random)
    return [request, ack, [ack[0], 'a third member', ack[2] + 0.1]]
  }
  assert.equal(verdictWith(withGossip), 'possible')
})

test('a frequent sync is not timed in place of a probe whose delay varies widely', () => {
  const options = { periods: 15, syncEvery: 0, timedSyncs: 5, plantedMs: 20, ackJitterMs: 300 }
  for (const name of ['varying sizes', 'acks of the size of pings'])
    assert.equal(outcomeOf(1, LARGE_PING_FORMATS[name], options), 'unknown', name)
})

test('two members get a warning if their pings and acks look like one timer', () => {
  const options = {
    members: 2,
    periods: 15,
    syncEvery: 0,
    timedSyncs: 10,
    rotates: true,
    plantedMs: 199.2,
  }
  assert.equal(outcomeOf(406468442, LARGE_PING_FORMATS['fixed sizes'], options), 'warned')
})
