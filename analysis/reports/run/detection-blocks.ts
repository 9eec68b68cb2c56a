/** The tables of detected crashes and of false positives. */

import { agreementText } from '../../charts/detection-chart.ts'
import {
  formatCount,
  formatDuration,
  formatDurationShort,
  plural,
} from '../../formatting/format.ts'
import { checkDetection } from '../../metrics/detection/agreement.ts'
import { reportedStates } from '../../metrics/detection/reported-states.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { type Block, type Cell, part, type Table, tableOf, textOf } from '../document.ts'

const FALSE_POSITIVES_MAX = 200

/** The text and table that replace the detection chart in formats without images. */
export function detectionTableBlocks(record: RunRecord): (Block | undefined)[] {
  const never = { text: 'never', tone: 'bad' } as const
  const reported = reportedStates(record)
  const delayCell = (afterS: number | null, isReported = reported.membership): Cell =>
    afterS !== null ? formatDuration(afterS) : isReported ? never : 'unknown'
  const columns = [
    'crashed',
    'at',
    'first suspicion',
    'first detection',
    'full detection',
    'detected by',
  ]
  const rows = record.detection.map((crash) => [
    crash.member,
    formatDurationShort(crash.goneAtS),
    delayCell(crash.firstSuspectS, reported.suspicions),
    delayCell(crash.firstDeadS),
    delayCell(crash.allDeadS),
    reported.membership ? `${crash.detectedBy} of ${crash.survivors}` : 'unknown',
  ])
  const table = tableOf('Crashes', { columns, rows }, { ranks: [0, 1, 2, 0, 0, 3] })
  return [textOf(agreementText(checkDetection(record)).replace(/\.$/, '')), table]
}

/** The summary and table of false positives. `accusations` are the recorded suspicions of running members. */
export function falsePositiveBlocks({
  accusations,
  falsePositives,
}: RunRecord): (Block | undefined)[] {
  const { deaths } = falsePositives
  if (deaths === null) return []
  const suspicions = falsePositives.suspicions ?? deaths
  if (suspicions + deaths + accusations.length === 0)
    return [textOf('no false positives were reported')]
  const omitted = suspicions - FALSE_POSITIVES_MAX
  const storedNote =
    accusations.length < suspicions ? `the first ${formatCount(accusations.length)} ` : ''
  const table: Table = {
    kind: 'table',
    label: 'False positives',
    columns: [
      { name: 'member', holds: 'text', rank: 0 },
      { name: 'reporter', holds: 'text', rank: 0 },
      { name: 'outcome', holds: 'text', rank: 1 },
      { name: 'at', holds: 'number', rank: 2 },
      { name: 'duration', holds: 'number', rank: 3 },
    ],
    rows: accusations
      .slice(0, FALSE_POSITIVES_MAX)
      .map(({ member, by, startedAtS, endedAtS, outcome }) => [
        member,
        by,
        outcome,
        formatDuration(startedAtS),
        endedAtS === null ? 'open at the end' : formatDuration(endedAtS - startedAtS),
      ]),
    rowsShort: 5,
    ...(omitted > 0 && { more: `and ${formatCount(omitted)} more, ${storedNote}in record.json` }),
  }
  const suspected =
    falsePositives.suspicions === null ? '' : `suspected ${plural(suspicions, 'time')} and `
  const summary = `running members were ${suspected}declared dead ${plural(deaths, 'time')}`
  return [textOf(summary), part('detail', 'accusations', 'False positives', [table])]
}
