/** Statistics from a run's packets that members cannot report themselves: dissemination times, ack times and traffic. */

import { TrafficCounters } from '../../../agent/runtime/traffic-counters.ts'
import { Samples } from '../../../analysis/metrics/latency/samples.ts'
import type { Datagram } from '../../../analysis/packets/packet-observer.ts'
import { type Ping, UnansweredLog } from '../../../analysis/packets/ping.ts'
import type { MemberStatus } from '../../../analysis/readers/decoders/decoder.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { totalsByName } from '../../../analysis/statistics/totals.ts'
import { EvidenceLog } from './evidence-log.ts'

const OUTCOMES = { target: 'acked', relay: 'relayed', stream: 'byStream' } as const

export class PacketStatistics {
  /** Probe cycles by outcome. `byStream`: acked over TCP after UDP had failed. */
  cycles = noCycles()
  /** From a ping's arrival until its ack was sent. */
  answers = noSamples()
  /** From when an update was first sent until a member learned it. Only for peers that the member already knew. */
  updateAges = noAges()
  /** By member. */
  readonly refutations = new Map<string, number>()
  evidence = new EvidenceLog()
  #unanswered = new UnansweredLog()
  readonly #traffic = new Map<string, TrafficCounters>()
  /** The part of the sent traffic in which a probe's message carried gossip. */
  readonly #piggybacked = new Map<string, TrafficCounters>()

  clear(): void {
    this.cycles = noCycles()
    this.answers = noSamples()
    this.updateAges = noAges()
    this.refutations.clear()
    this.evidence = new EvidenceLog()
    this.#unanswered = new UnansweredLog()
    this.#traffic.clear()
    this.#piggybacked.clear()
  }

  addCycle(ping: Ping): void {
    this.cycles[ping.answer === undefined ? 'timedOut' : OUTCOMES[ping.answer.by]] += 1
    this.#unanswered.add(ping)
  }

  addDatagram({ from, to, decoded, sizeBytes, seen }: Datagram): void {
    const { messages, applicationMessages = 0, problem } = decoded
    const first = messages[0]?.kind ?? 'other'
    const kind = first === 'update' ? 'gossip' : first
    this.trafficOf(from).sent(kind, sizeBytes)
    if (kind !== 'gossip' && kind !== 'other' && messages.length + applicationMessages > 1)
      getOrInsert(this.#piggybacked, from, () => new TrafficCounters()).sent(kind, sizeBytes)
    if (seen.arrivesNs === null) return
    if (problem === undefined) this.trafficOf(to).received(kind, sizeBytes)
    else this.trafficOf(to).malformed(problem)
  }

  get unanswered(): readonly Ping[] {
    return this.#unanswered.pings
  }

  trafficOf(member: string): TrafficCounters {
    return getOrInsert(this.#traffic, member, () => new TrafficCounters())
  }

  /** What a member has sent, by type. Piggybacked gossip would distort the size of a probe's messages, so those that carry some are a type of their own. */
  sentByContent(member: string): Record<string, { count: number; bytes: number }> {
    const sent: Record<string, { count: number; bytes: number }> = {
      ...this.trafficOf(member).totals().sent,
    }
    const piggybacked = this.#piggybacked.get(member)?.totals().sent ?? {}
    for (const [kind, part] of Object.entries(piggybacked)) {
      const all = sent[kind] ?? part
      sent[kind] = { count: all.count - part.count, bytes: all.bytes - part.bytes }
      sent[`${kind} with gossip`] = part
    }
    return sent
  }

  /** Datagrams that could not be fully read, by reason. */
  get unread(): Record<string, number> {
    const totals = [...this.#traffic.values()].map((traffic) => traffic.totals())
    return totalsByName(totals.flatMap(({ malformed }) => Object.entries(malformed)))
  }
}

function noCycles(): Record<'acked' | 'relayed' | 'byStream' | 'timedOut', number> {
  return { acked: 0, relayed: 0, byStream: 0, timedOut: 0 }
}

export function noAges(): Record<MemberStatus, Samples> {
  return { alive: noSamples(), suspect: noSamples(), dead: noSamples(), left: noSamples() }
}

export function noSamples(): Samples {
  const samples = new Samples()
  samples.coarsen()
  return samples
}
