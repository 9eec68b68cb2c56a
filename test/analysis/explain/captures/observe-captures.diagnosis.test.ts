import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Diagnosis, diagnose } from '../../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../../analysis/explain/observation-store.ts'
import { diagnoseStory } from '../../../../analysis/explain/stored-runs/diagnose-story.ts'
import { parsePacketEvidence } from '../../../../analysis/records/packet-evidence.ts'
import { observed, pcap, type Timed } from '../../../support/captures.ts'
import {
  ack,
  addressOf,
  failure,
  message,
  ping,
  pingRequest,
  probe,
  tcp,
  udp,
} from '../../../support/gossip-traffic.ts'

async function diagnosed(packets: readonly Timed[]): Promise<Diagnosis> {
  const { observations, coverage } = await observed([
    pcap(packets.toSorted((one, other) => one.atS - other.atS)),
  ])
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  return diagnose(store, [coverage])
}

const causesOf = ({ findings }: Diagnosis): string[] => findings.map(({ cause }) => cause)

/** Member 1 probes members 2 to 4 for two minutes. Pings and acks alternate. */
const HEALTHY = Array.from({ length: 120 }, (_, second) =>
  probe(second, 1, 2 + (second % 3), second + 1),
).flat()

test('packets that the capture dropped are not packet loss', async () => {
  const withoutSomePackets = HEALTHY.filter((_, index) => index % 7 !== 3)
  assert.equal((await diagnosed(withoutSomePackets)).status, 'healthy')
  const withoutSomeAcks = HEALTHY.filter((_, index) => index % 14 !== 3)
  assert.deepEqual(causesOf(await diagnosed(withoutSomeAcks)), ['packet-loss'])
})

test('every crash counts when a member restarts under a new name', async () => {
  const lives = [1, 2, 3].flatMap((life) => {
    const about = { Incarnation: 1, Node: `01MANMWZ2GC5EBM00M644V9KJ${life}` }
    return [
      udp(20 * life, 5, 1, message(4, { ...about, Addr: Uint8Array.of(10, 0, 0, 5), Port: 7946 })),
      udp(20 * life + 6, 2, 1, message(3, { ...about, From: 'node-2' })),
      udp(20 * life + 10, 2, 1, message(5, { ...about, From: 'node-2' })),
    ]
  })
  const { findings, episodes } = await diagnosed([...HEALTHY, ...lives])
  assert.equal(episodes.length, 3)
  assert.deepEqual(
    findings.map(({ member, variant }) => [member, variant]),
    [[addressOf(5), 'crash-loop']],
  )
})

test('a member that was reachable before it advertised another address', async () => {
  const before = probe(0.5, 2, 5, 1)
  const after = [20, 22, 24].map((atS) => udp(atS, 5, 1, ping(99, 1, atS)))
  const death = [
    udp(25, 2, 1, failure('suspect', 99, 2, 1)),
    udp(29, 2, 1, failure('dead', 99, 2, 1)),
  ]
  assert.deepEqual(causesOf(await diagnosed([...HEALTHY, ...before, ...after, ...death])), [
    'wrong-address',
  ])
})

test('repeated ping-reqs for one member rule out health', async () => {
  const requests = [10, 20, 30, 40, 50].map((atS) => udp(atS, 2, 1, pingRequest(5, atS)))
  assert.equal((await diagnosed([...HEALTHY, ...requests])).status, 'inconclusive')
  assert.equal((await diagnosed([...HEALTHY, ...requests.slice(3)])).status, 'healthy')
})

test('a capture without datagrams has a blind spot', async () => {
  const { gaps } = await diagnosed(tcp(0, 1, 2, ping(1, 2, 1), ack(1)))
  assert.equal(gaps[0]?.kind, 'blind-spot')
})

test("a run's stored packet evidence names the cause", () => {
  const row = {
    kind: 'name-conflict',
    atS: 3,
    observer: addressOf(1),
    subject: 'twin',
    addresses: [addressOf(2), addressOf(3)],
  }
  const { rows: evidence } = parsePacketEvidence(JSON.stringify(row))
  assert.deepEqual(causesOf(diagnoseStory({ label: 'run', changes: [], doubts: [], evidence })), [
    'name-conflict',
  ])
})

test('blocked UDP and blocked TCP on two peers do not implicate the capturing host', async () => {
  const { observations, coverage } = await observed([pcap(HEALTHY)])
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  const between = (second: number, from: number, to: number) => ({
    atS: (coverage.fromS ?? 0) + second,
    observer: addressOf(from),
    subject: addressOf(to),
    ref: { source: '0.pcap', packet: 1 },
  })
  for (const second of [10, 12, 14, 16, 100, 102, 104, 106]) {
    store.add({ ...between(second, 1, 5), kind: 'probe', outcome: 'tcp-only' })
    for (const peer of [2, 3]) store.add({ ...between(second, peer, 5), kind: 'ping-req' })
  }
  store.add({ ...between(60, 5, 1), kind: 'probe', outcome: 'tcp-only' })
  for (const second of [30, 61])
    store.add({
      ...between(second, 1, 4),
      kind: 'stream',
      purpose: 'unknown',
      outcome: 'connect-timeout',
    })
  assert.deepEqual(
    diagnose(store, [coverage]).findings.map(({ member, cause }) => [member, cause]),
    [
      [addressOf(5), 'udp-blocked'],
      [addressOf(4), 'tcp-blocked'],
    ],
  )
})
