/** Computes the state of a running cluster for the live page. None of it enters the record. */

import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { unansweredPing } from '../../../analysis/diagnosis/packets/ping.ts'
import { ProbeSample } from '../../../analysis/metrics/latency/probe-sample.ts'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import { clusterSizesOf } from '../../../analysis/metrics/views/cluster-sizes.ts'
import type { Fault } from '../../../analysis/records/fault.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { LiveState } from '../../../analysis/reports/live/live-state.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import { evidenceRows } from '../../cluster/packets/evidence-log.ts'
import type { PacketStatistics } from '../../cluster/packets/packet-statistics.ts'
import type { Workload } from '../../cluster/workload/workload.ts'
import type { CostSampler } from '../../machine/process-sampler.ts'
import { agentRecords } from '../recording/agent-records.ts'
import { settingsInForce, sumsOf } from '../recording/build-record.ts'
import type { Measurement } from '../recording/measurement.ts'
import { type Truth, ViewLog } from '../recording/view-log.ts'
import { witnessedBy } from '../recording/witnessed.ts'
import type { RunOptions } from '../run-options.ts'
import { LIVE_PROBES_MAX, type LiveSource } from './spectator.ts'

/** Further confirmations do not shorten a suspicion under any preset. */
const CONFIRMATIONS_MAX = 3

export type LiveParts = {
  readonly cluster: Cluster
  readonly measurement: Measurement
  readonly sampler: CostSampler
  readonly packetStatistics: PacketStatistics | undefined
  readonly faults: () => readonly Fault[]
  readonly workload?: Workload | undefined
}

export class LiveView {
  readonly #options: RunOptions
  /** Separate from the record's view log, because the live page evaluates it before late events have arrived. */
  readonly log: ViewLog

  constructor(options: RunOptions, groundTruth: Truth) {
    this.#options = options
    this.log = new ViewLog(groundTruth)
  }

  /** Call it when the measurement has begun. */
  source(parts: LiveParts, plannedMs: number | undefined): LiveSource {
    const { cluster, measurement } = parts
    this.log.begin(measurement.beganAtNs ?? 0)
    // Simulated members know each other from the start without reporting it.
    if (this.#options.isSimulated) {
      this.log.table.begin(cluster.addresses, -this.#options.warmupMs / 1000)
    }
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
    const [durationS, faults] = [elapsedS(parts), [...parts.faults()]]
    const detected = this.log.conclude(cluster.nowNs())
    const updates = parts.workload?.result()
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
