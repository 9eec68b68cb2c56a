/** Starts the cluster of a run in the world that it is for: processes of this machine, or members that are simulated. */
import type { MemberLine } from '../../agent/contract.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import type { Place } from '../cluster/members/place.ts'
import type { LiveObserver } from '../cluster/packets/live-observer.ts'
import type { ProcessObserver } from '../cluster/processes/launched-process.ts'
import { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import { type Heard, SimulatedCluster } from '../cluster/simulation/agent/simulated-cluster.ts'
import { SimulatorCluster } from '../cluster/simulation/library/simulator-cluster.ts'
import type { MeasuredProcess } from './recording/agent-life.ts'
import type { RunOptions } from './run-options.ts'

/** Hears what members say, whatever they are. */
export type ClusterObserver = Omit<ProcessObserver, 'event' | 'report' | 'ended'> & {
  event(process: MeasuredProcess, event: Parameters<ProcessObserver['event']>[1]): void
  report?(process: MeasuredProcess, line: MemberLine): void
  ended(process: MeasuredProcess): void
}

export type OpenCluster = (observer: ClusterObserver, signal: AbortSignal) => Promise<Cluster>

/** So many reports are enough to watch a run by. */
const REPORTS = 20
const REPORT_INTERVAL_MS_MIN = 5000
const REPORT_INTERVAL_MS_MAX = 15_000
/** A report of more cycles is a burst of work. */
const CYCLES_PER_REPORT_MAX = 15

export function ofProcesses(
  options: RunOptions,
  more: {
    readonly name: string
    readonly place: Place
    readonly keyFile: string | undefined
    readonly packetObserver: LiveObserver | undefined
    readonly environment: Readonly<Record<string, string>>
  },
): OpenCluster {
  const reportMs = reportIntervalMs(options)
  return (observer, signal) =>
    ProcessCluster.start({ ...options, ...more, reportMs, signal }, observer)
}

/** `isPaced`: virtual time is no faster than that of people who watch. */
export function simulated(options: RunOptions, isPaced = false): OpenCluster {
  const { simulator } = options
  return async (observer, signal) => {
    if (simulator !== undefined) {
      return await SimulatorCluster.start({ ...options, simulator, isPaced, signal }, observer)
    }
    const heard: Heard = (process, event) => {
      if (event.event === 'member') observer.report?.(process, event)
      observer.event(process, event)
    }
    return new SimulatedCluster({ ...options, isPaced }, heard)
  }
}

/** Each report wakes an idle agent's telemetry thread; people who watch a short run want it sooner. */
function reportIntervalMs({ warmupMs, durationMs, protocol }: RunOptions): number {
  const rarestMs = Math.min(
    REPORT_INTERVAL_MS_MAX,
    CYCLES_PER_REPORT_MAX * protocol.probeIntervalMs,
  )
  return Math.max(REPORT_INTERVAL_MS_MIN, Math.min(rarestMs, (warmupMs + durationMs) / REPORTS))
}
