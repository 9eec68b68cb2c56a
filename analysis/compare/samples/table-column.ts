/** The columns of a table, and their roles. */
import type { Row } from './cells.ts'

export type Column = {
  readonly index: number
  /** The heading, or else `column 2`. */
  readonly name: string
  /** The name without its unit and punctuation, in lower case. */
  readonly words: string
  readonly heading: string | undefined
  /** Its cell in a row of units below the header. */
  readonly unitHeading: string | undefined
  readonly cells: readonly string[]
  readonly known?: KnownColumn | undefined
}

/** What is certain about a column, because a well-known tool wrote it. */
export type KnownColumn = {
  readonly role?: Role
  /** Gives the unit and the direction in place of the heading, such as `ms`. */
  readonly meaning?: string
}

export type Role =
  'date' | 'revision' | 'counter' | 'key' | 'measurement' | 'unit' | 'outcome' | 'note'

export type TableColumn = Column & {
  readonly role: Role
  /** Absent if the role was guessed, or is that of a known tool. */
  readonly decidedBy?: 'user' | 'other file'
}

/** How series were read from a table. */
export type TableLayout = {
  readonly columns: readonly TableColumn[]
  /** The keys that divide the rows. */
  readonly by: readonly TableColumn[]
  /** The column by which this side's rows were chosen, if not all were read. */
  readonly selecting: TableColumn | undefined
  /** The rows that were read, or a sample of very many. */
  readonly rows: readonly Row[]
  /** The user gave only the file's name. */
  readonly isGuessed: boolean
  /** The user gave `--by`. */
  readonly isDividedByUser: boolean
  /** The user asked for one column only. */
  readonly isOneColumn: boolean
}

export function namesOf(columns: readonly Column[]): string[] {
  return columns.map(({ name }) => name)
}

export function columnsNamed(
  names: readonly string[],
  table: readonly TableColumn[],
): TableColumn[] {
  return names.flatMap((name) => table.find((one) => one.name === name) ?? [])
}

export function columnsWith(role: Role, table: readonly TableColumn[]): TableColumn[] {
  return table.filter((one) => one.role === role)
}

export function marksRuns({ role }: TableColumn): boolean {
  return role === 'counter' || role === 'date' || role === 'revision'
}

export function hasRole(role: Role, table: readonly TableColumn[]): boolean {
  return table.some((one) => one.role === role)
}

/** Each row's cells in these columns, as one text by which rows can be grouped. */
export function rowKeys(columns: readonly Pick<Column, 'cells'>[]): string[] {
  return columns[0]?.cells.map((_, at) => columns.map(({ cells }) => cells[at]).join('\n')) ?? []
}

export function isMost<T>(items: readonly T[], test: (item: T) => unknown): boolean {
  return items.filter((item) => test(item)).length > items.length / 2
}
