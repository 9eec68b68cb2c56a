/** Sorts a table by the column whose heading is clicked: descending first, and ascending on the next click. */
import { compareKeys, type SortKey } from './sort-keys.ts'

export function sortOnClick(table: HTMLTableElement): void {
  const headings = [...(table.tHead?.rows[0]?.cells ?? [])]
  headings.forEach((heading, column) => {
    heading.firstElementChild?.addEventListener('click', () => {
      const isDescending = heading.getAttribute('aria-sort') !== 'descending'
      for (const other of headings) other.setAttribute('aria-sort', 'none')
      heading.setAttribute('aria-sort', isDescending ? 'descending' : 'ascending')
      const [body] = table.tBodies
      const rows = [...(body?.rows ?? [])].map((row) => ({ row, key: keyOf(row, column) }))
      rows.sort((a, b) => compareKeys(a.key, b.key, isDescending))
      body?.append(...rows.map(({ row }) => row))
    })
  })
}

/** A cell's sort key is its `data-sort` number, or else its text. */
function keyOf(row: HTMLTableRowElement, column: number): SortKey {
  const cell = row.cells[column]
  const number = cell?.dataset['sort']
  return number === undefined ? (cell?.textContent ?? '') : Number(number)
}
