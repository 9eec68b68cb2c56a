/** Records what the members' views of each other show: detections, false positives and the cluster's size. */

import { isInjected } from '../../../analysis/judgement/failures/member-exits.ts'
import { clusterSizesOf } from '../../../analysis/metrics/views/cluster-sizes.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { howToReport, unreportedBy } from '../../subjects/membership-reports.ts'
import { membersOf, USUAL_MEMBERS } from '../../subjects/typed-commands.ts'
import { relapseWarnings, unknownMemberWarnings } from '../record/run-warnings.ts'
import type { Run } from '../run-state.ts'
import type { PacketsRecorder } from './packets.ts'
import type { Recorder } from './recorder.ts'

const UNKNOWN_ACCUSATIONS = { suspicions: null, deaths: null }

export function viewsRecorder(run: Run, packets?: PacketsRecorder): Recorder {
  return {
    part: () => membershipMetrics(run, reportsOwnStates(run, packets)),
    revise(record) {
      const suspectReports = reportsOwnStates(run, packets) ? suspectReportsOf(run) : undefined
      const { unreported } = run
      const implementation = {
        ...record.implementation,
        ...(suspectReports && { suspectReports }),
        ...(unreported.length > 0 && { unreported }),
      }
      return withTimedLines({ ...record, implementation }, run)
    },
    findings: (record) => [
      ...unreportedFindings(run),
      ...unknownMemberWarnings(run.measurement.views.unknownMembers, record),
      ...relapseWarnings(run.measurement.views.relapses),
    ],
  }
}

/** Adds the lines that timed the crashes, and the times of `patterns.firstSuspicion`, which are in no member's view. */
function withTimedLines(record: RunRecord, { measurement, plan }: Run): RunRecord {
  const lines = measurement.processes[0]?.timedLines
  if (!lines?.examples.dead || record.detection.length === 0 || plan.options.program.isBuiltIn)
    return record
  const detection = record.detection.map((crash) => {
    const { member, goneAtS, firstSuspectS, firstDeadS } = crash
    if (firstSuspectS !== null || firstDeadS === null) return crash
    const crashNs = measurement.nanosecondAt(goneAtS)
    return { ...crash, firstSuspectS: lines.firstSuspicionS(member, crashNs, firstDeadS) }
  })
  const implementation = { ...record.implementation, timedLines: { ...lines.examples } }
  return { ...record, detection, implementation }
}

function unreportedFindings({ plan, measurement }: Run): Finding[] {
  const { program, nodes, basePort } = plan.options
  const missing = unreportedBy(program)
  if (missing.length === 0 || measurement.beganAtNs === undefined) return []
  // A program may list its members in its source, and form a cluster only with these.
  const flags = [
    ...(nodes === (membersOf(program.typedCommand) ?? USUAL_MEMBERS) || nodes < 3
      ? []
      : [`--nodes ${nodes}`]),
    ...(basePort ? [`--base-port ${basePort}`] : []),
  ]
  const advice = howToReport(program, missing, flags)
  if (missing.includes('deaths')) {
    // A summary shows this advice only if it is a command.
    const cause = program.typedCommand === undefined ? ': the adapter has no patterns.dead' : ''
    return [
      { code: 'states-unreported', message: `failure detection was not measured${cause}`, advice },
    ]
  }
  const unmeasured = measurement.views.states.has('dead') ? 'rejoining' : 'false deaths'
  const message = `convergence and ${unmeasured} were not measured: they need patterns.alive`
  return [{ code: 'joins-unreported', message, advice }]
}

function membershipMetrics(run: Run, areStatesSelfReported: boolean): Partial<RunRecord> {
  const { measurement, addresses, faults, parts, unreported } = run
  const { durationS, endedAtNs = 0 } = measurement
  const { accusations, falsePositives, detection, interruptions } = parts.compute(
    'detection times and false positives',
    { accusations: [], falsePositives: UNKNOWN_ACCUSATIONS, detection: [], interruptions: [] },
    () => measurement.views.conclude(endedAtNs),
  )
  // Without joins, only a death shows that anything can be read. Members that start converged have nothing to report.
  const reportsStates = unreported.includes('joins')
    ? measurement.views.states.has('dead')
    : measurement.reportedData.members || run.hasExactViews
  const areStatesKnown =
    reportsStates && !unreported.includes('deaths') && measurement.beganAtNs !== undefined
  // Ignore deaths logged during shutdown: they are not evidence that the adapter's suspect pattern failed to match.
  const hasDeaths = falsePositives.deaths !== 0 || detection.length + interruptions.length > 0
  const omitsSuspicions =
    areStatesSelfReported &&
    measurement.views.omitsSuspicions &&
    (suspectReportsOf(run) === undefined || hasDeaths)
  const isMeasured = ({ goneAtS }: { readonly goneAtS: number }) =>
    goneAtS >= 0 && goneAtS < durationS
  return {
    // If all members crash at once, no survivor can detect it.
    detection: detection.filter(
      (crash) => isMeasured(crash) && crash.survivors > 0 && isInjected(crash, faults),
    ),
    interruptions: interruptions.filter(isMeasured),
    falsePositives: areStatesKnown
      ? { ...falsePositives, ...(omitsSuspicions && { suspicions: null }) }
      : UNKNOWN_ACCUSATIONS,
    accusations,
    sizes:
      areStatesKnown && unreported.length === 0
        ? parts.compute('cluster size over time', null, () =>
            clusterSizesOf(measurement.views.table.rows, addresses, { durationS, faults }),
          )
        : null,
  }
}

/** Whether state changes are known only from the members' own output, which may leave some states out. */
function reportsOwnStates({ plan, hasExactViews }: Run, packets?: PacketsRecorder): boolean {
  return !plan.options.program.isOurs && packets?.witnessed() === undefined && !hasExactViews
}

function suspectReportsOf(run: Run): RunRecord['implementation']['suspectReports'] {
  if (run.measurement.views.states.has('suspect')) return 'seen'
  return run.plan.options.program.adapted?.adapter.patterns?.suspect ? 'expected' : undefined
}
