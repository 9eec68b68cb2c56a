/**
 * What a report says: plain data, in the order in which it matters. Renderers turn it into text for a
 * terminal, Markdown and HTML; no report has words or tables of its own outside of it. Foreign text goes
 * in as it is: each renderer escapes whatever it writes.
 */
import type { Chart, DataTable } from '../charts/chart.ts'
import { ABSENT } from '../formatting/format.ts'
import type { Warning } from '../records/run-record.ts'
import type { GraphSheet } from './flamegraph/graph-sheet.ts'

export type Document = {
  /** The command that produced it: `run`, `compare`. */
  readonly command: string
  /** A self-contained title: `4 agents, steady, 30 s`. */
  readonly title: string
  /** The answer in a sentence. */
  readonly verdict?: Verdict
  /** Details needed to find or reproduce the result: names, dates, seeds. */
  readonly about: readonly string[]
  readonly blocks: readonly Block[]
  /** A footnote on how to read the numbers. */
  readonly note?: string
}

/** `good`: no action needed. `attention`: usable with care. `bad`: a failure. */
export type Tone = 'good' | 'attention' | 'bad'
export type Verdict = {
  readonly tone: Tone
  readonly word?: string
  readonly text: string
  /** The text continues the word, after a mark and a colon. */
  readonly isLabelled?: boolean
  /** A program's output that supports the verdict, shown below it. */
  readonly quote?: readonly string[]
}

/** Text with a look of its own. What is quiet steps back; code can be copied as it stands. */
export type Styled = {
  readonly text: string
  readonly tone?: Tone | undefined
  readonly look?: 'strong' | 'quiet' | 'code'
}
export type Piece = string | Styled
/** Pieces follow each other without a space. */
export type Text = Piece | readonly Piece[]

export type Block =
  | Part
  | Table
  /** `isUnbroken` keeps a command on one line in a terminal, so that it can be copied. */
  | { readonly kind: 'text'; readonly text: Text; readonly isUnbroken?: boolean }
  /** Lines to copy, which are never wrapped. */
  | { readonly kind: 'code'; readonly lines: readonly string[] }
  /** The figures that a reader looks for first. */
  | { readonly kind: 'numbers'; readonly numbers: readonly HeadlineNumber[] }
  | { readonly kind: 'facts'; readonly facts: readonly Fact[] }
  | { readonly kind: 'list'; readonly items: readonly ListItem[] }
  | { readonly kind: 'warnings'; readonly warnings: readonly Doubt[] }
  /** Files, by paths that are relative to the document. */
  | { readonly kind: 'links'; readonly links: readonly Link[] }
  | Charts
  | Graph
  | Timelines

/**
 * A titled section. An `answer` is always expanded. A `detail` is collapsed in Markdown. A `reference` is also
 * collapsed in HTML, and omitted in the terminal.
 */
export type Part = {
  readonly kind: 'part'
  readonly id: string
  readonly title: string
  readonly weight: 'answer' | 'detail' | 'reference'
  readonly blocks: readonly Block[]
}

export type HeadlineNumber = {
  readonly label: string
  readonly value: string
  /** Interval, share or unit: what is needed to judge it. */
  readonly note: string
  /** Something the reader should not overlook. */
  readonly alarming: boolean
}

export type Fact = readonly [name: string, text: string]
export type Doubt = Pick<Warning, 'message' | 'advice'>
export type Link = {
  readonly label: string
  readonly path: string
  /** Also listed in the terminal summary, which otherwise shows only the first link. */
  readonly isInSummary?: boolean
}
/** Notes stand below the text, each in a line of its own. */
export type ListItem = { readonly text: Text; readonly notes?: readonly Text[] }

export type Column = {
  readonly name: string
  readonly holds: 'text' | 'number'
  /** Where there is little room, columns of a higher rank go first, those of one rank together; those of rank 0 stay. */
  readonly rank: number
  /** A text whose beginning tells enough: cut where there is little room, before others have to go. */
  readonly mayBeCut?: boolean
  /** With `mayBeCut`: columns of a higher rank go before it is cut shorter than this. */
  readonly charsWanted?: number
}
export type Cell =
  | string
  | (Styled & {
      readonly sortBy?: number | undefined
      /** A function to search for in the page's flame graph when the cell is clicked. */
      readonly finds?: string
      /** A file, by a path that is relative to the document. */
      readonly leadsTo?: string | undefined
    })
export type Table = {
  readonly kind: 'table'
  /** Accessible name for screen readers. */
  readonly label: string
  readonly columns: readonly Column[]
  readonly rows: readonly (readonly Cell[])[]
  /** Maximum number of rows in a terminal. */
  readonly rowsShort?: number
  /** Where to find omitted rows. */
  readonly more?: string
  readonly isSortable?: boolean
}

/** Charts that stand side by side where there is room. */
export type Charts = {
  readonly kind: 'charts'
  readonly charts: readonly Chart[]
  /** What stands in for them where there are no pictures; nothing if left out. */
  readonly inWords?: readonly Block[]
}

