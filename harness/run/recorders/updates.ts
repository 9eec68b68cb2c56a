/** Publishes application updates from the warm-up on, and records their delivery. */
import { plural } from '../../../analysis/formatting/format.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import { hasCuts, withCosts } from '../../../analysis/metrics/updates.ts'
import { repairTimeS, type UpdateLoad } from '../../cluster/workload/update-options.ts'
import { updateTracer } from '../../cluster/workload/update-spans.ts'
import { Workload } from '../../cluster/workload/workload.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

export function updatesRecorder(run: Run, load: UpdateLoad): Recorder {
  const { options } = run.plan
  const workload = new Workload(load, options.seed, () => hasCuts(run.faults), repairTimeS(options))
  const part = () => {
    const updates = workload.result()
    return { ...(updates && { updates }) }
  }
  return {
    take: (event) => workload.take(event),
    warmUp({ cluster }) {
      const exporter = run.captures?.exporter
      run.resources.use(workload).start(cluster, exporter && updateTracer(exporter))
    },
    begin: () => workload.begin(),
    end: () => workload.end(),
    drain: () => workload.drain(run.stop, run.note),
    soFar: part,
    part,
    revise(record) {
      const usages = run.measurement.processes.map((process) => run.sampler.usageOf(process))
      const cpuS = usages.reduce((sum, usage) => sum + (usage?.cpuS ?? 0), 0)
      return {
        ...record,
        ...(record.updates && { updates: withCosts(record.updates, record, cpuS) }),
      }
    },
    findings: () =>
      when(
        workload.membersWithOtherClock.length > 0,
        'updates-retimed',
        `the timestamps of ${plural(workload.membersWithOtherClock.length, 'member')} were not from the monotonic clock, so their deliveries were timed when swimbench read them`,
        'Take timeNs from CLOCK_MONOTONIC, or leave it out.',
      ),
  }
}
