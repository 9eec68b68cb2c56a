/** Makes one layout from those that were guessed for each file of a comparison. */

import { lacksSome } from './changed-columns.ts'
import { isNamedResult } from './column-context.ts'
import { isHeaded } from './headings.ts'
import { mayBeMeasured } from './layout.ts'
import { isMain } from './minor-columns.ts'
import type { SharedLayout } from './series.ts'
import {
  columnsNamed,
  columnsWith,
  namesOf,
  type TableColumn,
  type TableLayout,
} from './table-column.ts'

/** A table may have too few rows to show that `size` is a setting. If either side shows it, both are divided by it. */
export function sharedLayout(
  base: readonly TableLayout[],
  candidate: readonly TableLayout[],
  followsVersions: boolean,
): SharedLayout {
  const all = [...base, ...candidate]
  const keys = [base, candidate].flatMap(usualKeys)
  const main = all.flatMap(({ columns }) => columns.filter((one) => isMain(one, columns)))
  const measured = new Set(namesOf(main.filter((one) => !isSwept(one, keys))))
  const disputed = all
    .flatMap(({ columns }) => columns)
    .filter((one) => measured.has(one.name) && mayBeMisread(one))
  const { keyHeadings = [], earlier } =
    followsVersions && base[0] && candidate[0] ? sharedVersions(base[0], candidate[0]) : {}
  return withMeasured(
    { keyHeadings: [...namesOf(keys), ...keyHeadings], earlier },
    namesOf(disputed),
  )
}

/** Among the many files of a pattern, the results of one may look like a setting by chance. */
function usualKeys(files: readonly TableLayout[]): TableColumn[] {
  const namesakes = Map.groupBy(
    files.flatMap(({ by }) => by),
    ({ name }) => name,
  )
  return [...namesakes.values()].filter(({ length }) => length > files.length / 2).flat()
}

/** One sweep of a setting contains the other. A result that only looks like a sweep in one file has values of its own in each. */
function isSwept(column: TableColumn, keys: readonly TableColumn[]): boolean {
  const key = keys.find(({ name }) => name === column.name)
  if (!key) return false
  const haveOwnValues = lacksSome(key.cells, column.cells) && lacksSome(column.cells, key.cells)
  return !(haveOwnValues && isNamedResult(column))
}

function mayBeMisread(column: TableColumn): boolean {
  if (column.role === 'measurement' || !mayBeMeasured(column)) return false
  return column.role === 'key' || (isNamedResult(column) && !isHeaded(column, 'clock'))
}

/** If the candidate adds versions to those of the base, the user asks about the new ones. Otherwise each is compared with itself. */
function sharedVersions(base: TableLayout, candidate: TableLayout): SharedLayout {
  const same: string[] = []
  const extended: TableColumn[] = []
  for (const column of columnsWith('revision', base.columns)) {
    const own = new Set(column.cells)
    const [other] = columnsNamed([column.name], columnsWith('revision', candidate.columns))
    if (!other?.cells.some((cell) => cell !== '' && own.has(cell))) continue
    if (lacksSome(column.cells, other.cells)) extended.push(column)
    else if (own.size > 1) same.push(column.name)
  }
  const earlier = { rows: base.rows, columns: [...base.by, ...extended] }
  return { keyHeadings: same, ...(extended.length > 0 && { earlier }) }
}

export function withMeasured(shared: SharedLayout, names: readonly string[]): SharedLayout {
  return {
    ...shared,
    keyHeadings: shared.keyHeadings?.filter((name) => !names.includes(name)) ?? [],
    measuredHeadings: [...(shared.measuredHeadings ?? []), ...names],
  }
}

/** Whether reading the table again would change nothing. */
export function follows({ columns, by }: TableLayout, shared: SharedLayout): boolean {
  const { keyHeadings = [], measuredHeadings = [], earlier } = shared
  return !earlier && !measuredHeadings.length && !lacksSome(by, columnsNamed(keyHeadings, columns))
}
