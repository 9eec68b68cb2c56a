/** Probes over TCP are told from connection set-up and from other periodic requests. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles } from '../../../../analysis/metrics/inference/infer-cycles.ts'
import { TransferLog } from '../../../../harness/cluster/packets/transfer-log.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

const [SYN, PUSH] = [2, 24]
const [MEMBERS, PERIODS] = [4, 20]
type Exchange = readonly [requestBytes: number, replyBytes: number, answerMs: number]
const HELLO: Exchange = [6, 6, 0.3]
const SYNC: Exchange = [37, 9, 1]

/** The packets of one connection, with its exchanges `gapMs` apart. */
function connection(from: number, to: number, atMs: number, exchanges: Exchange[], gapMs = 0.5) {
  const ends = [`10.0.0.${from + 1}:${10_000 + Math.round(atMs)}`, `10.0.0.${to + 1}:9000`]
  const sequences = [1, 1]
  const segment = (end: number, ms: number, length: number) => {
    const payload = new Uint8Array(length)
    const bytes = ipPacket({ protocol: 'tcp', from: ends[end], to: ends[1 - end], payload })
    bytes.writeUInt32BE(sequences[end], 24)
    bytes[33] = length === 0 ? SYN : PUSH
    sequences[end] += length
    return { sentNs: Math.round(ms * 1e6), arrivesNs: Math.round(ms * 1e6), bytes }
  }
  let nowMs = atMs
  return [
    segment(0, atMs - 0.1, 0),
    ...exchanges.flatMap(([requestBytes, replyBytes, answerMs]) => {
      const pair = [segment(0, nowMs, requestBytes), segment(1, nowMs + answerMs, replyBytes)]
      nowMs += answerMs + gapMs
      return pair
    }),
  ]
}

/** Each member opens a connection once a second. */
function everySecond(
  offsetMs: number,
  exchanges: Exchange[],
  step: (period: number, member: number) => number,
) {
  return Array.from({ length: MEMBERS * PERIODS }, (_, index) => {
    const [member, period] = [index % MEMBERS, Math.floor(index / MEMBERS)]
    const target = (member + 1 + (step(period, member) % (MEMBERS - 1))) % MEMBERS
    return connection(member, target, 1000 * period + 230 * member + offsetMs, exchanges)
  }).flat()
}
const inRotation = (period: number) => period
const atRandom = (period: number, member: number) =>
  Math.floor(1000 * Math.abs(Math.sin(period * 12.99 + member * 78.23)))

function transfersOf(packets: ReturnType<typeof connection>) {
  const log = new TransferLog()
  for (const packet of packets.toSorted((a, b) => a.sentNs - b.sentNs)) log.add(packet)
  return log.writes
}

function probesIn(packets: ReturnType<typeof connection>) {
  const inference = inferCycles(transfersOf(packets))
  assert.ok('cycles' in inference, JSON.stringify(inference))
  const { cycles, periodNs } = inference
  const rttsMs = cycles.map(({ request, reply }) => (reply.arrivesNs - request.sentNs) / 1e6)
  return { count: cycles.length, periodNs, rttsMs: [...new Set(rttsMs)] }
}

for (const [name, setUp] of Object.entries<Exchange[]>({
  none: [],
  'one exchange': [HELLO],
  'two exchanges': [
    [517, 1200, 1],
    [93, 51, 0.3],
  ],
})) {
  test(`a connection for each probe gives one cycle, with set-up of: ${name}`, () => {
    const packets = everySecond(10, [...setUp, [168, 144, 2]], inRotation)
    assert.deepEqual(probesIn(packets), { count: 80, periodNs: 1e9, rttsMs: [2] })
  })
}

test('the first request of a connection is kept if it recurs', () => {
  const pings: Exchange[] = Array(5).fill([20, 10, 1])
  const packets = [1, 2, 3].flatMap((peer) => connection(0, peer, peer, pings, 1000))
  assert.equal(transfersOf(packets).length, 30)
})

for (const answerMs of [2, 20]) {
  test(`requests to random peers are left out beside probes that take ${answerMs} ms`, () => {
    const probes = everySecond(10, [HELLO, [168, 144, answerMs]], inRotation)
    const packets = [...probes, ...everySecond(15, [SYNC], atRandom)]
    assert.deepEqual(probesIn(packets), { count: 80, periodNs: 1e9, rttsMs: [answerMs] })
  })
}

test('requests to random peers are the probes if there are no others', () => {
  assert.deepEqual(probesIn(everySecond(15, [SYNC], atRandom)), {
    count: 80,
    periodNs: 1e9,
    rttsMs: [1],
  })
})
