/** Says so if one series has the rows of several peers whose latencies differ clearly. */
import type { Finding } from '../../records/findings/finding.ts'
import type { Row } from './cells.ts'
import { isHeaded } from './headings.ts'
import { byAdvice } from './layout.ts'
import { driftOf, isClearlyAbove, levelOf } from './levels.ts'
import { failureReader } from './row-faults.ts'
import { cellsIn } from './row-groups.ts'
import { quoted, type Series } from './series.ts'
import { columnsWith, namesOf, type TableColumn, type TableLayout } from './table-column.ts'
import { loneNumber } from './written-numbers.ts'

const ADDRESS = /^(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]+\])(?::\d+)?$/i
const ROWS_MIN = 3
const FACTOR_MIN = 1.5

/** At most one finding. Peers matter only to latencies, so series with another kind of unit are passed over. */
export function pooledPeerNotes(series: readonly Series[], isRecording = false): Finding[] {
  const times = series.filter(({ unit, isMinor }) => !isMinor && (!unit || unit.kind === 'seconds'))
  const measured = new Set(times.map(({ columnName }) => columnName))
  for (const layout of new Set(times.flatMap(({ layouts = [] }) => layouts))) {
    if (layout.isDividedByUser) continue
    const { columns, by, selecting } = layout
    const peers = columns.filter(
      (one) => namesPeers(one, isRecording) && !by.includes(one) && one !== selecting,
    )
    const latencies = columns.filter(
      (one) => measured.has(one.name) && !namesPeers(one, isRecording),
    )
    for (const peer of peers) {
      const [difference] = latencies.flatMap((latency) => differences(layout, peer, latency))
      if (difference === undefined) continue
      return [
        {
          code: 'rows-pooled',
          message: `rows that differ in ${quoted(peer.name)} were pooled, although ${difference}`,
          advice: `To divide them, add ${byAdvice(namesOf([...by, peer]))}`,
        },
      ]
    }
  }
  return []
}

function namesPeers(column: TableColumn, isRecording: boolean): boolean {
  const { cells } = column
  if (new Set(cells).size > cells.length / ROWS_MIN) return false
  // In a history, a recurring ID is that of a run.
  if (isRecording && column.words.endsWith(' id')) return true
  return isHeaded(column, 'peer') || cells.every((cell) => !cell || ADDRESS.test(cell))
}

/** In each series with such a difference, that between a slow peer and a fast one. */
function differences(layout: TableLayout, peer: TableColumn, latency: TableColumn): string[] {
  const { columns, rows, by } = layout
  const failureIn = failureReader(columnsWith('outcome', columns), [], true)
  const valuesIn = ({ cells }: Row): number[] => {
    const { value = 0, unit } = loneNumber(cells[latency.index] ?? '') ?? {}
    return value > 0 ? [value * (unit?.factor ?? 1)] : []
  }
  const answered = rows.filter((row) => !failureIn(row) && row.cells[peer.index])
  return [...Map.groupBy(answered, (row) => cellsIn(row, by)).values()].flatMap((own) => {
    const levels = [...Map.groupBy(own, ({ cells }) => cells[peer.index] ?? '')]
      .map(([name, ofPeer]) => ({ name, values: ofPeer.flatMap(valuesIn) }))
      .filter(({ values }) => values.length >= ROWS_MIN)
      .map(({ name, values }) => ({ name: quoted(name), ...levelOf(values) }))
    // A peer with a few scattered values can have the most extreme median, and still differ clearly from no other.
    const [fastest] = levels.toSorted((a, b) => a.high - b.high)
    const [slowest] = levels.toSorted((a, b) => b.low - a.low)
    if (!fastest || !slowest || !isClearlyAbove(slowest, fastest, FACTOR_MIN))
      return isGrouped(own, peer) && driftOf(own.flatMap(valuesIn))
        ? 'the file lists them one after the other, at different levels'
        : []
    const factor = Number((slowest.median / fastest.median).toPrecision(2))
    return `the median of ${slowest.name} is ${factor} times that of ${fastest.name}`
  })
}

/** Whether each of several peers has its rows together. A change of level along the file then need not be one in time. */
function isGrouped(rows: readonly Row[], { index }: TableColumn): boolean {
  const peers = rows.map(({ cells }) => cells[index])
  const blocks = peers.filter((peer, at) => peer !== peers[at - 1]).length
  return blocks > 1 && blocks < 2 * new Set(peers).size
}
