/** The headline metrics of a run. The scenario decides which: detection times, recovery or RTT. */

import type { HeadlineNumber } from '../../documents/document.ts'
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import { labelOf } from '../../metrics/catalogue.ts'
import { type DetectionStage, detectionStages } from '../../metrics/detection/detection-stages.ts'
import { healingsOf } from '../../metrics/detection/healings.ts'
import { interruptionsOf } from '../../metrics/detection/interruptions.ts'
import { reportedStates } from '../../metrics/detection/reported-states.ts'
import { costNumbers } from '../../peers/cost-numbers.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { healingNumber, interruptionNumbers } from './interruption-text.ts'
import { trafficNumbers } from './packet-statistics.ts'
import { networkNumbers } from './rtt-numbers.ts'
import { groupNumbers, type MetricGroup, unknownNumber } from './run-numbers.ts'
import { updateNumbers } from './update-blocks.ts'

type Headline = {
  /** Numbers that only this scenario has. */
  readonly specific: readonly HeadlineNumber[]
  readonly groups: readonly MetricGroup[]
}

export function headlineNumbers(record: RunRecord): HeadlineNumber[] {
  if (record.peers !== undefined) return costNumbers(record)
  const { specific, groups } = headlineOf(record)
  return [
    ...updateNumbers(record),
    ...specific,
    ...groupNumbers(record, groups),
    ...networkNumbers(record),
    ...trafficNumbers(record),
  ]
}

/** The common metrics that the headline shows, so that the rest of the report can omit them. */
export function headlineGroups(record: RunRecord): readonly MetricGroup[] {
  if (record.peers !== undefined) return ['falsePositives', 'rtt', 'cpu']
  return headlineOf(record).groups
}

function headlineOf(record: RunRecord): Headline {
  if (record.detection.length === 0) return headlineWithoutCrashes(record)
  const { firstSuspectS, firstDeadS, allDeadS } = detectionStages(record)
  const { suspicions, membership } = reportedStates(record)
  const specific = [
    stageNumber(labelOf('detection.suspect.mean'), firstSuspectS, suspicions),
    stageNumber(labelOf('detection.first.mean'), firstDeadS, membership),
    stageNumber(labelOf('detection.all.mean'), allDeadS, membership),
  ]
  return { specific, groups: ['falsePositives'] }
}

/** The headline metrics for pauses, partitions and reconvergence if the run had any; otherwise RTT and CPU. */
function headlineWithoutCrashes(record: RunRecord): Headline {
  const { faults } = record
  const interruptions = interruptionsOf(record)
  const healings = reportedStates(record).failures ? healingsOf(faults) : undefined
  const specific = [
    ...(interruptions === undefined ? [] : interruptionNumbers(interruptions)),
    ...(healings === undefined ? [] : [healingNumber(healings)]),
  ]
  const groups: MetricGroup[] = faults.length === 0 ? [] : ['falsePositives']
  if (specific.length > 0 || record.updates) return { specific, groups }
  groups.push('rtt')
  if (record.cpu.perAgent !== null) groups.push('cpu')
  return { specific, groups }
}

/** The mean time to one stage of detection: `1.70 s (95 % CI 741 ms … 2.66 s; expected 1.82 s)`. */
function stageNumber(
  label: string,
  { measured, missed, expected }: DetectionStage,
  isReported: boolean,
): HeadlineNumber {
  if (!isReported) return unknownNumber(label)
  const range = measured?.interval?.map(formatDuration).join(' … ')
  const theory = expected && [...new Set(expected.map(formatDuration))].join(' … ')
  const notes = [
    missed === 0
      ? ''
      : `${formatCount(missed)} of ${plural(missed + (measured?.count ?? 0), 'crash', 'crashes')} missed`,
    range === undefined ? '' : `95 % CI ${range}`,
    theory === undefined ? '' : `expected ${theory}`,
  ]
  return {
    label,
    value: measured === undefined ? 'never' : formatDuration(measured.mean),
    note: notes.filter((note) => note !== '').join('; '),
    alarming: missed > 0,
  }
}
