import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { IpReader } from '../../../../analysis/readers/packets/ip-reader.ts'
import {
  captureFixture,
  fragments,
  type Observed,
  observed,
  packetsOf,
  pcap,
  pcapng,
  type Timed,
  TUNNELS,
} from '../../../support/captures.ts'
import { probe, tcp, udp } from '../../../support/gossip-traffic.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

/** Eight Serf members, 10.77.0.1 to 8: the third was killed and the sixth paused. */
const PACKETS = packetsOf(captureFixture('crash-and-pause'))
const HOSTS = [1, 2, 3, 4, 5, 6, 7, 8]
const [TTL_AT, SOURCE_AT, DESTINATION_AT] = [8, 15, 19]
const RUNS = { seed: 30, numRuns: 12 }

/** The observations without their times and positions. */
function factsOf({ observations, coverage }: Observed): string[] {
  const skipped = Object.values(coverage.skipped).reduce((sum, count) => sum + count, 0)
  assert.equal(coverage.understood + skipped, coverage.read, 'every frame is accounted for')
  return observations.map((one) => JSON.stringify({ ...one, atS: 0, ref: 0, rttS: 0 })).sort()
}

const expected = factsOf(await observed([pcap(PACKETS)]))

function changed({ atS, bytes }: Timed, at: number, value: number, laterS: number): Timed {
  return { atS: atS + laterS, bytes: Buffer.from(bytes).fill(value, at, at + 1) }
}

function seenBy(host: number): Timed[] {
  return PACKETS.filter(({ bytes }) => bytes[SOURCE_AT] === host || bytes[DESTINATION_AT] === host)
}

const wrapping = fc
  .record({
    tunnels: fc.shuffledSubarray(Object.values(TUNNELS), { maxLength: 2 }),
    fragmentBytes: fc.constantFrom(64, 128, 4096),
    isRouted: fc.boolean(),
    format: fc.constantFrom(pcap, pcapng),
  })
  .map(
    ({ tunnels, fragmentBytes, isRouted, format }) =>
      (packets: readonly Timed[]): Buffer =>
        format(
          packets
            .flatMap((packet) => (isRouted ? [packet, changed(packet, TTL_AT, 9, 1e-6)] : [packet]))
            .flatMap(({ atS, bytes }) =>
              fragments(bytes, fragmentBytes).map((part) => ({
                atS,
                bytes: tunnels.reduce((inner, wrap) => wrap(inner), part),
              })),
            ),
        ),
  )

describe('the same packets give the same observations', () => {
  test('however they are wrapped and chunked', async () => {
    assert.equal(expected.filter((fact) => fact.includes('"isConfirmation":false')).length, 5)
    await fc.assert(
      fc.property(wrapping, fc.integer({ min: 200, max: 9000 }), async (wrap, chunkBytes) => {
        assert.deepEqual(factsOf(await observed([wrap(PACKETS)], [], chunkBytes)), expected)
      }),
      RUNS,
    )
  })

  test('split by time, overlapping, and named in any order', async () => {
    const cuts = fc.array(fc.nat(PACKETS.length), { minLength: 3, maxLength: 3 })
    const order = fc.shuffledSubarray([0, 1, 2, 3], { minLength: 4 })
    await fc.assert(
      fc.property(
        cuts,
        order,
        fc.constantFrom(0, 1, 700),
        wrapping,
        async (cuts, order, overlap, wrap) => {
          const bounds = [0, ...cuts.toSorted((one, other) => one - other)]
          const files = order.map((part) =>
            wrap(PACKETS.slice(bounds[part], (bounds[part + 1] ?? Infinity) + overlap)),
          )
          assert.deepEqual(factsOf(await observed(files)), expected)
        },
      ),
      RUNS,
    )
  })

  test('split by host, with clock offsets', async () => {
    const offsets = fc.array(fc.integer({ min: -4e6, max: 4e6 }), { minLength: 8, maxLength: 8 })
    await fc.assert(
      fc.property(
        fc.shuffledSubarray(HOSTS, { minLength: 8 }),
        offsets,
        wrapping,
        async (hosts, offsetsMs, wrap) => {
          const files = hosts.map((host, index) =>
            wrap(
              seenBy(host).map(({ atS, bytes }) => ({
                atS: atS + (offsetsMs[index] ?? 0) / 1000,
                bytes,
              })),
            ),
          )
          assert.deepEqual(factsOf(await observed(files)), expected)
        },
      ),
      RUNS,
    )
  })

  test('concatenated into one file, or shuffled within it', async () => {
    const [shuffled = []] = await fc.sample(
      fc.shuffledSubarray(PACKETS, { minLength: PACKETS.length }),
      {
        seed: 1,
        numRuns: 1,
      },
    )
    for (const packets of [HOSTS.flatMap(seenBy), shuffled, PACKETS.toReversed()]) {
      assert.deepEqual(factsOf(await observed([pcap(packets)])), expected)
    }
  })

  test('on both sides of a NAT', async () => {
    for (const host of HOSTS) {
      const both = PACKETS.flatMap((packet) => {
        if (packet.bytes[SOURCE_AT] === host) return [changed(packet, SOURCE_AT, 99, -1e-6), packet]
        return packet.bytes[DESTINATION_AT] === host
          ? [packet, changed(packet, DESTINATION_AT, 99, 1e-6)]
          : [packet]
      })
      assert.deepEqual(factsOf(await observed([pcap(both)])), expected)
    }
  })

  test('among unrelated traffic', async () => {
    const noise = await fc.sample(fc.uint8Array({ minLength: 40, maxLength: 80 }), {
      seed: 1,
      numRuns: PACKETS.length,
    })
    const mixed = PACKETS.flatMap((packet, index) => {
      const payload = Uint8Array.of(index % 14, ...(noise[index] ?? []))
      const protocol = index % 3 === 0 ? 'tcp' : 'udp'
      return [
        packet,
        {
          atS: packet.atS,
          bytes: ipPacket({
            protocol,
            from: `10.77.0.1:${50_000 + index}`,
            to: '10.77.0.2:53',
            payload,
          }),
        },
      ]
    })
    const result = await observed([pcap(mixed)])
    assert.deepEqual(factsOf(result), expected)
    assert.equal(result.coverage.skipped['unrelated'], PACKETS.length)
  })

  test("over dskit's TCP transport", async () => {
    const datagrams = [...probe(0, 1, 2, 1), ...probe(1, 2, 1, 1)]
    const framed = datagrams.flatMap(({ bytes }, index) => {
      const packet = new IpReader().read(bytes, 0)
      assert.ok(typeof packet !== 'string')
      const request = Buffer.from([
        1,
        packet.from.length,
        ...Buffer.from(packet.from),
        ...packet.payload,
        ...Buffer.alloc(16),
      ])
      const segments = tcp(
        index / 10,
        bytes.readUInt8(SOURCE_AT),
        bytes.readUInt8(DESTINATION_AT),
        request,
      )
      // The client's FIN, on its last bytes.
      segments[1]?.bytes.writeUInt8(0x19, 33)
      return segments
    })
    const result = await observed([pcap(framed)])
    assert.deepEqual(
      factsOf(result).filter((fact) => !fact.includes('"stream"')),
      factsOf(await observed([pcap(datagrams)])),
    )
    assert.deepEqual(result.coverage.products, ['dskit'])
  })
})