export type Timelines = {
  readonly kind: 'timelines'
  readonly timelines: readonly Timeline[]
  /** How to read the bars, where there are any. */
  readonly legend: string
}
/** A flame graph, which a page makes interactive; a document has one at most. */
export type Graph = {
  readonly kind: 'graph'
  readonly sheets: readonly GraphSheet[]
  /** What stands in for it where there are no pictures. */
  readonly inWords: readonly Block[]
}

/** What happened one after the other, as bars over a common time. */
export type Timeline = {
  /** What leads to it from elsewhere in the document. */
  readonly id?: string
  readonly title: Text
  readonly bars: readonly Bar[]
  readonly note: string
}
export type Bar = {
  readonly label: string
  readonly of: string
  readonly startS: number
  readonly durationS: number
  readonly depth: number
  readonly ok: boolean
  /** How long it takes as a rule. */
  readonly usualS?: number
  /** Drawn in the other colour. */
  readonly isOfPeer?: boolean
  /** What else is known of it. */
  readonly detail: string
}

/** A part of those blocks that there are; none of no blocks. */
export function part(
  weight: Part['weight'],
  id: string,
  title: string,
  blocks: readonly (Block | undefined)[],
): Part | undefined {
  const present = presentOf(blocks)
  return present.length === 0 ? undefined : { kind: 'part', id, title, weight, blocks: present }
}

export function presentOf<T>(values: readonly (T | undefined)[]): T[] {
  return values.filter((value) => value !== undefined)
}

/** A paragraph of the sentences that there are; none of no sentences. */
export function textOf(...sentences: readonly (string | undefined)[]): Block | undefined {
  const told = presentOf(sentences).filter((text) => text !== '')
  if (told.length === 0) return undefined
  return { kind: 'text', text: told.map((text) => `${asSentence(text)}.`).join(' ') }
}

/** The same, for what explains and does not tell. */
export function asideOf(text: string): Block | undefined {
  return text === '' ? undefined : { kind: 'text', text: { text, look: 'quiet' } }
}

export function warningsOf(warnings: readonly Doubt[]): Block | undefined {
  return warnings.length === 0 ? undefined : { kind: 'warnings', warnings }
}

export function chartsOf(
  charts: readonly (Chart | undefined)[],
  inWords?: readonly (Block | undefined)[],
): Charts | undefined {
  const present = presentOf(charts)
  if (present.length === 0) return undefined
  return { kind: 'charts', charts: present, ...(inWords && { inWords: presentOf(inWords) }) }
}

type Cells = Pick<DataTable, 'columns'> & { readonly rows: readonly (readonly Cell[])[] }
export type TableLook = {
  /** Columns of text, by index; all others are numbers. The first is one unless it is told otherwise. */
  readonly texts?: readonly number[]
  /** One a column; 0 where there is none. */
  readonly ranks?: readonly number[]
  readonly rowsShort?: number
}

/** Plain cells as a table of a document; none without rows. */
export function tableOf(label: string, data: Cells, look: TableLook = {}): Table | undefined {
  if (data.rows.length === 0) return undefined
  const { texts = [0], ranks = [], rowsShort } = look
  return {
    kind: 'table',
    label,
    columns: data.columns.map((name, index) => ({
      name,
      holds: texts.includes(index) ? 'text' : 'number',
      rank: ranks[index] ?? 0,
    })),
    rows: data.rows,
    ...(rowsShort !== undefined && { rowsShort }),
  }
}

/** What a cell holds that has nothing to say. */
const SILENT: readonly string[] = ['', ABSENT]

/** Drops the columns that are empty in every row. */
export function tellingColumns(table: Table): Table {
  const { columns, rows } = table
  const isTelling = columns.map(
    (_, index) => index === 0 || rows.some((row) => !SILENT.includes(plainText(row[index] ?? ''))),
  )
  const only = <T>(values: readonly T[]) => values.filter((_, index) => isTelling[index] === true)
  return { ...table, columns: only(columns), rows: rows.map(only) }
}

export function plainText(piece: Piece): string {
  return typeof piece === 'string' ? piece : piece.text
}

/** With a capital, unless it begins with a name such as `p99`. */
export function asSentence(text: string): string {
  return /^[a-z]{2}/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text
}

/** All charts in the blocks, including nested ones. */
export function allCharts(blocks: readonly Block[]): Chart[] {
  return blocks.flatMap((block) => {
    if (block.kind === 'part') return allCharts(block.blocks)
    return block.kind === 'charts' ? block.charts : []
  })
}

/** Adds links to the document's files. */
export function withFiles(document: Document, links: readonly Link[]): Document {
  const files = part('detail', 'files', 'Files', [
    links.length === 0 ? undefined : { kind: 'links', links },
  ])
  return { ...document, blocks: presentOf([...document.blocks, files]) }
}
