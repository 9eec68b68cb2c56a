/** Computes the state of a running cluster for the live page. None of it enters the record. */

import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { unansweredPing } from '../../../analysis/diagnosis/packets/ping.ts'
import { ProbeSample } from '../../../analysis/metrics/latency/probe-sample.ts'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import { clusterSizesOf } from '../../../analysis/metrics/views/cluster-sizes.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { LiveState } from '../../../analysis/reports/live/live-state.ts'
import { evidenceRows } from '../../cluster/packets/evidence-log.ts'
import type { PacketStatistics } from '../../cluster/packets/packet-statistics.ts'
import type { Members } from '../recorders/recorder.ts'
import { agentRecords, sumsOf } from '../recording/agent-records.ts'
import { settingsInForce } from '../recording/build-record.ts'
import { ViewLog } from '../recording/view-log.ts'
import { witnessedBy } from '../recording/witnessed.ts'
import type { RunOptions } from '../run-options.ts'
import type { Run } from '../run-state.ts'
import { LIVE_PROBES_MAX, type LiveSource } from './spectator.ts'

/** Further confirmations do not shorten a suspicion under any preset. */
const CONFIRMATIONS_MAX = 3

type LiveParts = Pick<Run, 'measurement' | 'sampler'> & {
  readonly cluster: Members['cluster']
  readonly packetStatistics: PacketStatistics | undefined
}

export class LiveView {
  readonly #run: Run
  readonly #options: RunOptions
  /** Separate from the record's view log, because the live page evaluates it before late events have arrived. */
  readonly log: ViewLog

  constructor(run: Run) {
    this.#run = run
    this.#options = run.plan.options
    this.log = new ViewLog(run.truth)
  }

  /** Call it when the measurement has begun. */
  source({ cluster, packetObserver }: Members, plannedMs: number | undefined): LiveSource {
    const { measurement, sampler, hasExactViews } = this.#run
    const parts = { cluster, measurement, sampler, packetStatistics: packetObserver?.statistics }
    this.log.begin(measurement.beganAtNs ?? 0)
    if (hasExactViews) this.log.table.begin(cluster.addresses, -this.#options.warmupMs / 1000)
    const probes = new ProbeSample(LIVE_PROBES_MAX)
    measurement.cycles.watcher = (cycle) => probes.append(cycle)
    const settings = settingsInForce(this.#options, measurement.lives[0]?.ready?.settings)
    const { name } = this.#options.program
    const implementation = { name, version: null, transport: null, ...settings }
    return {
      nowS: () => elapsedS(parts),
      remainingS: () =>
        plannedMs === undefined ? undefined : Math.max(0, plannedMs / 1000 - elapsedS(parts)),
      look: () => this.#state(parts, implementation, probes),
      details: (member) => ({
        agent: memberMetrics(parts).perAgent.find(({ agent }) => agent === member),
        unanswered: unansweredPings(parts),
      }),
    }
  }

  #state(
    parts: LiveParts,
    implementation: RunRecord['implementation'],
    probes: ProbeSample,
  ): LiveState {
    const { cluster, measurement, packetStatistics } = parts
    const { name: label = '', nodes, scenario, protocol } = this.#options
    const { addresses, views } = cluster
    const running = new Set(cluster.running)
    const [durationS, faults] = [elapsedS(parts), this.#run.faults]
    const detected = this.log.conclude(cluster.nowNs())
    const { updates } = this.#run.soFar()
    const p50Ms = measurement.cycles.liveRttMs(50)
    const suspicionS = Array.from(
      { length: implementation.suspicion ? CONFIRMATIONS_MAX + 1 : 0 },
      (_, confirmations) => suspicionTimeoutMs(protocol, nodes, confirmations) / 1000,
    )
    return {
      title: `${nodes} members of ${implementation.name}, ${scenario}`,
      isPartial: false,
      durationS,
      members: addresses.map((address) => ({ address, isRunning: running.has(address) })),
      views: addresses.map((observer) =>
        addresses.map((peer) => views.of(observer, peer)?.state ?? null),
      ),
      story: {
        label,
        changes: this.log.table.rows,
        beganAtS: 0,
        doubts: [],
        unanswered: unansweredPings(parts),
        evidence: evidenceRows(packetStatistics?.evidence.entries ?? [], measurement),
        probes: { table: probes.build(), intervalS: protocol.probeIntervalMs / 1000 },
      },
      sizes: clusterSizesOf(this.log.table.rows, addresses, { durationS, faults }),
      faults,
      detection: detected.detection,
      thresholds: this.#checkThresholds(parts, {
        ...detected,
        implementation,
        ...(updates && { updates }),
      }),
      suspicionS,
      rttP50S: p50Ms === undefined ? null : p50Ms / 1000,
      updates,
    }
  }

  #checkThresholds(
    parts: LiveParts,
    detectionMetrics: ReturnType<ViewLog['conclude']> &
      Pick<RunRecord, 'implementation' | 'updates'>,
  ): LiveState['thresholds'] {
    const { thresholds = [] } = this.#options
    if (thresholds.length === 0) return []
    const { measurement, sampler } = parts
    const { witnessed, perAgent } = memberMetrics(parts)
    const { rtt, lag } = measurement.cycles.figures
    const metrics = {
      ...detectionMetrics,
      convergenceS: null,
      bareRtt: null,
      rtt: { ...rtt, segments: null },
      lag,
      witnessed: witnessed?.figures ?? null,
      ...sumsOf(perAgent, measurement, sampler, elapsedS(parts)),
    }
    return checkThresholds(metrics, thresholds)
  }
}

function elapsedS({ cluster, measurement }: LiveParts): number {
  return measurement.secondsAt(cluster.nowNs())
}

function memberMetrics({
  cluster: { addresses },
  measurement,
  sampler,
  packetStatistics,
}: LiveParts) {
  const witnessed = packetStatistics && witnessedBy(packetStatistics, addresses)
  return { witnessed, perAgent: agentRecords(measurement, addresses, sampler, witnessed) }
}

function unansweredPings({ measurement, packetStatistics }: LiveParts) {
  if (packetStatistics === undefined) return undefined
  const secondsAt = (atNs: number): number => measurement.secondsAt(atNs)
  const pings = packetStatistics.unanswered.map((ping) => unansweredPing(ping, secondsAt))
  return { pings, seesArrivals: true }
}
