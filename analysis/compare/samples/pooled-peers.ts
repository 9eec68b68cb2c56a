/** Says so if one series has the rows of several peers whose latencies differ clearly. */
import { shellWord } from '../../formatting/shell-word.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { Row } from './cells.ts'
import { CHOICES_MAX } from './column-context.ts'
import { isHeaded } from './headings.ts'
import { isClearlyAbove, levelOf } from './levels.ts'
import { failureReader } from './row-faults.ts'
import { cellsIn } from './row-groups.ts'
import { quoted, type Series } from './series.ts'
import { columnsWith, namesOf, type TableColumn, type TableLayout } from './table-column.ts'
import { loneNumber } from './written-numbers.ts'

const ADDRESS = /^(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]+\])(?::\d+)?$/i
const ROWS_MIN = 3
const FACTOR_MIN = 1.5

/** At most one finding. Peers matter only to latencies, so series with another kind of unit are passed over. */
export function pooledPeerNotes(series: readonly Series[]): Finding[] {
  const times = series.filter(({ unit, isMinor }) => !isMinor && (!unit || unit.kind === 'seconds'))
  const measured = new Set(times.map(({ columnName }) => columnName))
  for (const layout of new Set(times.flatMap(({ layouts = [] }) => layouts))) {
    if (layout.isDividedByUser) continue
    const { columns, by, selecting } = layout
    const peers = columns.filter((one) => namesPeers(one) && !by.includes(one) && one !== selecting)
    const latencies = columns.filter((one) => measured.has(one.name) && !namesPeers(one))
    for (const peer of peers) {
      const [difference] = latencies.flatMap((latency) => differences(layout, peer, latency))
      if (difference === undefined) continue
      const keys = quoted(namesOf([...by, peer]).join())
      return [
        {
          code: 'rows-pooled',
          message: `rows that differ in ${quoted(peer.name)} were pooled, although ${difference}`,
          advice: `To divide them, add --by ${shellWord(keys)}`,
        },
      ]
    }
  }
  return []
}

function namesPeers(column: TableColumn): boolean {
  const { cells } = column
  if (new Set(cells).size > Math.min(CHOICES_MAX, cells.length / ROWS_MIN)) return false
  return isHeaded(column, 'peer') || cells.every((cell) => !cell || ADDRESS.test(cell))
}

/** In each series with such a difference, that between its slowest peer and its fastest. */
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
      .sort((a, b) => a.median - b.median)
    const [fastest, slowest] = [levels[0], levels.at(-1)]
    if (!fastest || !slowest || !isClearlyAbove(slowest, fastest, FACTOR_MIN)) return []
    const factor = Number((slowest.median / fastest.median).toPrecision(2))
    return `the median of ${slowest.name} is ${factor} times that of ${fastest.name}`
  })
}
