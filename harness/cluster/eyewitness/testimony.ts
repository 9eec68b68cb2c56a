/**
 * What packets tell and members cannot: how old news is when it arrives, how long members themselves take to answer,
 * and what they send. It grows with their number, and with nothing else but a bounded list.
 */
import { TrafficCounters } from '../../../agent/runtime/traffic-counters.ts'
import { Samples } from '../../../analysis/figures/latency/samples.ts'
import type { FailedCycle } from './unanswered.ts'

const UNANSWERED_MAX = 10_000

export class Testimony {
  /** How many cycles ended how. `byStream`: by a ping through TCP, when datagrams had failed. */
  cycles = noCycles()
  /** The last of those without an answer, and of those whose prober did not read it in time. */
  unanswered: FailedCycle[] = []
  /** How long members took to answer a ping: from when it was there until their ack was sent. */
  answers = noSamples()
  /**
   * How old news was when a member first heard it, counted from when anybody first sent it. Only of members that it
   * knew: with the others come lists, whose contents are not to be seen.
   */
  newsAges = noAges()
  /** How often members had to say that they are alive, by member. */
  readonly refutations = new Map<string, number>()
  /** Datagrams by member. */
  readonly #traffic = new Map<string, TrafficCounters>()

  /** Begins anew. */
  clear(): void {
    this.cycles = noCycles()
    this.unanswered = []
    this.answers = noSamples()
    this.newsAges = noAges()
    this.refutations.clear()
    this.#traffic.clear()
  }

  timedOut(cycle: FailedCycle): void {
    this.cycles.timedOut += 1
    this.keep(cycle)
  }

  keep(cycle: FailedCycle): void {
    if (this.unanswered.length >= UNANSWERED_MAX) this.unanswered.splice(0, UNANSWERED_MAX / 2)
    this.unanswered.push(cycle)
  }

  trafficOf(member: string): TrafficCounters {
    let traffic = this.#traffic.get(member)
    if (traffic === undefined) {
      traffic = new TrafficCounters()
      this.#traffic.set(member, traffic)
    }
    return traffic
  }

  /** Datagrams that could not be read, or not all of them, by reason. */
  get unread(): Record<string, number> {
    const unread: Record<string, number> = {}
    for (const traffic of this.#traffic.values()) {
      for (const [reason, count] of Object.entries(traffic.totals().malformed)) {
        unread[reason] = (unread[reason] ?? 0) + count
      }
    }
    return unread
  }
}

function noCycles() {
  return { acked: 0, relayed: 0, byStream: 0, timedOut: 0, lateAcks: 0 }
}

/** By what the news says of a member. */
export function noAges() {
  return { alive: noSamples(), suspect: noSamples(), dead: noSamples(), left: noSamples() }
}

function noSamples(): Samples {
  const samples = new Samples()
  samples.coarsen()
  return samples
}
