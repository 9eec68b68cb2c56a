/** Lends a run's members to its observer, which ends the window, and may attach tools to them. */
import { sum } from 'simple-statistics'
import { TOO_FEW_MESSAGES } from '../../../analysis/metrics/inference/cycles-by-time.ts'
import { REPORT_MS_MAX } from '../../cluster/processes/process-cluster.ts'
import type { StartedCluster } from '../../cluster/start-cluster.ts'
import type { Glimpse, OpenWindow } from '../run-options.ts'
import type { Run } from '../run-state.ts'
import type { Members, Recorder } from './recorder.ts'

export function lendingRecorder(run: Run): Recorder {
  const { observer } = run.plan
  return {
    async extend(members, signal) {
      await observer?.timing?.(windowOf(run, members, signal))
    },
  }
}

function windowOf(run: Run, members: Members, signal: AbortSignal): OpenWindow {
  return {
    members: members as StartedCluster,
    async catchUp() {
      if (run.restObserver) await members.network?.contacts().catch(() => {})
      await members.cluster.report(REPORT_MS_MAX, signal)
      await run.restObserver?.()
    },
    glimpse: () => glimpseOf(run),
    signal,
  }
}

function glimpseOf({ measurement, sampler, packetObserver, nowMs }: Run): Glimpse {
  const { cycles, processes, beganAtNs = 0, durationS } = measurement
  const levels = processes.flatMap((process) => sampler.usageOf(process)?.resources ?? [])
  const medianMs = cycles.liveRttMs(50)
  return {
    samples: cycles.rtts.totalCount,
    samplesPerS: cycles.rtts.totalCount / (durationS || (nowMs - beganAtNs / 1e6) / 1000),
    medianS: medianMs && medianMs / 1000,
    handles: sum(levels.map((one) => (one.descriptors.max ?? 0) + (one.threads.max ?? 0))),
    awaitsMessages: packetObserver?.withheld === TOO_FEW_MESSAGES,
  }
}
