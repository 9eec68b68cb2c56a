import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import { responseNs } from '../../../../analysis/metrics/latency/inferred-cycle.ts'
import { mayOmitSlowRequests } from '../../../../analysis/metrics/latency/omitted-requests.ts'
import { SPLIT_REPLIES } from '../../../../analysis/metrics/latency/slower-requests.ts'
import {
  FORMATS,
  formattedTraffic,
  LARGE_PING_FORMATS,
} from '../../../support/formatted-traffic.ts'
import { outcomeOf, WITHOUT_ECHO } from '../../../support/planted-delays.ts'

const READABLE = ({ type }) => type
const WITH_ID = ({ type, token }) => `${type} ${token}`
const UNNAMED = ({ type, token }) => `${{ ping: 'hello', ack: 'fine' }[type]} ${token}`

test('undecided requests leave a doubt unless something came back promptly', () => {
  const doubts = [300, 0].map((plantedMs) => {
    const { transfers, probes } = formattedTraffic(1, READABLE, {
      syncEvery: 0,
      plantedMs,
      plantedEvery: 10,
    })
    const cycles = probes.filter((_, at) => at % 10 > 0)
    const undecided = probes.filter((_, at) => at % 10 === 0).map(({ request }) => request)
    return mayOmitSlowRequests(
      { cycles: cycles.map((one) => ({ ...one, relays: [] })), undecided, periodNs: 2e8 },
      transfers,
    )
  })
  assert.deepEqual(doubts, [true, false])
})

test('several requests per period leave a doubt if some lack their ack, also early in the run', () => {
  for (const format of [WITH_ID, UNNAMED]) {
    const series = [1, 2, 3].map((seed) =>
      formattedTraffic(seed, format, { syncEvery: 0, phasesMs: 2 }),
    )
    const transfers = series.flatMap((one) => one.transfers).sort((a, b) => a.sentNs - b.sentNs)
    const [{ probes }] = series
    const early = probes.filter(({ request }) => request.sentNs < 3e9).map(({ reply }) => reply)
    const doubts = [[], early.slice(0, 6)].map((missing) => {
      const { periodNs, hasUnaccounted } = inferCycles(
        transfers.filter((one) => !missing.includes(one)),
      )
      return [periodNs, hasUnaccounted]
    })
    assert.deepEqual(doubts, [
      [null, undefined],
      [null, true],
    ])
  }
})

test('two members need an echo, and a clock is none', () => {
  const doubts = [WITH_ID, READABLE, FORMATS['text with a clock and no echo']].map(
    (format) =>
      inferCycles(formattedTraffic(1, format, { members: 2, syncEvery: 0 }).transfers)
        .hasUnaccounted,
  )
  assert.deepEqual(doubts, [undefined, true, true])
})

test('a clock that only some messages have is no echo either', () => {
  const options = {
    members: 2,
    phasesMs: 20,
    ackJitterMs: 1,
    rotates: true,
    isExcerpt: true,
    plantedMs: 470.7,
    timedSyncs: 2,
    plantedEvery: 2,
  }
  assert.notEqual(
    outcomeOf(355849126, FORMATS['text with a clock and no echo'], options),
    'understated',
  )
})

test('the receipts of a reliable transport are not timed in place of the acks', () => {
  const { transfers } = formattedTraffic(
    1,
    ({ type, token }) => `${type === 'ping' ? 2 : 3} ${token} address`,
    { syncEvery: 0, plantedMs: 50, ackJitterMs: 0 },
  )
  const receipts = transfers.map(({ from, to, sentNs, content }) => {
    const atNs = sentNs + 1e5
    return {
      from: to,
      to: from,
      sentNs: atNs,
      arrivesNs: atNs,
      bytes: 10,
      content: `5${content.slice(1, 10)}`,
    }
  })
  const { cycles, otherKinds } = inferCycles(
    [...transfers, ...receipts].sort((a, b) => a.sentNs - b.sentNs),
  )
  const [slowest] = otherKinds?.[0] ?? cycles
  assert.equal(Math.round(responseNs(slowest) / 1e5), 502)
})

test('a write that follows a reply on its connection leaves a doubt, except in the warm-up', () => {
  const { probes } = formattedTraffic(1, WITH_ID, { syncEvery: 0 })
  const writes = probes
    .flatMap(({ request, reply }, at) => {
      const sentNs = reply.sentNs + 50e6
      const body = sentNs < 2e9 ? [{ ...reply, sentNs, arrivesNs: sentNs, content: 'state' }] : []
      return [request, reply, ...body].map((one) => ({ ...one, connection: String(at) }))
    })
    .sort((a, b) => a.sentNs - b.sentNs)
  assert.deepEqual(
    [0, 2e9].map((fromNs) => inferCycles(writes, undefined, false, fromNs).hasUnaccounted),
    [true, undefined],
  )
})

