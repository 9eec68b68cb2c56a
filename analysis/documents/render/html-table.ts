/** A table in HTML. Its long texts wrap, and it is keyboard-accessible and can be sortable. */
import { type Cell, plainText, type Table, tellingColumns } from '../document.ts'
import { type Html, html } from '../escape.ts'
import { pieceHtml, relative } from './html-text.ts'

/** A column with a longer text may wrap. */
const SHORT_CHARS_MAX = 32
const INTERVAL = '95 % CI'

export function tableHtml(table: Table): Html {
  const { label, columns, rows, more, isSortable = false } = tellingColumns(table)
  // With an interval beside each of several values, the table would be too wide, so they go below their values.
  const hasIntervals = columns.filter(({ name }) => name === INTERVAL).length > 1
  const isBelow = (column: number) => hasIntervals && columns[column]?.name === INTERVAL
  const headings = columns.map(({ name, holds }, column) =>
    isBelow(column)
      ? undefined
      : isSortable
        ? html`<th scope="col" class="${holds}" aria-sort="none"><button type="button">${name}</button></th>`
        : html`<th scope="col" class="${holds}">${name}</th>`,
  )
  const cellClasses = columns.map(({ holds }, column) => {
    const isLong = rows.some((row) => plainText(row[column] ?? '').length > SHORT_CHARS_MAX)
    return isLong ? `${holds} long` : holds
  })
  const cell = (value: Cell, column: number, row: readonly Cell[]) => {
    if (isBelow(column)) return undefined
    const interval = isBelow(column + 1)
      ? html`<small>${contentHtml(row[column + 1] ?? '')}</small>`
      : undefined
    const key = typeof value === 'string' ? undefined : value.sortBy
    const sort = key === undefined ? undefined : html` data-sort="${key}"`
    const cellClass = cellClasses[column] ?? 'text'
    return column === 0
      ? html`<th scope="row" class="${cellClass}"${sort}>${contentHtml(value)}</th>`
      : html`<td class="${cellClass}"${sort}>${contentHtml(value)}${interval}</td>`
  }
  return html`<div class="scroll" role="region" aria-label="${label}" tabindex="0"><table${isSortable ? html` data-sortable` : undefined}>
<thead><tr>${headings}</tr></thead>
<tbody>${rows.map((cells) => html`<tr>${cells.map(cell)}</tr>\n`)}</tbody>
</table></div>${hasIntervals ? html`<p class="muted after">Below each value is its ${INTERVAL}.</p>` : undefined}${more === undefined ? undefined : html`<p class="muted after">${more}</p>`}`
}

function contentHtml(cell: Cell): Html {
  if (typeof cell === 'string') return pieceHtml(cell)
  if (cell.bar !== undefined) {
    const percent = Math.round(100 * cell.bar)
    return html`<span class="share" role="img" aria-label="${percent} %"><i style="width:${percent}%"></i></span>`
  }
  if (cell.leadsTo !== undefined) return html`<a href="${relative(cell.leadsTo)}">${cell.text}</a>`
  if (cell.finds === undefined) return pieceHtml(cell)
  return html`<button type="button" data-find="${cell.finds}">${cell.text}</button>`
}
