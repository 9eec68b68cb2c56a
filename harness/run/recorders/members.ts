/** Takes the members' events, reads their counters at both ends of the measurement, and records their conduct. */

import { crashSignature } from '../../../analysis/judgement/signatures/signature.ts'
import { AGENTS_MAX } from '../../../analysis/metrics/latency/cycle-figures.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { REPORT_MS_MAX } from '../../cluster/processes/process-cluster.ts'
import { isOwnSeed } from '../../cluster/recipe/table.ts'
import { NEVER } from '../../machine/wait.ts'
import type { Totals } from '../record/agent-life.ts'
import { agentRecords, sumsOf } from '../record/agent-records.ts'
import type { Measurement } from '../record/measurement.ts'
import { runWarnings, silentAgents } from '../record/run-warnings.ts'
import { runtimeUseOf } from '../record/runtime-use.ts'
import { stallWarnings } from '../record/stalls.ts'
import type { Run } from '../run-state.ts'
import type { PacketsRecorder } from './packets.ts'
import type { Members, Recorder } from './recorder.ts'

export function membersRecorder(run: Run, packets?: PacketsRecorder): Recorder {
  const { measurement } = run
  /** Asks even after an interruption, unless the run is untimed: reading its packets would only delay the end. */
  const readCounters = async ({ cluster }: Members, edge: 'began' | 'ended'): Promise<void> => {
    if (run.plan.options.isUntimed && run.stop.aborted) return
    run.warnings.push(...silentAgents(await cluster.report(REPORT_MS_MAX, NEVER), edge))
  }
  return {
    take: (event, process) => measurement.take(process, event),
    // What has accumulated while the other clusters formed is then dealt with before the window.
    warmUp: ({ cluster }) => run.plan.options.defersTelemetry && cluster.report(0, NEVER),
    begin: (members) => readCounters(members, 'began'),
    collect: (members) => readCounters(members, 'ended'),
    part() {
      const perAgent = run.parts.compute('per-agent metrics', [], () =>
        agentRecords(measurement, run.addresses, run.sampler, packets?.witnessed()),
      )
      return {
        runtime: runtimeUseOf(measurement.lives),
        ...measurement.loggedErrors(),
        ...measurement.conduct.recorded((atNs) => measurement.secondsAt(atNs)),
        ...expectedCrashesOf(measurement),
        ...sumsOf(perAgent, measurement, run.sampler, measurement.durationS),
        telemetry: telemetryOf(measurement, run.captures?.receiver?.spansReceived ?? 0),
        perAgent: perAgent.slice(0, AGENTS_MAX),
      }
    },
    revise(record) {
      const { probes, updates } = record
      const counters = measurement.counters.recorded(
        probes.sent ?? probes.acked,
        updates?.published,
      )
      return { ...record, ...(counters && { counters }) }
    },
    findings: async (record) => [
      ...measurement.counters.warnings(),
      ...measurement.conduct.findings(),
      ...stallWarnings(record, measurement),
      ...(await runWarnings(
        record,
        measurement,
        run.unaccounted,
        isOwnSeed(run.plan.options.program, run.plan.trial?.recipe),
      )),
    ],
  }
}

function expectedCrashesOf({ processes }: Measurement): Pick<RunRecord, 'expectedCrashes'> {
  const all = processes.flatMap(({ crashes }) => crashes?.expected ?? [])
  const expectedCrashes = [...Map.groupBy(all, ({ report }) => crashSignature(report))].map(
    ([signature, group]) => ({ signature, count: group.reduce((sum, one) => sum + one.count, 0) }),
  )
  return all.length === 0 ? {} : { expectedCrashes }
}

/** Agents in one process share these counters, so each process counts once, with its latest values. */
function telemetryOf(measurement: Measurement, received: number): RunRecord['telemetry'] {
  if (!measurement.reportedData.totals) return null
  const newest = new Map<unknown, Totals>()
  for (const { process, newest: totals } of measurement.lives) {
    if (totals === undefined) continue
    const previous = newest.get(process)
    if (previous === undefined || previous.timeNs <= totals.timeNs) newest.set(process, totals)
  }
  const sum = { spans: 0, exported: 0, dropped: 0, eventsDropped: 0, received }
  for (const { telemetry } of newest.values()) {
    sum.spans += telemetry.spansStarted
    sum.exported += telemetry.spansExported
    sum.dropped += telemetry.spansDropped
    sum.eventsDropped += telemetry.eventsDropped
  }
  return sum
}
