/** Computes the state of a running cluster for the live page. None of it enters the record. */

import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { ProbeSample } from '../../../analysis/metrics/latency/probe-sample.ts'
import { checkThresholds } from '../../../analysis/metrics/thresholds.ts'
import { clusterSizesOf } from '../../../analysis/metrics/views/cluster-sizes.ts'
import { unansweredPing } from '../../../analysis/packets/ping.ts'
import type { LiveState } from '../../../analysis/run/live/live-state.ts'
import { evidenceRows } from '../../cluster/packets/evidence-log.ts'
import { agentRecords, sumsOf } from '../record/agent-records.ts'
import { settingsInForce } from '../record/build-record.ts'
import type { ViewLog } from '../record/view-log.ts'
import { witnessedBy } from '../record/witnessed.ts'
import type { Members } from '../recorders/recorder.ts'
import type { Run } from '../run-state.ts'
import { LIVE_PROBES_MAX, type LiveSource } from './spectator.ts'

/** Further confirmations do not shorten a suspicion under any preset. */
const CONFIRMATIONS_MAX = 3

/** Call it when the measurement has begun. */
export function liveSource(run: Run, members: Members, plannedMs?: number): LiveSource {
  const { measurement, sampler, liveViews: log } = run
  const { options } = run.plan
  const { name: label = '', nodes, scenario, protocol, thresholds = [] } = options
  const { cluster } = members
  const packets = members.packetObserver?.statistics
  log.begin(measurement.beganAtNs ?? 0)
  if (run.hasExactViews) log.table.begin(cluster.addresses, -options.warmupMs / 1000)
  const probes = new ProbeSample(LIVE_PROBES_MAX)
  measurement.cycles.watcher = (cycle) => probes.append(cycle)
  const settings = settingsInForce(options, measurement.lives[0]?.ready?.settings)
  const implementation = { name: options.program.name, version: null, transport: null, ...settings }
  const suspicionS = Array.from(
    { length: implementation.suspicion ? CONFIRMATIONS_MAX + 1 : 0 },
    (_, confirmations) => suspicionTimeoutMs(protocol, nodes, confirmations) / 1000,
  )
  const nowS = (): number => measurement.secondsAt(cluster.nowNs())

  function look(): LiveState {
    const { addresses, views } = cluster
    const running = new Set(cluster.running)
    const [durationS, faults] = [nowS(), run.faults]
    const detected = log.conclude(cluster.nowNs())
    const { updates } = run.soFar()
    const p50Ms = measurement.cycles.liveRttMs(50)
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
        changes: log.table.rows,
        beganAtS: 0,
        doubts: [],
        unanswered: unansweredPings(),
        evidence: evidenceRows(packets?.evidence.entries ?? [], measurement),
        probes: probes.build(),
      },
      sizes: clusterSizesOf(log.table.rows, addresses, { durationS, faults }),
      faults,
      detection: detected.detection,
      thresholds:
        thresholds.length === 0 ? [] : checked({ ...detected, ...(updates && { updates }) }),
      suspicionS,
      rttP50S: p50Ms === undefined ? null : p50Ms / 1000,
      rttAssumptions: members.packetObserver?.assumptions,
      updates,
    }
  }

  function checked(known: ReturnType<ViewLog['conclude']>): LiveState['thresholds'] {
    const { witnessed, perAgent } = memberMetrics()
    const { rtt, lag } = measurement.cycles.figures
    const metrics = {
      ...known,
      implementation,
      convergenceS: null,
      bareRtt: null,
      rtt: { ...rtt, segments: null },
      lag,
      witnessed: witnessed?.figures ?? null,
      ...sumsOf(perAgent, measurement, sampler, nowS()),
    }
    return checkThresholds(metrics, thresholds)
  }

  function memberMetrics() {
    const witnessed = packets && witnessedBy(packets, cluster.addresses)
    return { witnessed, perAgent: agentRecords(measurement, cluster.addresses, sampler, witnessed) }
  }

  function unansweredPings() {
    const secondsAt = (atNs: number): number => measurement.secondsAt(atNs)
    const pings = packets?.unanswered.map((ping) => unansweredPing(ping, secondsAt))
    return pings && { pings, seesArrivals: true }
  }

  return {
    nowS,
    remainingS: () =>
      plannedMs === undefined ? undefined : Math.max(0, plannedMs / 1000 - nowS()),
    look,
    details: (member) => ({
      agent: memberMetrics().perAgent.find(({ agent }) => agent === member),
      unanswered: unansweredPings(),
    }),
  }
}
