/** How things are in a cluster that is measured, for whoever watches it. Nothing that it works out is part of the record. */

import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { unansweredPing } from '../../../analysis/diagnosis/packets/ping.ts'
import { ProbeSample } from '../../../analysis/metrics/latency/probe-sample.ts'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import { clusterSizesOf } from '../../../analysis/metrics/views/cluster-sizes.ts'
import type { Fault } from '../../../analysis/records/fault.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import { evidenceRows } from '../../cluster/packets/evidence-log.ts'
import type { PacketStatistics } from '../../cluster/packets/packet-statistics.ts'
import type { CostSampler } from '../../machine/process-sampler.ts'
import { agentRecords } from '../recording/agent-records.ts'
import { settingsInForce, sumsOf } from '../recording/build-record.ts'
import type { Measurement } from '../recording/measurement.ts'
import { type Truth, ViewLog } from '../recording/view-log.ts'
import { witnessedBy } from '../recording/witnessed.ts'
import type { RunOptions } from '../run-options.ts'
import { LIVE_PROBES_MAX, type LiveSource } from './spectator.ts'

/** Of a suspicion; more make no difference under any preset. */
const CONFIRMATIONS_MAX = 3

export type LiveParts = {
  readonly cluster: Cluster
  readonly measurement: Measurement
  readonly sampler: CostSampler
  readonly packetStatistics: PacketStatistics | undefined
  readonly faults: () => readonly Fault[]
}

export class LiveView {
  readonly #options: RunOptions
  /** One of its own, which may judge too soon. */
  readonly #log: ViewLog
  readonly hear: ViewLog['take']

  constructor(options: RunOptions, truth: Truth) {
    this.#options = options
    this.#log = new ViewLog(truth)
    this.hear = (event) => this.#log.take(event)
  }

  /** The measured part has begun. */
  source(parts: LiveParts, plannedMs: number | undefined): LiveSource {
    const { cluster, measurement, sampler, packetStatistics, faults } = parts
    const { name: run, nodes, scenario, program, protocol, thresholds = [] } = this.#options
    const { beganAtNs = 0, cycles } = measurement
    this.#log.begin(beganAtNs)
    // Simulated members know each other from the start without reporting it.
    if (this.#options.isSimulated) {
      this.#log.table.begin(cluster.addresses, -this.#options.warmupMs / 1000)
    }
    const name = program?.name ?? 'swimbench'
    const settings = settingsInForce(this.#options, measurement.lives[0]?.ready?.settings)
    const implementation = { name, version: null, transport: null, ...settings }
    const suspicionS = settings.suspicion
      ? Array.from({ length: CONFIRMATIONS_MAX + 1 }, (_, confirmations) => {
          return suspicionTimeoutMs(protocol, nodes, confirmations) / 1000
        })
      : []
    const probes = new ProbeSample(LIVE_PROBES_MAX)
    cycles.watcher = (cycle) => probes.append(cycle)
    const nowS = () => measurement.secondsAt(cluster.nowNs())
    const agents = () => {
      const { addresses } = cluster
      const witnessed = packetStatistics && witnessedBy(packetStatistics, addresses)
      return { witnessed, perAgent: agentRecords(measurement, addresses, sampler, witnessed) }
    }
    const standing = (judged: ReturnType<ViewLog['conclude']>) => {
      if (thresholds.length === 0) return []
      const { witnessed, perAgent } = agents()
      const { rtt, lag } = cycles.figures
      const figures = {
        ...judged,
        implementation,
        convergenceS: null,
        bareRtt: null,
        rtt: { ...rtt, segments: null },
        lag,
        witnessed: witnessed?.figures ?? null,
        ...sumsOf(perAgent, measurement, sampler, nowS()),
      }
      return checkThresholds(figures, thresholds)
    }
    const unanswered = () =>
      packetStatistics && {
        pings: packetStatistics.unanswered.map((one) =>
          unansweredPing(one, (atNs) => measurement.secondsAt(atNs)),
        ),
        seesArrivals: true,
      }
    return {
      nowS,
      remainingS: () =>
        plannedMs === undefined ? undefined : Math.max(0, plannedMs / 1000 - nowS()),
      look: () => {
        const { addresses, running, views } = cluster
        const isRunning = new Set(running)
        const judged = this.#log.conclude(cluster.nowNs())
        const p50Ms = cycles.liveRttMs(50)
        return {
          title: `${nodes} members of ${name}, ${scenario}`,
          isPartial: false,
          durationS: nowS(),
          members: addresses.map((address) => ({ address, isRunning: isRunning.has(address) })),
          views: addresses.map((by) => addresses.map((of) => views.of(by, of)?.state ?? null)),
          story: {
            label: run ?? '',
            changes: this.#log.table.rows,
            beganAtS: 0,
            doubts: [],
            unanswered: unanswered(),
            evidence: evidenceRows(packetStatistics?.evidence.entries ?? [], measurement),
            probes: { table: probes.build(), intervalS: protocol.probeIntervalMs / 1000 },
          },
          sizes: clusterSizesOf(this.#log.table.rows, addresses, {
            durationS: nowS(),
            faults: [...faults()],
          }),
          faults: [...faults()],
          detection: judged.detection,
          thresholds: standing(judged),
          suspicionS,
          rttP50S: p50Ms === undefined ? null : p50Ms / 1000,
        }
      },
      details: (member) => ({
        agent: agents().perAgent.find(({ agent }) => agent === member),
        unanswered: unanswered(),
      }),
    }
  }
}
