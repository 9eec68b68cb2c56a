/** Records what the members sent, and what the virtual network did to carry it. */
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { fellBehind, type NetworkUsage } from '../../network/messages.ts'
import type { Measurement } from '../record/measurement.ts'
import { networkWarnings } from '../record/run-warnings.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

export interface NetworkRecorder extends Recorder {
  /** The traffic of the virtual network during the measurement, and the cost of carrying it. Undefined before `end`. */
  usage(): NetworkUsage | undefined
}

export function timelineRecorder(run: Run, network: NetworkRecorder): Recorder {
  const { timeline } = run.measurement
  timeline.isDetailed = run.plan.scenario.scenario.needs?.includes('timeline') === true
  return {
    begin: ({ cluster }) => timeline.begin(cluster),
    end: () => timeline.end(),
    part() {
      const { traffic, ...rest } = timeline.recorded()
      // Rates from incomplete counts would be too low, and could pass a threshold.
      return { ...rest, ...(traffic && !network.usage()?.uncounted && { traffic }) }
    },
  }
}

export function networkRecorder(run: Run): NetworkRecorder {
  let usage: NetworkUsage | undefined
  return {
    usage: () => usage,
    attach({ network, formation }) {
      run.network = network
      if (formation?.kind !== 'broken') run.dependOn(network?.failed, 'network-lost')
    },
    async end({ network }) {
      usage = await network?.usage().catch(() => undefined)
    },
    part: () => (usage ? { network: networkUse(usage, run.measurement) } : {}),
    findings: () => networkWarnings(usage),
  }
}

/** Time for the harness to read the packets that have waited, before anything asks when a member sent its last. */
const BACKLOG_MS = 50

/**
 * Leaves the packets of a quiet window in the kernel until it ends. Shielded members preempt the observer anyway, and the changes of
 * state that a decoder finds must stay in order with those that the members print.
 */
export function restingObserver(run: Run): Recorder {
  return {
    async begin({ network, packetObserver }) {
      if (run.shield || packetObserver?.hasDecoded || network?.rest === undefined) return
      // The run itself reports a failed network.
      run.restObserver = async () => await network.rest?.().catch(() => {})
      await run.restObserver()
    },
    end({ cluster }) {
      const hasRested = run.restObserver !== undefined
      run.restObserver = undefined
      return hasRested && cluster.wait(BACKLOG_MS, run.stop)
    },
  }
}

function networkUse(usage: NetworkUsage, measurement: Measurement): RunRecord['network'] {
  const { packets, bytes, lost, delayed, overrun, unobserved, cpuS, heldMs } = usage
  const mutations = usage.mutations?.map(({ atMs, ...mutation }) => ({
    ...mutation,
    atS: measurement.secondsAt(1e6 * atMs),
  }))
  const held = heldMs && {
    p50S: heldMs.p50 / 1000,
    p99S: heldMs.p99 / 1000,
    maxS: heldMs.max / 1000,
  }
  return {
    packets,
    bytes,
    lost,
    delayed,
    overrun,
    ...(unobserved > 0 && { unobserved }),
    cpuS,
    held,
    fellBehind: fellBehind(usage),
    ...(mutations && { mutations }),
  }
}
