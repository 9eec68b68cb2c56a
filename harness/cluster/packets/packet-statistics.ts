/** Statistics from a run's packets that members cannot report themselves: dissemination times, ack times and traffic. */

import { TrafficCounters } from '../../../agent/runtime/traffic-counters.ts'
import type { Datagram } from '../../../analysis/diagnosis/packets/packet-observer.ts'
import { type Ping, UnansweredLog } from '../../../analysis/diagnosis/packets/ping.ts'
import { Samples } from '../../../analysis/metrics/latency/samples.ts'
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

  clear(): void {
    this.cycles = noCycles()
    this.answers = noSamples()
    this.updateAges = noAges()
    this.refutations.clear()
    this.evidence = new EvidenceLog()
    this.#unanswered = new UnansweredLog()
    this.#traffic.clear()
  }

  addCycle(ping: Ping): void {
    this.cycles[ping.answer === undefined ? 'timedOut' : OUTCOMES[ping.answer.by]] += 1
    this.#unanswered.add(ping)
  }

  addDatagram({ from, to, decoded: { messages, problem }, sizeBytes, seen }: Datagram): void {
    const first = messages[0]?.kind ?? 'other'
    const kind = first === 'update' ? 'gossip' : first
    this.trafficOf(from).sent(kind, sizeBytes)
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
