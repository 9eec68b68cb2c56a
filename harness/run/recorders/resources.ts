/** Samples the members' processes: their CPU time, memory, descriptors and threads, and what delayed them. */
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { byResource } from '../../machine/process-sampler.ts'
import { SchedulerSampler } from '../../machine/scheduler-sampler.ts'
import { ThrottleSampler } from '../../machine/throttle-sampler.ts'
import { meanOf } from '../record/agent-records.ts'
import { memoryWarnings } from '../record/run-warnings.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

/** A process that lived for less than this share of the longest life was still filling its caches, so its growth is left out. */
const LIFE_SHARE_MIN = 1 / 3

/** The list of recorders decides in which steps the sampling starts and stops. */
type ResourcesRecorder = Recorder & Readonly<Record<'start' | 'stop', () => Promise<void>>>

/** `waits`: read how long the members waited for a CPU. `intervals`: also read their threads often, to explain slow probes. */
export function resourcesRecorder(
  run: Run,
  reads: Record<'waits' | 'intervals', boolean>,
): ResourcesRecorder {
  const { threads } = run.measurement
  const scheduler = new SchedulerSampler(
    () => run.pids.filter((pid) => !threads.reportsStalls(pid)),
    (pid, interval) => threads.takeInterval(pid, interval),
  )
  const throttle = new ThrottleSampler(
    () => run.pids,
    (pid, throttling) => threads.takeThrottling(pid, throttling),
  )
  let isSampling = false
  return {
    async start() {
      isSampling = run.pids.length > 0
      if (!isSampling) return
      await run.sampler.start()
      if (!reads.waits) return
      run.cpuWaits.start()
      if (!reads.intervals) return
      scheduler.start()
      throttle.start()
    },
    async stop() {
      for (const sampler of [run.cpuWaits, scheduler, throttle]) sampler.stop()
      if (isSampling) await run.sampler.stop()
    },
    part: () => resourcesOf(run),
    findings: () => memoryWarnings(run.measurement.processes, run.sampler),
  }
}

function resourcesOf({ measurement, sampler }: Run): Pick<RunRecord, 'resources'> {
  const usages = measurement.processes.flatMap((process) => sampler.usageOf(process) ?? [])
  const sampled = usages.flatMap((usage) => usage.resources ?? [])
  const longestS = Math.max(...usages.map(({ wallS }) => wallS))
  const longLived = usages
    .filter(({ wallS }) => wallS >= LIFE_SHARE_MIN * longestS)
    .flatMap((usage) => usage.resources ?? [])
  const resources = byResource((name) => {
    const peaks = sampled.flatMap((one) => one[name].max ?? [])
    return {
      max: peaks.length === 0 ? null : Math.max(...peaks),
      growthPerS: meanOf(longLived.flatMap((one) => one[name].growthPerS ?? [])),
    }
  })
  return sampled.length === 0 ? {} : { resources }
}
