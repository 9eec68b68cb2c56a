import assert from 'node:assert/strict'
import { test } from 'node:test'
import { choosePings } from '../../../../../harness/capture/target/replay/choose-pings.ts'
import {
  type Exchange,
  type Message,
  RequestLog,
} from '../../../../../harness/capture/target/replay/exchange-log.ts'
import { PingReplay } from '../../../../../harness/capture/target/replay/ping-replay.ts'
import { ReplayedPing } from '../../../../../harness/capture/target/replay/replayed-ping.ts'

/** From `MILLISECONDS PROTOCOL FROM TO PAYLOAD`. A member is named after its host. */
function message(line: string): Message {
  const [ms, protocol, from, to, ...words] = line.split(' ')
  const payload = Buffer.from(words.join(' '))
  return {
    protocol,
    from,
    to,
    sender: from[0],
    recipient: to[0],
    sentNs: Number(ms) * 1e6,
    payload,
  } as Message
}

function exchanges(...lines: string[]): Exchange[] {
  const log = new RequestLog()
  for (const line of lines) log.add(message(line))
  return log.recent
}

const requests = (all: readonly Exchange[]): string[] =>
  all.map(({ request }) => String(request.payload))
const [PING] = exchanges('0 udp a:1 b:1 ping1', '1 udp b:1 a:1 ack1')

test('only a prompt reply makes an exchange, and the writes of a request are joined', () => {
  const found = exchanges(
    ...['0 udp a:1 b:1 gossip', '500 udp b:1 a:1 ping', '501 udp a:1 b:1 ack'],
    ...['600 tcp a:7 b:1 head', '601 tcp a:7 b:1 body', '602 tcp b:1 a:7 ok'],
    ...['900 tcp a:7 b:1 again', '901 tcp b:1 a:7 ok'],
  )
  assert.deepEqual(requests(found), ['ping', 'headbody', 'again'])
  assert.deepEqual(
    found.map((one) => one.reusesConnection),
    [false, false, true],
  )
})

test('the smallest pings of the prober with the most targets are chosen', () => {
  const found = exchanges(
    ...[
      '0 udp a:1 b:1 ping-b',
      '1 udp b:1 a:1 ack',
      '100 udp a:1 b:1 ping-b+update',
      '101 udp b:1 a:1 ack',
    ],
    ...[
      '200 udp a:1 c:1 ping-c',
      '201 udp c:1 a:1 ack',
      '300 udp c:1 b:1 p',
      '301 udp b:1 c:1 ack',
    ],
    ...['400 udp a:1 b:1 sync', '401 udp b:1 a:1 state'],
  )
  const cycles = [0, 100, 200, 300].map((ms) => ({ sentNs: ms * 1e6 }))
  assert.deepEqual(requests(choosePings(found, cycles)), ['ping-b', 'ping-c'])
  for (const payload of ['\x17\x03\x03secret', 'x'.repeat(1401)])
    assert.deepEqual(
      choosePings(exchanges(`0 tcp a:7 b:1 ${payload}`, '1 tcp b:1 a:7 ok'), cycles),
      [],
    )
})

test('a datagram with a whole member list is replayed whole, or not at all', () => {
  const chosenBytes = (bytes) =>
    choosePings(exchanges(`0 udp a:1 b:1 ${'x'.repeat(bytes)}`, '1 udp b:1 a:1 ack'), []).map(
      ({ request }) => request.payload.length,
    )
  assert.deepEqual([2316, 16_384, 16_385].map(chosenBytes), [[2316], [16_384], []])
})

test('a write is not replayed, without known probes or just beside one', () => {
  const write = ['3 tcp a:8 b:1 put', '4 tcp b:1 a:8 ok']
  assert.deepEqual(choosePings(exchanges(...write), []), [])
  const both = exchanges('0 tcp a:7 b:1 alive', '1 tcp b:1 a:7 ok', ...write)
  assert.deepEqual(requests(choosePings(both, [{ sentNs: 0 }])), ['alive'])
})

test('a field that mentions pings does not make a request a ping', () => {
  const isChosen = (request: string): boolean =>
    choosePings(exchanges(`0 tcp a:7 b:1 ${request}`, '1 tcp b:1 a:7 ok'), []).length > 0
  const pings = ['GET /ping', '{"type":"PING"}', 'SwimPingMessage']
  const writes = ['last_ping', 'lastPing', 'ping_count', 'probes', 'heartbeat'].map(
    (field) => `{"type":"put","${field}":7}`,
  )
  assert.deepEqual([...pings, ...writes].filter(isChosen), pings)
})

test('copies are told from real probes, and timed unless they queued or were lost', () => {
  const ping = new ReplayedPing(PING)
  for (let copy = 0; copy < 4; copy++) ping.noteSent()
  const isReplayed = {
    '10 udp a:1 b:1 ping1': true,
    '11 udp a:1 b:1 ping1': true,
    '12 udp b:1 c:1 ping9': false,
    '13 udp b:1 a:1 ack1': true,
    '14 udp b:1 a:1 ack1': true,
    '20 udp a:1 b:1 ping2': false,
    '21 udp b:1 a:1 ack2': false,
    '30 udp a:1 b:1 ping1': true,
    '200 udp a:1 b:1 ping1': true,
    '202 udp b:1 a:1 ack1': true,
    '300 udp a:1 b:1 ping1': false,
  }
  for (const [line, expected] of Object.entries(isReplayed))
    assert.equal(ping.take(message(line)), expected, line)
  assert.deepEqual(ping.roundTrips, [
    { target: 'b', sentNs: 10e6, replyNs: 13e6 },
    { target: 'b', sentNs: 200e6, replyNs: 202e6 },
  ])
  assert.equal(ping.answeredShare, 0.75)
})

test('an error over TCP is no answer', () => {
  const pings = exchanges('0 tcp a:7 b:1 GET /ping', '1 tcp b:1 a:7 HTTP/1.1 200 OK')
  const targetsLeft = (status: string): number => {
    const replay = new PingReplay(pings, { send: assert.fail, [Symbol.asyncDispose]: assert.fail })
    assert.ok(replay.take(message('5 tcp a:61000 b:1 GET /ping')))
    assert.ok(replay.take(message(`6 tcp b:1 a:61000 HTTP/1.1 ${status}`)))
    replay.dropUnanswered()
    return replay.targetCount
  }
  assert.deepEqual(['200 OK, with updates', '401 Unauthorized'].map(targetsLeft), [1, 0])
})

test('a target is kept busy for at most a quarter of its time', async ({ mock }) => {
  mock.timers.enable({ apis: ['setInterval', 'setTimeout'] })
  const send = mock.fn()
  const replay = new PingReplay([PING], { send, [Symbol.asyncDispose]: async () => {} })
  replay.setRate(900)
  mock.timers.tick(1000)
  await replay.stop()
  mock.timers.tick(1000)
  assert.equal(send.mock.callCount(), 250)
})
