/**
 * Joins tables that stand below each other in one file. Each later header begins as the first one does, and may have a
 * title above it. Cells are placed by their headings, and different titles become a column, so nothing is pooled by position.
 */
import type { Row } from './cells.ts'
import { withRepeatsNumbered } from './series.ts'
import { isNumber } from './written-numbers.ts'

type HeadedRows = { readonly header: readonly string[]; readonly rows: readonly Row[] }
type Section = { readonly title: string; readonly header: readonly string[]; readonly rows: Row[] }

/** Each heading adds a cell to every row. */
const HEADINGS_MAX = 500

/** Undefined if the file has one table, perhaps with its header repeated. */
export function joinedSections(table: HeadedRows, title: string): HeadedRows | undefined {
  const sections = sectionsOf(table, title)
  const hasTitles = new Set(sections.map((one) => one.title)).size > 1 && title !== ''
  if (!hasTitles && sections.every(({ header }) => String(header) === String(table.header)))
    return undefined
  const filled = sections.filter(({ rows }) => rows.length > 0)
  const headings = [...new Set(filled.flatMap(({ header }) => distinctHeadings(header)))]
  if (headings.length === 0 || headings.length > HEADINGS_MAX) return undefined

  const titles = titleColumn(filled.map((one) => one.title))
  const rows = filled.flatMap((section, order) => {
    const own = distinctHeadings(section.header)
    const places = headings.map((heading) => own.indexOf(heading))
    const lead = hasTitles ? [titles.cells[order] ?? ''] : []
    const absent = new Set(places.flatMap((place, at) => (place === -1 ? lead.length + at : [])))
    return section.rows.map((row) => {
      const placed = places.map((place) => row.cells[place] ?? '')
      // Surplus cells stay, so that the row is reported.
      return { ...row, absent, cells: [...lead, ...placed, ...row.cells.slice(own.length)] }
    })
  })
  return { header: hasTitles ? [titles.heading, ...headings] : headings, rows }
}

/** `=== run 1 ===` and `=== run 2 ===` become the cells 1 and 2 below `run`, so that the usual rules give their role. */
function titleColumn(titles: readonly string[]): { heading: string; cells: string[] } {
  const bare = titles.map((title) => title.replace(/^[-=*> []{1,80}|[-=*<:. \]]{1,80}$/g, ''))
  const parts = bare.map((title) =>
    /^(\p{L}[\p{L} ]{0,40})[ :=#]{1,3}(?=\S{0,40}\d)(\S+)$/u.exec(title),
  )
  const heading = parts[0]?.[1]
  if (!heading || parts.some((one) => one?.[1] !== heading))
    return { heading: 'section', cells: bare }
  return { heading: heading.trim(), cells: parts.map((one) => one?.[2] ?? '') }
}

function sectionsOf({ header, rows }: HeadedRows, title: string): Section[] {
  let section: Section = { title, header, rows: [] }
  const sections = [section]
  for (const row of rows) {
    const { cells } = row
    if (!header[0] || cells[0] !== header[0] || !cells[1] || cells.some(isNumber)) {
      section.rows.push(row)
      continue
    }
    // Unless the first table has a title, a lone cell may be the message of a failed run.
    const titles = title ? section.rows.splice(section.rows.findLastIndex(hasSeveralCells) + 1) : []
    section = { title: titles.at(-1)?.cells[0] ?? section.title, header: cells, rows: [] }
    sections.push(section)
  }
  return sections
}

function hasSeveralCells({ cells }: Row): boolean {
  return cells.slice(1).some(Boolean)
}

/** Numbers a heading that a header has twice, and drops the empty cells at its end. */
function distinctHeadings(header: readonly string[]): string[] {
  return withRepeatsNumbered(header.slice(0, header.findLastIndex(Boolean) + 1))
}

/** The line of a header that is unlike the first, if most rows have its width and not that of the first. */
export function foreignHeaderLine({ header, rows }: HeadedRows): number | undefined {
  const widthOf = ({ cells }: Row): number => cells.filter(Boolean).length
  const foreign = rows.find(
    (row, at) =>
      widthOf(row) > 2 &&
      row.cells.slice(0, widthOf(row)).every((cell) => /^\p{L}/u.test(cell)) &&
      new Set(row.cells).size >= widthOf(row) &&
      rows[at + 1]?.cells.some(isNumber),
  )
  if (foreign === undefined || widthOf(foreign) === header.length) return undefined
  const below = rows.filter((row) => row.line > foreign.line && widthOf(row) === widthOf(foreign))
  return below.length > rows.length / 2 ? foreign.line : undefined
}
