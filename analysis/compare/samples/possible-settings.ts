/** The layout line says that a column of versions names the runs. This adds that one series has several of those versions. */
import { firstFew } from '../../formatting/format.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { recurs } from './cell-patterns.ts'
import { isEvidentResult } from './column-context.ts'
import { cellsIn } from './row-groups.ts'
import { quoted } from './series.ts'
import { columnsWith, type TableColumn, type TableLayout } from './table-column.ts'

const NAMES_SHOWN = 3

export function poolingNotes(layouts: readonly TableLayout[]): Finding[] {
  const names = [...new Set(layouts.flatMap(pooledVersions))].map((name) => quoted(name))
  return when(
    names.length > 0,
    'rows-pooled',
    `rows that differ in ${firstFew(names, NAMES_SHOWN)} were taken as runs of one series`,
    `If ${names[0]} is a setting, name it in --by, with the other settings.`,
  )
}

function pooledVersions({ columns, rows, by, isGuessed }: TableLayout): string[] {
  if (!isGuessed || !columnsWith('measurement', columns).some(isEvidentResult)) return []
  const series = [...Map.groupBy(rows, (row) => cellsIn(row, by)).values()]
  const varies = ({ index }: TableColumn): boolean =>
    series.some((own) => new Set(own.map(({ cells }) => cells[index]).filter(Boolean)).size > 1)
  const pooled = columnsWith('revision', columns).filter((one) => recurs(one.cells) && varies(one))
  return pooled.flatMap(({ heading }) => heading ?? [])
}
