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

/** A table may have too few rows to show that `size` is a setting. If any table shows it, all are divided by it. */
export function sharedLayout(
  base: readonly TableLayout[],
  candidate: readonly TableLayout[],
  followsVersions: boolean,
): SharedLayout {
  const all = [...base, ...candidate]
  const keys = all.flatMap(({ by }) => by)
  // Two sweeps of one setting share their values. A result that only looks like a sweep in one file does not.
  const isSwept = (column: TableColumn): boolean =>
    columnsNamed([column.name], keys).some(
      ({ cells }) =>
        !(
          isNamedResult(column) &&
          lacksSome(cells, column.cells) &&
          lacksSome(column.cells, cells)
        ),
    )
  const measured = all.flatMap(({ columns }) =>
    columns.filter((one) => isMain(one, columns) && !isSwept(one)),
  )
  const disputed = all.flatMap(({ columns }) =>
    columnsNamed([...new Set(namesOf(measured))], columns).filter(
      (one) =>
        one.role !== 'measurement' &&
        mayBeMeasured(one) &&
        (one.role === 'key' || (!isHeaded(one, 'clock') && isNamedResult(one))),
    ),
  )
  const { keyHeadings = [], earlier } =
    followsVersions && base[0] && candidate[0] ? sharedVersions(base[0], candidate[0]) : {}
  return withMeasured(
    { keyHeadings: [...namesOf(keys), ...keyHeadings], earlier },
    namesOf(disputed),
  )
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
