/** The few figures that a run is about, which its scenario decides: how soon crashes were known, or round trips. */

import { type DetectionStage, detectionStages } from '../../figures/detection/detection-stages.ts'
import { healingsOf } from '../../figures/detection/healings.ts'
import { interruptionsOf } from '../../figures/detection/interruptions.ts'
import { reportedStates } from '../../figures/detection/reported-states.ts'
import { formatCount, formatDuration, plural } from '../../figures/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { HeadlineNumber } from '../document.ts'
import { healingNumber, interruptionNumbers } from './interruption-words.ts'
import { rttNumbers } from './rtt-numbers.ts'
import { accusationNumber, cpuNumber, unknownNumber } from './run-numbers.ts'

export function headlineNumbers(record: RunRecord): HeadlineNumber[] {
  if (record.detection.length === 0) return calmAnswer(record)
  const { firstSuspectS, firstDeadS, allDeadS } = detectionStages(record)
  const { suspicions, membership } = reportedStates(record)
  return [
    stageNumber('Suspected after', firstSuspectS, suspicions),
    stageNumber('Declared dead after', firstDeadS, membership),
    stageNumber('Known to all after', allDeadS, membership),
    accusationNumber(record),
  ]
}

/** Nobody had a crash to notice: it is about who was away and came back, what was thought wrongly, or speed. */
function calmAnswer(record: RunRecord): HeadlineNumber[] {
  const { faults } = record
  const interruptions = interruptionsOf(record)
  const healings = reportedStates(record).failures ? healingsOf(faults) : undefined
  const numbers = [
    ...(interruptions === undefined ? [] : interruptionNumbers(interruptions)),
    ...(healings === undefined ? [] : [healingNumber(healings)]),
    ...(faults.length === 0 ? [] : [accusationNumber(record)]),
  ]
  if (numbers.length > 1) return numbers
  const cpu = record.cpu.perAgent === null ? [] : [cpuNumber(record)]
  return [...numbers, ...rttNumbers(record), ...cpu]
}

/** `1.70 s (95 %: 741 ms … 2.66 s; expected 1.82 s)`. */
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
      : `${formatCount(missed)} of ${plural(missed + (measured?.count ?? 0), 'crash', 'crashes')} never`,
    range === undefined ? '' : `95 %: ${range}`,
    theory === undefined ? '' : `expected ${theory}`,
  ]
  return {
    label,
    value: measured === undefined ? 'never' : formatDuration(measured.mean),
    note: notes.filter((note) => note !== '').join('; '),
    alarming: missed > 0,
  }
}