for (const [name, [seed, format, options]] of Object.entries({
  'prompt acks that overtake slow ones': [
    993438553,
    'bare names',
    { members: 6, phasesMs: 20, ackJitterMs: 5, syncEvery: 1, plantedMs: 775.701, plantedEvery: 5 },
  ],
  'probes that form no kind beside syncs': [
    894690982,
    'acks of the size of pings',
    { members: 3, phasesMs: 0, syncEvery: 0, plantedMs: 163.333, timedSyncs: 2, plantedEvery: 5 },
  ],
  'one member whose pings always pass for replies': [
    160181247,
    'one size',
    {
      members: 3,
      phasesMs: 20,
      ackJitterMs: 5,
      syncEvery: 0,
      rotates: true,
      plantedMs: 31.13,
      plantedFrom: 10,
    },
  ],
  'overtaken acks beside syncs with an echo': [
    281321171,
    'a small sync that contains "ping"',
    {
      members: 3,
      phasesMs: 200,
      ackJitterMs: 1,
      syncEvery: 0,
      rotates: true,
      plantedMs: 403.999,
      timedSyncs: 2,
      plantedEvery: 5,
    },
  ],
  'pings that cross and acks without jitter': [
    916165987,
    'one size',
    { members: 3, phasesMs: 20, syncEvery: 0, rotates: true, plantedMs: 22.331, plantedFrom: 10 },
  ],
  'late acks that cross': [
    65470521,
    'fixed sizes',
    { members: 3, phasesMs: 20, ackJitterMs: 5, syncEvery: 0, plantedMs: 131.181, plantedFrom: 20 },
  ],
  'probes of which only some form a kind': [
    42294397,
    'acks of the size of pings',
    { rotates: true, plantedMs: 600.421, timedSyncs: 2, plantedMembers: 1 },
  ],
  'an excerpt with few pings left over': [
    676540870,
    'varying sizes',
    {
      members: 3,
      phasesMs: 20,
      syncEvery: 0,
      rotates: true,
      isExcerpt: true,
      plantedMs: 10.005,
      plantedEvery: 5,
    },
  ],
  'pings that cross in every fifth period': [
    268537660,
    'varying sizes',
    { members: 3, phasesMs: 0, syncEvery: 0, rotates: true, plantedMs: 13.824, plantedEvery: 5 },
  ],
  'pings that cross in every second period': [
    884168468,
    'varying sizes',
    { members: 3, phasesMs: 20, syncEvery: 0, rotates: true, plantedMs: 20.202, plantedEvery: 2 },
  ],
  'one member whose acks are three periods late beside syncs': [
    291349966,
    'words alone',
    {
      members: 4,
      phasesMs: 20,
      ackJitterMs: 1,
      syncEvery: 1,
      hasGossip: true,
      rotates: true,
      plantedMs: 636.533,
      timedSyncs: 2,
      plantedMembers: 1,
    },
  ],
})) {
  test(`a partial delay leaves a doubt: ${name}`, () =>
    assert.equal(
      outcomeOf(seed, LARGE_PING_FORMATS[format] ?? WITHOUT_ECHO[format], options),
      'warned',
    ))
}

test('the RTT is unknown if every header is followed by a late body', () => {
  const format = ({ type, token }) => `${type === 'ping' ? type : 'header'} ${token}`
  const writes = formattedTraffic(1, format, { syncEvery: 0 }).probes.flatMap(
    ({ request, reply }) => {
      const sentNs = reply.sentNs + 50e6
      const body = { ...reply, sentNs, arrivesNs: sentNs, content: 'state' }
      return [request, reply, body].map((one) => ({
        ...one,
        connection: request.from + request.to,
      }))
    },
  )
  assert.equal(inferCycles(writes.sort((a, b) => a.sentNs - b.sentNs)).withheld, SPLIT_REPLIES)
})

test('encrypted acks that get a receipt, and so pass for requests, leave a doubt', () => {
  const options = { syncEvery: 0, plantedMs: 50 }
  const { transfers, probes } = formattedTraffic(1, ({ noise }) => `POST ${noise(60)}`, options)
  const doubts = [transfers, probes.map(({ request }) => request)].map((posts) => {
    const writes = posts.flatMap((post, at) => {
      const [sentNs, connection] = [post.sentNs + 200_000, String(at)]
      const receipt = {
        from: post.to,
        to: post.from,
        sentNs,
        arrivesNs: sentNs,
        bytes: 8,
        content: 'HTTP 202',
      }
      return [post, receipt].map((one) => ({ ...one, connection }))
    })
    return inferCycles(writes.sort((a, b) => a.sentNs - b.sentNs)).hasUnaccounted === true
  })
  assert.deepEqual(doubts, [true, false])
})
