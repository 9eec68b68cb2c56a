/** Presents a live capture to the live page. */

import type { LiveCapture } from '../../analysis/explain/captures/live-capture.ts'
import { diagnose } from '../../analysis/explain/diagnose.ts'
import type { ObservationStore } from '../../analysis/explain/observation-store.ts'
import { ProbeSample } from '../../analysis/metrics/latency/probe-sample.ts'
import type { Datagram } from '../../analysis/packets/packet-observer.ts'
import {
  cycleOutcome,
  type Ping,
  UnansweredLog,
  unansweredPing,
} from '../../analysis/packets/ping.ts'
import { type ViewEvent, ViewTracker } from '../../analysis/packets/view-tracker.ts'
import { RecentMap } from '../../analysis/readers/packets/recent-map.ts'
import type { ViewChange } from '../../analysis/records/view-change.ts'
import type { LiveDetails, LiveState } from '../../analysis/run/live/live-state.ts'
import { LIVE_PROBES_MAX, type LiveSource } from '../run/live/spectator.ts'
import type { Watcher } from './watcher.ts'

/** The page shows a matrix of the most recently seen members. */
const DISPLAYED_MEMBERS_MAX = 512
const CHANGES_MAX = 2 ** 16

export class WatchedSource implements LiveSource, Watcher {
  readonly #capture: LiveCapture
  readonly #port: number
  readonly #store: ObservationStore
  readonly #probes = new ProbeSample(LIVE_PROBES_MAX)
  readonly #unanswered = new UnansweredLog()
  readonly #changes: ViewChange[] = []
  readonly #views = new ViewTracker(
    { onChange: (event) => this.#onChange(event) },
    DISPLAYED_MEMBERS_MAX,
  )
  /**
   * Pairs of prober and target. A stable cluster sends no membership updates, so probes are used as evidence instead: a
   * member probes only peers that are in its member list.
   */
  readonly #probedPairs = new RecentMap<string, 'alive'>(CHANGES_MAX)

  constructor(capture: LiveCapture, port: number, store: ObservationStore) {
    this.#store = store
    this.#capture = capture
    this.#port = port
  }

  onDatagram(datagram: Datagram): void {
    this.#views.add(datagram)
  }

  onCycle(ping: Ping): void {
    const { prober: agent, target, transit, answer } = ping
    const sentAtS = transit.sentNs / 1e9
    const answerS = ((answer?.atNs ?? Number.NaN) - transit.sentNs) / 1e9
    this.#probes.append({
      agent,
      target,
      intendedAtS: sentAtS,
      sentAtS,
      answerS,
      outcome: cycleOutcome(ping),
    })
    this.#unanswered.add(ping)
    this.#probedPairs.set(`${agent} ${target}`, 'alive')
  }

  nowS(): number {
    const { fromS } = this.#capture.pipeline
    return fromS === undefined ? 0 : Date.now() / 1000 - fromS
  }

  look(): LiveState {
    const table = this.#probes.build()
    const members = [...this.#capture.members()].slice(-DISPLAYED_MEMBERS_MAX).sort()
    return {
      title: `Port ${this.#port}, from its packets`,
      isPartial: true,
      diagnosis: diagnose(this.#store, [this.#capture.coverage()]),
      durationS: this.nowS(),
      members: members.map(([address, status]) => ({
        address,
        isRunning: status === 'alive' || status === 'suspect',
      })),
      views: members.map(([observer]) =>
        members.map(
          ([peer]) =>
            this.#views.statusOf(observer, peer) ??
            this.#probedPairs.get(`${observer} ${peer}`) ??
            null,
        ),
      ),
      story: { label: '', changes: this.#changes, beganAtS: 0, doubts: [], probes: table },
      sizes: [],
      faults: [],
      detection: [],
      thresholds: [],
      suspicionS: [],
      rttP50S: null,
    }
  }

  details(): LiveDetails {
    const pings = this.#unanswered.pings.map((ping) => unansweredPing(ping, (atNs) => atNs / 1e9))
    return { agent: undefined, unanswered: { pings, seesArrivals: false } }
  }

  #onChange({ observer: agent, update, atNs, reason: why }: ViewEvent): void {
    const { member, status, incarnation, by = null } = update
    this.#changes.push({ atS: atNs / 1e9, agent, member, status, incarnation, why, by })
    if (this.#changes.length > CHANGES_MAX) this.#changes.splice(0, CHANGES_MAX / 2)
  }
}
