/** The packet pipeline from a capture's bytes to observations, memberlist's TCP messages, and the framing of HTTP. */
import assert from 'node:assert/strict'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'
import { framingOf } from '../../../analysis/readers/packets/framing.ts'
import type { Packet } from '../../../analysis/readers/packets/packet.ts'
import type { Observation } from '../../../analysis/records/observation.ts'
import { openCapture } from '../../../harness/watch/watch-packets.ts'
import {
  captureFixture,
  fragments,
  packetsOf,
  pcap,
  pcapng,
  TUNNELS,
} from '../../support/captures.ts'
import {
  alive,
  failure,
  join,
  labelled,
  message,
  ping,
  pingRequest,
  probe,
  tcp,
  udp,
} from '../../support/gossip-traffic.ts'
import { datagram } from '../../support/memberlist-datagrams.ts'
import { target } from '../target.ts'

const KEY = Buffer.alloc(16)
const REAL = packetsOf(captureFixture('crash-and-pause'))
const GOSSIP = [
  ...tcp(0, 1, 2, join(1), join(2)),
  ...probe(1, 1, 2, 1),
  ...[pingRequest(3, 1), failure('suspect', 3, 1, 1), alive(3, 2)].map((bytes) =>
    udp(2, 1, 2, bytes),
  ),
]

export const packetPipeline = target({
  samples: [
    pcap(REAL.slice(0, 14)),
    pcap(REAL.filter(({ bytes }) => bytes[9] === 1).slice(0, 3)),
    pcap(packetsOf(captureFixture('label-encrypted')).slice(0, 20)),
    pcapng(GOSSIP),
    pcap(
      GOSSIP.flatMap(({ atS, bytes }) =>
        fragments(bytes, 64).map((part) => ({ atS, bytes: part })),
      ),
    ),
    ...Object.values(TUNNELS).map((wrap) =>
      pcap(GOSSIP.map(({ atS, bytes }) => ({ atS, bytes: wrap(bytes) }))),
    ),
  ],
  read(input) {
    const observations: Observation[] = []
    const capture = openCapture(7946, [KEY], [{ onObservation: (one) => observations.push(one) }])
    capture.push(input)
    capture.pipeline.flush()
    return { observations, coverage: capture.coverage() }
  },
  holds({ observations, coverage: { read, understood, skipped } }) {
    assert.equal(
      Object.values(skipped).reduce((sum, count) => sum + count, understood),
      read,
    )
    for (const { atS, ref } of observations)
      assert.ok(Number.isFinite(atS) && (ref.packet ?? Infinity) <= read)
  },
})

export const memberlistStream = target({
  samples: [
    labelled(
      'blue',
      join(1, { Meta: message(0xff, { dc: 'a' }), Vsn: Buffer.of(1, 5, 2, 2, 5, 5) }),
    ),
    message(13, { Error: 'no installed keys could decrypt the message' }),
    datagram('compressed'),
    Buffer.from([1, 10, ...Buffer.from('10.0.0.1:1'), ...ping(1, 2, 3), ...KEY]),
    // A compressed state sync.
    ...REAL.slice(3, 4).map(({ bytes }) => bytes.subarray(52)),
  ],
  read: (input) => new MemberlistDecoder().stream(input, { request: undefined, isComplete: true }),
  holds(decoded) {
    for (const one of typeof decoded === 'object' ? decoded.messages : []) {
      if ('sequence' in one) assert.ok(Number.isSafeInteger(one.sequence))
      if (one.kind === 'state-sync')
        assert.ok(one.members.every(({ incarnation }) => Number.isSafeInteger(incarnation)))
    }
  },
})

const SEGMENT_BYTES = 48

export const httpFraming = target({
  samples: [
    'POST /ping HTTP/1.1\r\nContent-Length: 40\r\n\r\n'.padEnd(84, 'x'),
    Buffer.concat([
      Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
      // Two calls, whose path is first spelled out and then indexed, with a PING between them.
      Buffer.from(
        '000008010400000001 83 44 05 2f50696e67  000007000100000001 0000000002 0801'.replaceAll(
          ' ',
          '',
        ),
        'hex',
      ),
      Buffer.from(
        '000008060000000000 0102030405060708  000002010500000003 83 be'.replaceAll(' ', ''),
        'hex',
      ),
    ]),
  ],
  read(input) {
    const segments = Array.from({ length: Math.ceil(input.length / SEGMENT_BYTES) }, (_, at) => {
      const payload = input.subarray(SEGMENT_BYTES * at, SEGMENT_BYTES * (at + 1))
      return {
        from: 'client',
        payload,
        length: payload.length,
        sequence: SEGMENT_BYTES * at,
      } as Packet
    })
    const framing = segments[0] && framingOf(segments[0])
    return segments.flatMap((segment) => framing?.read(segment, 0) ?? [])
  },
  holds(parts, input) {
    assert.ok(parts.every(({ length }) => length > 0))
    assert.ok(parts.reduce((sum, { length }) => sum + length, 0) <= input.length)
  },
})
