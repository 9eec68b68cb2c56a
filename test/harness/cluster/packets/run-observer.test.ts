import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { AgentEvent } from '../../../../agent/contract.ts'
import { clusterKeys } from '../../../../agent/wire/cluster-keys.ts'
import { encodeMessage } from '../../../../agent/wire/codec.ts'
import { RunObserver } from '../../../../harness/cluster/packets/run-observer.ts'
import { swimbenchDecoder } from '../../../../harness/subjects/swimbench-decoder.ts'
import { ipPacket } from '../../../support/ip-packet.ts'
import { type ClusterOptions, type Sent, VirtualCluster } from '../../../support/virtual-cluster.ts'

const KEY = clusterKeys('test', 'a key that nobody has kept').datagrams
const GOSSIP_NS = 200e6
/** The time that a datagram is in flight. */
const MOMENT_NS = 1e6

/** A cluster on virtual time, and the events that a packet observer derives from it. */
function watched(options: Omit<ClusterOptions, 'onDatagram'>) {
  const packetObserver = new RunObserver(swimbenchDecoder)
  const told: AgentEvent[] = []
  const buffer = new Uint8Array(1400)
  const onDatagram = ({ from, to, message }: Sent, sentMs: number, arrivesMs: number | null) => {
    const payload = buffer.slice(0, encodeMessage(message, KEY, buffer, from))
    const bytes = ipPacket({ protocol: 'udp', from, to, payload })
    const arrivesNs = arrivesMs === null ? null : ns(arrivesMs)
    told.push(...packetObserver.take({ sentNs: ns(sentMs), arrivesNs, bytes }))
  }
  const cluster = new VirtualCluster({ ...options, onDatagram })
  return { cluster, packetObserver, told }
}

function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((total, number) => total + number, 0)
}

function ns(ms: number): number {
  return Math.round(ms * 1e6)
}

/** One line per probe cycle: prober, target, send time, ack time and outcome. */
function cyclesTold(told: readonly AgentEvent[], untilNs: number): string[] {
  return told
    .filter((event) => event.event === 'probes')
    .flatMap(({ agent, targets, rows }) =>
      rows
        .filter((row) => row[3] < untilNs)
        .map(([, target, , sentNs, ackNs, outcome]) =>
          [agent, targets[target], sentNs, ackNs, outcome].join(' '),
        ),
    )
    .sort()
}

function cyclesReported(cluster: VirtualCluster, untilNs: number): string[] {
  return cluster.events
    .flatMap(({ at, event }) => (event.kind === 'probe-cycle' ? [{ at, ...event }] : []))
    .filter(({ sentMs }) => ns(sentMs) < untilNs)
    .map(({ at, target, sentMs, ackMs, outcome }) =>
      [at, target, ns(sentMs), ackMs === undefined ? null : ns(ackMs), outcome].join(' '),
    )
    .sort()
}

/** Each member's view of each peer, and since when it has held. */
function opinionsTold(told: readonly AgentEvent[]): Map<string, number> {
  const lines = told.filter((event) => event.event === 'member')
  return new Map(
    lines.map(({ agent, peer, state, incarnation, timeNs }) => [
      [agent, peer, state, incarnation].join(' '),
      timeNs,
    ]),
  )
}

function opinionsReported(cluster: VirtualCluster): Map<string, number> {
  return new Map(
    cluster.events.flatMap(({ at, event }) =>
      event.kind === 'member' && event.status !== 'reaped'
        ? [[[at, event.member, event.status, event.incarnation].join(' '), ns(event.atMs)]]
        : [],
    ),
  )
}

/** The reporter, the suspect and the outcome of each suspicion. */
function suspicionsTold(told: readonly AgentEvent[]): string[] {
  return told
    .filter((event) => event.event === 'suspicion')
    .map(({ agent, peer, outcome }) => [agent, peer, outcome].join(' '))
    .sort()
}

function suspicionsReported(cluster: VirtualCluster): string[] {
  return cluster.events
    .flatMap(({ at, event }) => (event.kind === 'suspicion' ? [{ at, ...event }] : []))
    .map(({ at, member, outcome }) => [at, member, outcome].join(' '))
    .sort()
}

describe('a packet observer', () => {
  test('derives the same probe cycles as the agents report', () => {
    for (const loss of [0, 0.2]) {
      const { cluster, packetObserver, told } = watched({ seed: 7, loss })
      cluster.startMany(5)
      cluster.run(60_000)
      told.push(...packetObserver.report(ns(cluster.nowMs)))
      // Agents report a cycle with relays only once all relays have had time to answer.
      const untilNs = ns(cluster.nowMs) - 10e9
      assert.deepEqual(cyclesTold(told, untilNs), cyclesReported(cluster, untilNs))
      const { timedOut, relayed } = packetObserver.statistics.cycles
      assert.equal(timedOut > 0 && relayed > 0, loss > 0)
    }
  })

  test("derives each member's view of every other, at most one gossip interval late", () => {
    const { cluster, packetObserver, told } = watched({ seed: 7 })
    const [, , victim = '', leaver = ''] = cluster.startMany(5)
    cluster.run(20_000)
    cluster.crash(victim)
    cluster.run(20_000)
    cluster.tell(leaver, { kind: 'leave' })
    cluster.run(20_000)
    const seen = opinionsTold(told)
    const reported = opinionsReported(cluster)
    assert.deepEqual([...seen.keys()].sort(), [...reported.keys()].sort())
    for (const [opinion, atNs] of seen) {
      // A joining member learns of the others through a state sync.
      if (opinion.includes('alive')) continue
      const lateNs = atNs - (reported.get(opinion) ?? 0)
      assert.ok(-MOMENT_NS < lateNs && lateNs <= GOSSIP_NS + MOMENT_NS, `${opinion}: ${lateNs} ns`)
    }
    assert.deepEqual(suspicionsTold(told), suspicionsReported(cluster))
    const left = told.filter((event) => event.event === 'left')
    assert.deepEqual(
      left.map(({ agent }) => agent),
      [leaver],
    )
    const { updateAges, refutations, unread } = packetObserver.statistics
    // At least one member detected the failure with its own probe.
    assert.ok(1 <= updateAges.dead.count && updateAges.dead.count <= 3)
    assert.equal(updateAges.left.count, 3)
    assert.ok(updateAges.dead.maxS < (5 * GOSSIP_NS) / 1e9)
    assert.deepEqual([refutations.size, unread], [0, {}])
  })

  test('is rarely wrong under heavy packet loss', () => {
    for (const seed of [1, 2, 3]) {
      const { cluster, packetObserver, told: events } = watched({ seed, loss: 0.2 })
      const members = cluster.startMany(5)
      cluster.run(60_000)
      const reported = opinionsReported(cluster)
      const seen = opinionsTold(events)
      // State syncs use TCP streams, whose content the observer does not read.
      const missed = [...reported.keys()].filter((opinion) => !seen.has(opinion))
      const invented = [...seen.keys()].filter((opinion) => !reported.has(opinion))
      const wrong = missed.length + invented.length
      assert.ok(wrong < 0.05 * reported.size, `${wrong} of ${reported.size}`)
      const told = sum(packetObserver.statistics.refutations.values())
      const counted = sum(members.map((member) => cluster.swim(member).counters.selfRefutations))
      assert.ok(Math.abs(told - counted) < 0.1 * counted, `${told} refutations of ${counted}`)
    }
  })
})
