import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import type { Observation } from '../../../analysis/records/observation.ts'
import { captureFixture, observed, packetsOf, pcap, type Timed } from '../../support/captures.ts'
import {
  ack,
  addressOf,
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

/** Later traffic of other members, so that the capture does not end early. */
const LATER = udp(500, 8, 9, ack(1))
const CIPHERTEXT = Buffer.alloc(60, 1)

async function seen<Kind extends Observation['kind']>(
  kind: Kind,
  packets: readonly Timed[],
  keys: Buffer[] = [],
): Promise<(Observation & { kind: Kind })[]> {
  const { observations } = await observed(
    [pcap([...packets, LATER].sort((one, other) => one.atS - other.atS))],
    keys,
  )
  return observations.filter((one): one is Observation & { kind: Kind } => one.kind === kind)
}

describe('a probe', () => {
  const sent = udp(0, 1, 2, ping(1, 2, 7))
  const asked = udp(0.5, 1, 3, pingRequest(2, 7))
  const overTcp = tcp(0.51, 1, 2, ping(1, 2, 7), ack(7))
  const cases = [
    ['with a direct ack', [sent, udp(0.1, 2, 1, ack(7))], 'acked'],
    ['acked from another address of its target', [sent, udp(0.1, 77, 1, ack(7))], 'acked'],
    [
      'acked by a relay and over TCP',
      [sent, asked, ...overTcp, udp(0.6, 3, 1, ack(7))],
      'indirect',
    ],
    ['acked over TCP', [sent, asked, ...overTcp], 'tcp-only'],
    [
      'whose ack was lost after the capture point',
      [sent, udp(0.1, 2, 1, ack(7)), ...overTcp],
      'tcp-only',
    ],
    [
      "whose UDP acks the prober's firewall drops",
      [sent, udp(0.1, 2, 1, ack(7)), asked, ...overTcp, udp(0.6, 3, 1, ack(7))],
      'tcp-only',
    ],
    ['acked after its timeout', [sent, asked, udp(0.7, 2, 1, ack(7))], 'no-direct-ack'],
    ['whose relays are out of sight', [sent], 'no-direct-ack'],
    ['without any ack', [sent, asked], 'failed'],
  ] as const
  for (const [name, packets, outcome] of cases) {
    test(`${name} is ${outcome}`, async () => {
      assert.deepEqual(
        (await seen('probe', packets)).map((one) => one.outcome),
        [outcome],
      )
    })
  }

  test('acked after a long pause has a late ack that refers to the ping', async () => {
    const [late] = await seen('late-ack', [sent, asked, udp(30, 2, 1, ack(7))])
    assert.deepEqual([late?.rttS, late?.subject, late?.ref.packet], [30, addressOf(2), 1])
  })
})

describe('membership', () => {
  test('a member that returns at a low incarnation can fail again', async () => {
    const updates = [failure('dead', 3, 1, 5), alive(3, 1), failure('dead', 3, 1, 1), alive(3, 1)]
    const gossip = updates.map((update, index) => udp(40 * index, 1, 2, update))
    const stale = udp(1, 2, 1, alive(3, 4))
    assert.deepEqual(
      (await seen('membership', [...gossip, stale])).map(({ state }) => state),
      ['dead', 'alive', 'dead', 'alive'],
    )
  })

  test('three real crashes have two restarts between them', async () => {
    const changes = await seen('membership', packetsOf(captureFixture('crashes-three-times')))
    assert.equal(
      changes.filter(({ state, observer }) => state === 'dead' && observer === 'n3').length,
      3,
    )
    assert.equal(changes.filter(({ isRestart }) => isRestart).length, 2)
  })

  test('ICMP shows the closed port of the crashed member only', async () => {
    const closed = await seen('port-closed', packetsOf(captureFixture('crash-and-pause')))
    assert.deepEqual(
      closed.map(({ subject }) => subject),
      Array(17).fill('10.77.0.3:9000'),
    )
  })
})

describe('names and addresses', () => {
  test('one name at two addresses is a conflict, and a move is not', async () => {
    const moved = [...probe(0, 2, 1, 1), ...tcp(1, 4, 1, join(4, { Name: 'node-2' }), join(1))]
    assert.deepEqual(await seen('name-conflict', moved), [])
    const [conflict] = await seen('name-conflict', [...moved, ...probe(2, 2, 1, 2)])
    assert.deepEqual(
      [conflict?.subject, conflict?.addresses],
      ['node-2', [addressOf(2), addressOf(4)]],
    )
  })

  test('one name on two ports of a host is not a conflict', async () => {
    const otherCluster = tcp(1, 2, 1, join(2, { Port: 8301 }), join(1))
    assert.deepEqual(
      await seen('name-conflict', [...probe(0, 2, 1, 1), ...otherCluster, ...probe(2, 2, 1, 2)]),
      [],
    )
  })

  test('a sender that states another address advertises it', async () => {
    const [one] = await seen('advertises', [udp(0, 4, 1, ping(99, 1, 1))])
    assert.deepEqual([one?.observer, one?.subject], [addressOf(4), addressOf(99)])
  })

  test('a ping for the former owner of an address is misdirected', async () => {
    const [one] = await seen('misdirected', [
      ...probe(0, 2, 1, 1),
      udp(1, 1, 2, ping(1, 5, 1)),
      ...probe(2, 2, 1, 2),
    ])
    assert.deepEqual([one?.observer, one?.subject], [addressOf(2), 'node-5'])
  })
})

describe('rejections', () => {
  const thrice = (payload: Buffer) => [1, 2, 3].map((atS) => udp(atS, 4, 1, payload))
  const inDatacenter = (member: number, dc: string, Name = `node-${member}`) =>
    join(member, { Name, Meta: message(0xff, { dc, role: 'consul' }) })
  const cases: Record<string, readonly [Timed[], string | undefined]> = {
    'undecryptable datagrams': [thrice(CIPHERTEXT), 'key'],
    'undecryptable datagrams that are acked, as in a key rotation': [
      [...thrice(CIPHERTEXT), udp(3.001, 1, 4, ack(5))],
      undefined,
    ],
    'labelled datagrams': [thrice(labelled('other', ping(4, 1, 1))), 'label'],
    'a labelled join': [tcp(1, 4, 1, labelled('other', join(4))), 'label'],
    'a join answered with an error': [
      tcp(1, 4, 1, join(4), message(13, { Error: 'remote state is not encrypted' })),
      'key',
    ],
    'a TLS handshake': [tcp(1, 4, 1, Buffer.from('160301020001', 'hex')), 'tls'],
    'another datacenter': [
      tcp(1, 4, 1, inDatacenter(4, 'b', 'web.example.org'), inDatacenter(1, 'a')),
      'datacenter',
    ],
    'a WAN pool': [
      tcp(1, 4, 1, inDatacenter(4, 'b', 'x.b'), inDatacenter(1, 'a', 'y.a')),
      undefined,
    ],
    'Serf members with dc tags': [
      tcp(
        1,
        4,
        1,
        join(4, { Meta: message(0xff, { dc: 'b' }) }),
        join(1, { Meta: message(0xff, { dc: 'a' }) }),
      ),
      undefined,
    ],
    'another protocol version': [
      tcp(
        1,
        4,
        1,
        join(4, { Vsn: Buffer.of(1, 5, 2, 0, 0, 0) }),
        join(1, { Vsn: Buffer.of(1, 5, 2, 2, 5, 5) }),
      ),
      'version',
    ],
    'an HTTP health check': [tcp(1, 4, 1, Buffer.from('GET / HTTP/1.1')), undefined],
  }
  for (const [name, [packets, reason]] of Object.entries(cases)) {
    test(`${name}: ${reason ?? 'none'}`, async () => {
      const [first] = await seen('rejection', [...probe(0, 1, 2, 1), ...packets])
      assert.deepEqual(
        [first?.reason, first?.subject.split(':')[0]],
        [reason, reason && '10.0.0.4'],
      )
    })
  }
})

describe('TCP connections', () => {
  test('an unanswered SYN is a connect timeout', async () => {
    const streams = await seen('stream', tcp(0, 4, 1, join(4)).slice(0, 1))
    assert.deepEqual(
      streams.map(({ outcome }) => outcome),
      ['connect-timeout'],
    )
  })

  test('a request without a reply is stalled only if the client is seen to give up', async () => {
    const request = tcp(0, 4, 1, join(4)).slice(0, 3)
    assert.deepEqual(await seen('stream', request), [])
    request[1]?.bytes.writeUInt8(0x19, 33)
    assert.equal((await seen('stream', request))[0]?.outcome, 'stalled')
  })

  test('failures are not reported while all gossip is unreadable', async () => {
    assert.deepEqual(
      await seen('stream', [...tcp(0, 4, 1, join(4)).slice(0, 1), udp(1, 4, 1, CIPHERTEXT)]),
      [],
    )
  })

  test('an MTU black hole loses large segments', async () => {
    const streams = await seen('stream', packetsOf(captureFixture('mtu')))
    assert.equal(streams.filter(({ outcome }) => outcome === 'large-lost').length, 3)
  })

  test('labelled, encrypted pings are read with the key', async () => {
    const key = readFileSync(
      new URL('../../fixtures/packets/label-encrypted.key', import.meta.url),
      'utf8',
    )
    const packets = packetsOf(captureFixture('label-encrypted'))
    const probes = await seen('probe', packets, [Buffer.from(key, 'base64')])
    assert.equal(probes.filter(({ outcome }) => outcome === 'tcp-only').length, 26)
    assert.deepEqual((await observed([pcap(packets)])).observations, [])
  })
})