test('timestamps honour if_tsoffset, and the median clock wins', async () => {
  const ahead = PACKETS.map(({ atS, bytes }) => ({ atS: atS + 90, bytes }))
  const { coverage } = await observed([pcap(ahead), pcapng(PACKETS), pcapng(PACKETS, 5)])
  assert.ok(Math.abs((coverage.fromS ?? 0) - (PACKETS[0]?.atS ?? 0)) < 1e-5)
  const aligned = await observed([pcap(PACKETS)])
  assert.equal(coverage.warnings.length, aligned.coverage.warnings.length + 1)
})

describe('missing information is reported', () => {
  const healthy = Array.from({ length: 30 }, (_, second) => [
    ...probe(second, 1, 2, second + 1),
    ...probe(second + 0.5, 2, 1, second + 1),
  ]).flat()
  const cases: Record<
    string,
    readonly [files: Buffer[], skipped: Record<string, number>, isBlindSpot: boolean]
  > = {
    'a short snap length': [[pcap(healthy, { snapLength: 128 })], { truncated: 60 }, true],
    'an unknown link type': [
      [pcap(healthy), pcap(healthy, { linkType: 147 })],
      { 'link-type': 120 },
      true,
    ],
    'one direction only': [[pcap(healthy.filter(({ bytes }) => bytes[SOURCE_AT] === 1))], {}, true],
    'damage in the middle': [[Buffer.concat([pcap(healthy), Buffer.alloc(99, 0xff)])], {}, true],
    'saturated gossip': [
      [pcap(Array.from({ length: 40 }, (_, second) => udp(second, 1, 2, Buffer.alloc(1300, 8))))],
      {},
      true,
    ],
    'an empty capture': [[pcap(healthy), pcap([])], {}, false],
    'a cut-off last packet': [[pcap(healthy).subarray(0, -9)], {}, false],
    'a missing rotated file': [[pcap(healthy.slice(0, 21)), pcap(healthy.slice(100))], {}, false],
  }
  for (const [name, [files, skipped, isBlindSpot]] of Object.entries(cases)) {
    test(`${name} is a warning and fails no probe`, async () => {
      const { observations, coverage } = await observed(files)
      assert.deepEqual(coverage.skipped, skipped)
      assert.deepEqual(
        coverage.warnings.map((warning) => warning.isBlindSpot),
        // Without a blind spot, a second warning says that these captures have no state sync.
        isBlindSpot ? [true] : [false, false],
      )
      assert.deepEqual(
        observations.filter((one) => one.kind === 'probe' && one.outcome !== 'acked'),
        [],
      )
    })
  }
})
