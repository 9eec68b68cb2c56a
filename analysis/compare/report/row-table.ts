/** The small table with which the terminal, the Markdown and the page of every comparison open. */
import { valueText } from '../../cost/judgement/describe-change.ts'
import { costMetricNamed } from '../../cost/metrics/cost-metrics.ts'
import {
  type Cell,
  numberColumn,
  type Table,
  tableOfItems,
  textColumn,
} from '../../documents/document.ts'
import { VERDICT_TONES } from '../../documents/verdict-tones.ts'
import { ABSENT, plural } from '../../formatting/format.ts'
import { changeIntervalText, changeText, levelText } from '../../formatting/metric-text.ts'
import { isBroken } from '../../judgement/findings/share-row.ts'
import { isChange } from '../../judgement/rule.ts'
import type { Comparison, Row } from '../../records/comparison.ts'
import { rttChangeS } from '../changes/rtt-cause.ts'
import { CPU_METRIC, CPU_WORDING, type RankedRow, rowsOf } from '../judgement/rows.ts'
import { looksWorse } from '../judgement/timing-rules.ts'
import { leaningOf } from '../metrics/leaning.ts'

/** One change often moves a dozen measures. The rows that every summary has come on top of these. */
const MINOR_ROWS_MAX = 6

export function rowTable(comparison: Comparison): Table | undefined {
  const rows = withoutRepeats(rowsOf(comparison).filter(isInSummary)).map((row) =>
    asShown(row, comparison),
  )
  if (rows.length === 0) return undefined
  const omitted = rows.filter(({ isMinor }) => isMinor).slice(MINOR_ROWS_MAX)
  const shown = rows.filter((row) => !omitted.includes(row))
  const valueColumn = (side: 'base' | 'candidate') => ({
    ...numberColumn(side, 1, (row: Row) => sideText(row, row[side], comparison)),
    isReserved: true,
  })
  const table = tableOfItems<Row>('Results', shown, [
    { ...textColumn('measure', 0, nameOf), mayBeCut: true, charsWanted: 60, keepsBothEnds: true },
    valueColumn('base'),
    valueColumn('candidate'),
    numberColumn('change', 0, changeCell),
    textColumn('interval', 2, (row) => ({
      text: changeIntervalText(row, row.interval),
      look: 'quiet',
    })),
  ])
  return {
    ...table,
    rowsShort: shown.length,
    isLead: true,
    ...(omitted.length > 0 && {
      more: `The details have ${plural(omitted.length, 'more change')}.`,
    }),
  }
}

/** Whether the summary has the row. Among dozens of other metrics, some always look worse by chance. */
function isInSummary(row: RankedRow, rank: number): boolean {
  if (row.role === 'incidental') return rank === 0
  const isJudged = row.role === 'extra' || row.role === 'primary' || row.role === 'count'
  return !row.isMinor || isChange(row.verdict) || (isJudged && looksWorse(row))
}

/** A median takes the mean and the other percentiles with it, and they would crowd out the rows that explain it. The RTT's p99 stays. */
function withoutRepeats(rows: readonly RankedRow[]): RankedRow[] {
  return rows.filter(({ id, role, verdict }) => {
    const median = id.replace(/\.(?:p9\d+|mean)$/, '.p50')
    if (role !== 'other' || median === id || id === 'rtt.p99') return true
    return !rows.some((one) => one.id === median && one.verdict === verdict)
  })
}

/** The JSON keeps CPU use in cores. A time that exceeds the change in the RTT must not be read as a part of it. */
function asShown(row: RankedRow, comparison: Comparison): RankedRow {
  const limitS = Math.abs(rttChangeS(comparison) ?? Number.POSITIVE_INFINITY)
  if (row.role === 'function' && Math.abs(row.change ?? 0) > limitS)
    return { ...row, note: 'traced' }
  return row.id === CPU_METRIC
    ? { ...row, name: 'CPU use of a member', unit: CPU_WORDING.unit }
    : row
}

function nameOf({ name, note }: Row): string {
  return note === undefined ? name : `${name}, ${note}`
}

function sideText({ id, unit }: Row, value: number | null, { metrics }: Comparison): string {
  const series = metrics.find(({ metric }) => metric === id)?.series
  const counted = costMetricNamed(id)
  if (value === 0) return '0'
  return counted && value !== null
    ? valueText(counted.measure, value)
    : levelText({ unit, series }, value)
}

/** `~` is no change beyond the noise or the margin, and `?` follows a change that is not established. */
function changeCell(row: Row): Cell {
  const { verdict, change, interval } = row
  if (change === null) return ABSENT
  const text = changeText(row, change)
  if (isChange(verdict)) return { text, tone: VERDICT_TONES[verdict], look: 'strong' }
  if (interval === null && isBroken(row)) return text
  const isUnchanged =
    verdict === 'equivalent' || (interval !== null && leaningOf(row) === undefined)
  return isUnchanged ? '~' : `${text} ?`
}
