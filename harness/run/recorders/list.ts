/**
 * Chooses a run's recorders. Every step calls them in the order of this list, which matters for timing: slow work comes
 * before the window opens, in `begin`, and after it has closed, in `collect`.
 */

import { withoutDistortedMetrics } from '../../../analysis/run/parallel-run.ts'
import { deprioritizeBystanders } from '../../machine/bystanders.ts'
import { Journal } from '../journal/journal.ts'
import type { Run } from '../run-state.ts'
import { backgroundTrafficRecorder } from './background-traffic.ts'
import { baselineRecorder } from './baseline.ts'
import { capturesRecorder } from './captures.ts'
import { cyclesRecorder } from './cycles.ts'
import { earlyDeathsRecorder } from './early-deaths.ts'
import { hostsRecorder } from './hosts.ts'
import { lendingRecorder } from './lent-members.ts'
import { membersRecorder } from './members.ts'
import { networkRecorder, restingObserver, timelineRecorder } from './network.ts'
import { nextComparisonRecorder } from './next-comparison.ts'
import { packetsRecorder } from './packets.ts'
import { peersRecorder } from './peers.ts'
import type { Recorder } from './recorder.ts'
import { resourcesRecorder } from './resources.ts'
import { dividesRoundTrips, roundTripsRecorder } from './round-trips.ts'
import { needsShield, shieldRecorder } from './shield.ts'
import { simulationRecorder } from './simulation.ts'
import { tracerRecorder } from './tracer.ts'
import { updatesRecorder } from './updates.ts'
import { viewsRecorder } from './views.ts'

export function recordersFor(run: Run): Recorder[] {
  const { measurement, hosts } = run
  const { options, scenario, monitor } = run.plan
  const { tool, updates, partner } = options
  const isReal = scenario.world !== 'simulated'
  const hasPeers = options.peers !== undefined
  const isParallel = monitor?.isParallel === true
  // At a low priority the harness does not delay the members. Parallel runs need prompt timestamps instead, and runs
  // with updates must publish on time.
  const standsBack = isReal && !isParallel && updates === undefined
  // Other recorders read what these three have observed.
  const traffic = networkRecorder(run)
  const packets = isReal ? packetsRecorder(run) : undefined
  const roundTrips = dividesRoundTrips(run) ? roundTripsRecorder(run, packets) : undefined
  // Idle clusters that measure together share a quiet window: none of them does its slow work while another is timed.
  const quietPartner = hasPeers || updates ? undefined : partner
  // Members on other hosts are not in this machine's process table, and a run among peers has no RTT to explain.
  const resources = resourcesRecorder(run, {
    waits: !hosts && !isParallel,
    intervals: !hasPeers && !quietPartner,
  })
  const list: (Recorder | false | undefined)[] = [
    options.backgroundTraffic && backgroundTrafficRecorder(run),
    isReal && needsShield(options) && shieldRecorder(run),
    standsBack && priorityRecorder(run),
    // An experiment repeats a trial that was cut short, so only single runs need a journal.
    isReal && !monitor && new Journal(run),
    isReal && options.bareRtt && baselineRecorder(run),
    isReal && capturesRecorder(run, { hasReceipts: updates !== undefined && !hasPeers }),
    !isReal && simulationRecorder(run),
    tool && tracerRecorder(run, tool),
    monitor && { begin: ({ formation }) => formation && !formation.problem && monitor.reset() },
    { collect: () => run.faultLog.countPackets() },
    roundTrips && { begin: roundTrips.start },
    membersRecorder(run, packets),
    updates && !hasPeers && updatesRecorder(run, updates),
    quietPartner && { begin: resources.start },
    quietPartner && { begin: () => quietPartner.meet('ready') },
    // The window.
    {
      begin: ({ cluster }) => measurement.begin(cluster.nowNs()),
      end: ({ cluster }) => measurement.end(cluster.nowNs()),
    },
    quietPartner && { end: () => quietPartner.meet('measured') },
    // Reading the network's usage resets it. The usage says whether the counts that the next two read are complete.
    { begin: ({ network }) => network?.usage() },
    timelineRecorder(run, traffic),
    hasPeers && peersRecorder(run, traffic),
    traffic,
    monitor && {
      end: () => monitor.finish(traffic.usage(), measurement.beganAtNs),
      revise: (record) => withoutDistortedMetrics({ ...record, ...monitor.finish() }),
    },
    quietPartner && restingObserver(run),
    packets,
    hosts && hostsRecorder(run, hosts),
    !quietPartner && { begin: resources.start },
    // After the members' last report, their CPU time includes the work that they have put off.
    options.defersTelemetry ? { collect: resources.stop } : { end: resources.stop },
    resources,
    partner && { end: () => partner.meet('measured') },
    cyclesRecorder(run, roundTrips?.log),
    roundTrips,
    nextComparisonRecorder(run),
    viewsRecorder(run, packets),
    lendingRecorder(run),
    { drain: async () => await options.program.confirmFiles?.() },
    // Network conditions also apply during the warm-up, where they explain deaths.
    isReal && options.weather === undefined && earlyDeathsRecorder(run),
  ]
  return list.filter((recorder) => !!recorder)
}

/**
 * Lowers the harness's priority. Beside other busy processes it then waits long after every wake-up, and starting a cluster
 * takes it minutes. So a trial of an experiment lowers it only while it measures, unless a baseline RTT comes first.
 */
function priorityRecorder(run: Run): Recorder {
  let lowered: Disposable | undefined
  const lower = (): void => {
    // Shielded members preempt the harness anyway.
    if (run.shield === undefined && !run.plan.options.isUntimed)
      lowered = run.resources.use(deprioritizeBystanders())
  }
  run.comeForward = () => {
    lowered?.[Symbol.dispose]()
    return { [Symbol.dispose]: lower }
  }
  if (run.plan.monitor === undefined || run.plan.options.bareRtt) return { open: lower }
  return { warmUp: lower, collect: () => lowered?.[Symbol.dispose]() }
}
