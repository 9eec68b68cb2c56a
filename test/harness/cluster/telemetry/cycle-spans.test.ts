import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Decoder, Message } from '../../../../analysis/readers/decoders/decoder.ts'
import { RunObserver } from '../../../../harness/cluster/packets/run-observer.ts'
import { cycleSpans, type MemberSpan } from '../../../../harness/cluster/telemetry/cycle-spans.ts'
import { spansOf } from '../../../../harness/cluster/telemetry/otlp.ts'
import { swimbenchDecoder } from '../../../../harness/subjects/swimbench-decoder.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

const [PROBER, TARGET, RELAY] = ['10.0.0.1:1', '10.0.0.2:1', '10.0.0.3:1'] as const
const EPOCH_NS = 1_765_972_187_000_000_000n
const MS = 1e6
/** A decoder that returns the messages written in the payload. */
const decoder: Decoder = {
  ...swimbenchDecoder,
  datagram: (payload) => JSON.parse(Buffer.from(payload).toString()),
}

type Sent = readonly [atMs: number, from: string, to: string, said: Message, isLost?: 'lost']

/** The spans of all cycles that end with these packets. Each packet is in flight for a millisecond. */
function spansFrom(packets: readonly Sent[]): MemberSpan[] {
  const spans: MemberSpan[] = []
  const packetObserver = new RunObserver(decoder, (ping, endedNs) =>
    spans.push(...cycleSpans('decoder', { ...ping, transport: 'udp' }, endedNs, EPOCH_NS)),
  )
  for (const [atMs, from, to, said, lost] of packets) {
    const payload = Buffer.from(JSON.stringify({ messages: [said] }))
    const arrivesNs = lost ? null : (atMs + 1) * MS
    const bytes = ipPacket({ protocol: 'udp', from, to, payload })
    packetObserver.take({ sentNs: atMs * MS, arrivesNs, bytes })
  }
  return spans
}

/** The spans as a tree: name, member, and start and end in milliseconds. */
function treeOf(spans: readonly MemberSpan[], parent?: string, depth = 0): string[] {
  return spans
    .filter(({ span }) => (span.parentSpanId ?? undefined) === parent)
    .flatMap(({ member, span }) => {
      const ms = (time: string | number) => Number(BigInt(time) - EPOCH_NS) / MS
      const times = `${ms(span.startTimeUnixNano)}–${ms(span.endTimeUnixNano)}`
      const failed = span.status?.code === 2 ? ' failed' : ''
      const line = `${'  '.repeat(depth)}${span.name} ${member} ${times}${failed}`
      return [line, ...treeOf(spans, span.spanId, depth + 1)]
    })
}

describe('a probe cycle that was seen in packets becomes a trace', () => {
  test('with the spans of the prober and the target', () => {
    const spans = spansFrom([
      [10, PROBER, TARGET, { kind: 'ping', sequence: 1 }],
      [13, TARGET, PROBER, { kind: 'ack', sequence: 1 }],
      [1010, PROBER, RELAY, { kind: 'ping', sequence: 2 }],
    ])
    assert.deepEqual(treeOf(spans), [
      `swim.probe ${PROBER} 10–14`,
      `  swim.ping ${PROBER} 10–14`,
      `    swim.ack ${TARGET} 11–13`,
    ])
    const request = { resourceSpans: [{ scopeSpans: [{ spans: spans.map(({ span }) => span) }] }] }
    assert.equal(spansOf(request)?.length, 3, 'as the receiver wants them')
  })

  test('with the spans of its relays', () => {
    const spans = spansFrom([
      [10, PROBER, TARGET, { kind: 'ping', sequence: 1 }, 'lost'],
      [500, PROBER, RELAY, { kind: 'ping-req', sequence: 1, target: TARGET }],
      [502, RELAY, TARGET, { kind: 'ping', sequence: 77 }],
      [504, TARGET, RELAY, { kind: 'ack', sequence: 77 }],
      [506, RELAY, PROBER, { kind: 'ack', sequence: 1 }],
      [1010, PROBER, RELAY, { kind: 'ping', sequence: 2 }],
    ])
    assert.deepEqual(treeOf(spans), [
      `swim.probe ${PROBER} 10–507`,
      `  swim.ping ${PROBER} 10–507 failed`,
      `  swim.ping_req ${PROBER} 500–507`,
      `    swim.relay ${RELAY} 501–506`,
      `      swim.ack ${TARGET} 503–504`,
    ])
  })

  test('with the peer, transport and error type that the built-in agent gives them', () => {
    const spans = spansFrom([
      [10, PROBER, TARGET, { kind: 'ping', sequence: 1 }, 'lost'],
      [500, PROBER, RELAY, { kind: 'ping-req', sequence: 1, target: TARGET }],
      [502, RELAY, TARGET, { kind: 'ping', sequence: 77 }],
      [504, TARGET, RELAY, { kind: 'ack', sequence: 77 }, 'lost'],
      [900, RELAY, PROBER, { kind: 'nack', sequence: 1 }],
      [1010, PROBER, RELAY, { kind: 'ping', sequence: 2 }],
    ])
    const keys = ['network.peer.address', 'network.transport', 'error.type']
    const rows = spans.map(({ span: { name, attributes = [] } }) => [
      name,
      ...keys.map((key) => attributes.find((one) => one.key === key)?.value.stringValue),
    ])
    assert.deepEqual(rows, [
      ['swim.probe', '10.0.0.2', 'udp', 'timeout'],
      ['swim.ping', '10.0.0.2', 'udp', 'timeout'],
      ['swim.ping_req', '10.0.0.3', 'udp', undefined],
      ['swim.relay', '10.0.0.2', 'udp', 'timeout'],
      ['swim.ack', '10.0.0.3', 'udp', undefined],
    ])
  })
})
