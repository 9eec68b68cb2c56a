/** Members that are watched by their packets, as a cluster that can be looked at. */

import { ProbeSample } from '../../../analysis/figures/latency/probe-sample.ts'
import type { MemberStatus } from '../../../analysis/records/run-record.ts'
import type { LiveState } from '../../../analysis/reports/live/live-state.ts'
import { LIVE_PROBES_MAX, type LiveSource } from '../../run/live/spectator.ts'
import type { PacketListener, PacketStoryTeller } from './packet-story.ts'
import { intervalOf } from './read-packets.ts'

/** Whoever is gone says nothing any more. */
const GONE: ReadonlySet<MemberStatus | undefined> = new Set(['dead', 'left', 'reaped'])

/** It has to be told what `teller` tells. */
export class WatchedSource implements LiveSource, PacketListener {
  readonly #teller: PacketStoryTeller
  readonly #port: number
  readonly #probes = new ProbeSample(LIVE_PROBES_MAX)
  /** By who thinks it, of whom. Whom a member probes it takes to be there. */
  readonly #views = new Map<string, Map<string, MemberStatus>>()
  /** Whatever anybody said of them last. */
  readonly #newest = new Map<string, MemberStatus>()

  constructor(teller: PacketStoryTeller, port: number) {
    this.#teller = teller
    this.#port = port
  }

  onChange({ agent, member, status }: Parameters<PacketListener['onChange']>[0]): void {
    this.#viewsOf(agent).set(member, status)
    this.#newest.set(member, status)
  }

  onCycle(cycle: Parameters<PacketListener['onCycle']>[0]): void {
    this.#probes.append(cycle)
    const views = this.#viewsOf(cycle.agent)
    if (!views.has(cycle.target)) views.set(cycle.target, 'alive')
  }

  #viewsOf(agent: string): Map<string, MemberStatus> {
    const views = this.#views.get(agent) ?? new Map<string, MemberStatus>()
    this.#views.set(agent, views)
    return views
  }

  nowS(): number {
    const { beganS } = this.#teller
    return beganS === undefined ? 0 : Date.now() / 1000 - beganS
  }

  remember(): void {}

  look(): LiveState {
    const table = this.#probes.build()
    const seen = [...this.#views].flatMap(([agent, views]) => [agent, ...views.keys()])
    const members = [...new Set(seen)].sort()
    return {
      title: `Port ${this.#port}, from its packets`,
      isPartial: true,
      durationS: this.nowS(),
      members: members.map((address) => {
        return { address, isRunning: !GONE.has(this.#newest.get(address)) }
      }),
      views: members.map((by) => {
        const views = this.#views.get(by)
        return members.map((of) => views?.get(of) ?? null)
      }),
      story: {
        ...{ label: '', changes: this.#teller.soFar.changes, beganAtS: 0, doubts: [] },
        probes: { table, intervalS: intervalOf(table) },
      },
      sizes: [],
      ...{ faults: [], detection: [], thresholds: [], suspicionS: [] },
      rttP50S: null,
    }
  }

  details() {
    return {
      agent: undefined,
      unanswered: { pings: this.#teller.soFar.unanswered, seesArrivals: false },
    }
  }
}
