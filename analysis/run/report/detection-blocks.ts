/** The tables of detected crashes and of false positives. */

import {
  type Block,
  type Cell,
  factsOf,
  numberColumn,
  part,
  type Table,
  tableOfItems,
  textColumn,
  textOf,
} from '../../documents/document.ts'
import {
  formatCount,
  formatDuration,
  formatDurationShort,
  plural,
} from '../../formatting/format.ts'
import { findingOf } from '../../judgement/findings/assess-run.ts'
import { checkDetection } from '../../metrics/detection/agreement.ts'
import { reportedStates } from '../../metrics/detection/reported-states.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { agreementText } from '../charts/detection-chart.ts'

const FALSE_POSITIVES_MAX = 200

/** A program may log several steps after a crash, so the user has to see which ones were timed. */
export function timedLineFacts({ implementation: { timedLines } }: RunRecord): Block | undefined {
  return factsOf([
    ['Timed as suspicion', timedLines?.suspect],
    ['Timed as detection', timedLines?.dead],
  ])
}

/** The text and table that replace the detection chart in formats without images. */
export function detectionTableBlocks(record: RunRecord): (Block | undefined)[] {
  const never = { text: 'never', tone: 'bad' } as const
  const reported = reportedStates(record)
  const delayCell = (afterS: number | null, isReported = reported.membership): Cell =>
    afterS !== null ? formatDuration(afterS) : isReported ? never : 'unknown'
  const table = tableOfItems('Crashes', record.detection, [
    textColumn('crashed', 0, ({ member }) => member),
    numberColumn('at', 1, ({ goneAtS }) => formatDurationShort(goneAtS)),
    numberColumn('first suspicion', 2, (one) => delayCell(one.firstSuspectS, reported.suspicions)),
    numberColumn('first detection', 0, ({ firstDeadS }) => delayCell(firstDeadS)),
    numberColumn('full detection', 0, ({ allDeadS }) => delayCell(allDeadS)),
    numberColumn('detected by', 3, ({ detectedBy, survivors }) =>
      reported.membership ? `${detectedBy} of ${survivors}` : 'unknown',
    ),
  ])
  const agreement = textOf(agreementText(checkDetection(record)).replace(/\.$/, ''))
  return [agreement, table.rows.length === 0 ? undefined : table]
}

/** The summary and table of false positives. `accusations` are the recorded suspicions of running members. */
export function falsePositiveBlocks(record: RunRecord): (Block | undefined)[] {
  const { accusations, falsePositives } = record
  const { deaths } = falsePositives
  if (deaths === null) return []
  const suspicions = falsePositives.suspicions ?? deaths
  if (suspicions + deaths + accusations.length === 0)
    return findingOf(record, 'deaths-unjudged') ? [] : [textOf('no false positives were reported')]
  const omitted = suspicions - FALSE_POSITIVES_MAX
  const storedNote =
    accusations.length < suspicions ? `the first ${formatCount(accusations.length)} ` : ''
  const table: Table = {
    ...tableOfItems('False positives', accusations.slice(0, FALSE_POSITIVES_MAX), [
      textColumn('member', 0, ({ member }) => member),
      textColumn('reporter', 0, ({ by }) => by),
      textColumn('outcome', 1, ({ outcome }) => outcome),
      numberColumn('at', 2, ({ startedAtS }) => formatDuration(startedAtS)),
      numberColumn('duration', 3, ({ startedAtS, endedAtS }) =>
        endedAtS === null ? 'open at the end' : formatDuration(endedAtS - startedAtS),
      ),
    ]),
    rowsShort: 5,
    ...(omitted > 0 && { more: `and ${formatCount(omitted)} more, ${storedNote}in record.json` }),
  }
  const suspected =
    falsePositives.suspicions === null ? '' : `suspected ${plural(suspicions, 'time')} and `
  const summary = `running members were ${suspected}declared dead ${plural(deaths, 'time')}`
  return [textOf(summary), part('detail', 'accusations', 'False positives', [table])]
}
