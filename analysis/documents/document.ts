/**
 * The document model: a report as plain data, most important content first. Renderers turn it into terminal text,
 * Markdown and HTML, and a report has no content outside it. Untrusted text goes in unchanged, because each renderer
 * escapes everything that it writes.
 */

import type { Chart, DataTable } from '../charts/chart.ts'
import { ABSENT } from '../formatting/format.ts'
import type { Mark, Question } from '../judgement/decide.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { GraphSheet } from '../stacks/graph/graph-sheet.ts'

export type Document = {
  /** The command that produced it: `run`, `compare`. */
  readonly command: string
  /** A self-contained title: `4 swimbench agents, steady, 30 s`. */
  readonly title: string
  /** The headline: the main result in one sentence. */
  readonly verdict?: VerdictBlock
  /** Details needed to find or reproduce the result: names, dates, seeds. */
  readonly about: readonly string[]
  readonly blocks: readonly Block[]
  /** A footnote on how to read the numbers. */
  readonly note?: string
  /** The page shows only the titles of `detail` parts, until they are expanded. */
  readonly foldsDetails?: boolean
}

/** `good`: no action needed. `attention`: usable with care. `bad`: a failure. */
export type Tone = 'good' | 'attention' | 'bad'
export type VerdictBlock = {
  /** Only `decide` can make a good one. */
  readonly tone: Mark
  readonly word?: string
  readonly text: string
  /** Whether `word` is a label for the text: it is shown with a status mark and followed by a colon. */
  readonly isLabelled?: boolean
  /** A program's output that supports the verdict, shown below it. */
  readonly quote?: readonly string[]
}

/** A question with its wording, for a result that adds further questions before it is decided. */
export type Lead = Pick<VerdictBlock, 'word'> & {
  readonly question: Question
  readonly text: string
}

/** Styled text. `quiet` is dimmed, and `code` can be copied verbatim. */
export type Styled = {
  readonly text: string
  readonly tone?: Tone | undefined
  readonly look?: 'strong' | 'quiet' | 'code'
}
export type Piece = string | Styled
/** One piece of text, or several that are concatenated without a separator. */
export type Text = Piece | readonly Piece[]

export type Block =
  | Part
  | Table
  /** `isUnbroken` keeps a command on one line in a terminal, so that it can be copied. */
  | { readonly kind: 'text'; readonly text: Text; readonly isUnbroken?: boolean }
  /** Lines to copy, which are never wrapped. */
  | { readonly kind: 'code'; readonly lines: readonly string[] }
  /** The headline metrics. */
  | { readonly kind: 'numbers'; readonly numbers: readonly HeadlineNumber[] }
  | { readonly kind: 'facts'; readonly facts: readonly Fact[] }
  | { readonly kind: 'list'; readonly items: readonly ListItem[] }
  | { readonly kind: 'warnings'; readonly warnings: readonly ReportWarning[] }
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
  /** Exempts a `detail` from `foldsDetails`. */
  readonly isOpen?: boolean
  readonly blocks: readonly Block[]
}

export type HeadlineNumber = {
  readonly label: string
  readonly value: string
  /** Context needed to interpret the value, such as its confidence interval, share or unit. */
  readonly note: string
  /** Whether the value is highlighted because it indicates a problem. */
  readonly alarming: boolean
  /** A page shows it in small type, unless it is alarming. Of the others, the first four are large. */
  readonly isMinor?: boolean
  /** Replaces a long `note` below a large value. The page then has the whole note in a fold. */
  readonly shortNote?: string
  /** Whether the figure says how the others were measured. A page folds it away instead of giving it a tile. */
  readonly isMethod?: boolean
  /** With `isMethod`: the lines that replace it at the end of a summary. Each fits a terminal of 80 columns. */
  readonly inSummary?: readonly string[]
}

/** A row in a list of names and values. */
export type Fact = readonly [name: string, text: string]
export type ReportWarning = Pick<Finding, 'message' | 'advice'> &
  Partial<Pick<Finding, 'code'>> & {
    /** The headline already has its message, so a summary adds only its advice. */
    readonly isInHeadline?: boolean
    /** What a summary says about a limit, which it otherwise omits. */
    readonly brief?: string
  }
export type Link = {
  readonly label: string
  readonly path: string
  /** Also listed in the terminal summary, which otherwise shows only the first link. */
  readonly isInSummary?: boolean
  /** A command that opens the file, which the terminal shows below it. */
  readonly viewer?: { readonly name: string; readonly command: string }
}
/** Notes are shown below the text, one per line. */
export type ListItem = { readonly text: Text; readonly notes?: readonly Text[] }

export type Column = {
  readonly name: string
  readonly holds: 'text' | 'number'
  /** Drop order when space is short: all columns of the highest rank are dropped first. Rank 0 is never dropped. */
  readonly rank: number
  /** When space is short, this column's text is truncated before other columns are dropped. */
  readonly mayBeCut?: boolean
  /** With `mayBeCut` or `holdsNames`: higher-ranked columns are dropped before this one is narrowed below this length. */
  readonly charsWanted?: number
  /** With `mayBeCut`: the beginning of a text is cut off instead of its end. */
  readonly keepsEnd?: boolean
  /** With `mayBeCut`: the middle of a text is cut out instead of its end. */
  readonly keepsBothEnds?: boolean
  /** For the first column, instead of `mayBeCut`: a name that does not fit is printed whole, above the rest of its row. */
  readonly holdsNames?: boolean
  /** A terminal shows the name of this column even if it is the first. */
  readonly isHeaded?: boolean
  /** This column is not dropped to give another its `charsWanted`. */
  readonly isReserved?: boolean
}
export type Cell =
  | string
  | (Styled & {
      readonly sortBy?: number | undefined
      /** A function to search for in the page's flame graph when the cell is clicked. */
      readonly finds?: string
      /** The text is a bar of this share, which a page draws instead. */
      readonly bar?: number
      /** A file, by a path that is relative to the document. */
      readonly leadsTo?: string | undefined
    })
export type Table = {
  readonly kind: 'table'
  /** Accessible name for screen readers. */
  readonly label: string
  readonly columns: readonly Column[]
  readonly rows: readonly (readonly Cell[])[]
  /** The table is the answer, so no picture moves above it. */
  readonly isLead?: boolean
  /** Maximum number of rows in a terminal, unless `--full` is given. */
  readonly rowsShort?: number
  /** The rows are only the first of a longer list, whose length is not stored. */
  readonly isPartial?: boolean
  /** A note below the table that says where to find omitted rows. */
  readonly more?: string
  readonly isSortable?: boolean
}

/** Charts that are laid out side by side if there is room. */
export type Charts = {
  readonly kind: 'charts'
  readonly charts: readonly Chart[]
  /** The fallback for formats without images. If it is omitted, those formats show nothing. */
  readonly inWords?: readonly Block[]
}

export type Timelines = {
  readonly kind: 'timelines'
  readonly timelines: readonly Timeline[]
  /** Explains how to read the bars. */
  readonly legend: string
}
/** A flame graph, which is interactive in HTML. A document has at most one. */
export type Graph = {
  readonly kind: 'graph'
  readonly sheets: readonly GraphSheet[]
  /** The fallback for formats without images. */
  readonly inWords: readonly Block[]
}

/** A sequence of steps, drawn as bars on a shared time axis. */
export type Timeline = {
  /** The anchor for links from elsewhere in the document. */
  readonly id?: string
  readonly title: Text
  /** The conclusion from the steps. It is visible while the bars are collapsed, and in formats without bars. */
  readonly finding?: Text
  /** For Markdown, which does not show the note. */
  readonly traceId?: string
  readonly bars: readonly Bar[]
  readonly note: string
}
export type Bar = {
  readonly label: string
  /** The name of the member on which the step ran. */
  readonly of: string
  readonly startS: number
  readonly durationS: number
  readonly depth: number
  readonly ok: boolean
  /** The step's typical duration. */
  readonly usualS?: number
  /** The step ran on the peer, and is drawn in the second colour. */
  readonly isOfPeer?: boolean
  /** Additional details, shown as a tooltip. */
  readonly detail: string
}

/** Builds a part from the defined blocks. Returns undefined if there are none. */
export function part(
  weight: Part['weight'],
  id: string,
  title: string,
  blocks: readonly (Block | undefined)[],
): Part | undefined {
  const present = presentOf(blocks)
  return present.length === 0 ? undefined : { kind: 'part', id, title, weight, blocks: present }
}

/** Returns the values that are not undefined. */
export function presentOf<T>(values: readonly (T | undefined)[]): T[] {
  return values.filter((value) => value !== undefined)
}

/** Joins the non-empty sentences into a paragraph. Returns undefined if there are none. */
export function textOf(...sentences: readonly (string | undefined)[]): Block | undefined {
  const nonEmpty = presentOf(sentences).filter((text) => text !== '')
  if (nonEmpty.length === 0) return undefined
  return { kind: 'text', text: nonEmpty.map((text) => `${asSentence(text)}.`).join(' ') }
}

/** A dimmed paragraph for explanatory text. Returns undefined if the text is empty. */
export function asideOf(text: string): Block | undefined {
  return text === '' ? undefined : { kind: 'text', text: { text, look: 'quiet' } }
}

/** A headline number that is not highlighted. */
export function numberOf(label: string, value: string, note = ''): HeadlineNumber {
  return { label, value, note, alarming: false }
}

/** A list of the facts that have a text. Returns undefined if there are none. */
export function factsOf(
  facts: readonly (readonly [name: string, text: string | undefined])[],
): Block | undefined {
  const present = facts.flatMap(([name, text]): Fact[] => (text ? [[name, text]] : []))
  return present.length === 0 ? undefined : { kind: 'facts', facts: present }
}

export function listOf(items: readonly (string | ListItem)[]): Block | undefined {
  if (items.length === 0) return undefined
  return {
    kind: 'list',
    items: items.map((one) => (typeof one === 'string' ? { text: one } : one)),
  }
}

export function linksOf(links: readonly Link[]): Block | undefined {
  return links.length === 0 ? undefined : { kind: 'links', links }
}

export function warningsOf(warnings: readonly ReportWarning[]): Block | undefined {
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

/** Calls `build`. A chart that cannot be built must not cost the report, so a warning takes its place. */
export function unlessChartFails<T>(build: () => T): T | Block {
  try {
    return build()
  } catch (error) {
    const message = `a chart could not be produced: ${error instanceof Error ? error.message : error}`
    return { kind: 'warnings', warnings: [{ message, advice: null }] }
  }
}

type Cells = Pick<DataTable, 'columns'> & { readonly rows: readonly (readonly Cell[])[] }
/** Layout options for `tableOf`. */
export type TableLook = {
  /** The indexes of the text columns. All others are numeric. Defaults to the first column. */
  readonly texts?: readonly number[]
  /** The rank of each column. Missing ranks are 0. */
  readonly ranks?: readonly number[]
  readonly rowsShort?: number
  readonly isSortable?: boolean
}

/** Builds a table block from plain cells. Returns undefined if there are no rows. */
export function tableOf(label: string, data: Cells, look: TableLook = {}): Table | undefined {
  if (data.rows.length === 0) return undefined
  const { texts = [0], ranks = [], ...rest } = look
  return {
    kind: 'table',
    label,
    columns: data.columns.map((name, index) => ({
      name,
      holds: texts.includes(index) ? 'text' : 'number',
      rank: ranks[index] ?? 0,
    })),
    rows: data.rows,
    ...rest,
  }
}

/** A column, with the function that gives its cell in the row of an item. */
export type ColumnOf<Item> = Column & { readonly cell: CellOf<Item> }
type CellOf<Item> = (item: Item, index: number) => Cell

export function textColumn<Item>(name: string, rank: number, cell: CellOf<Item>): ColumnOf<Item> {
  return { name, holds: 'text', rank, cell }
}

export function numberColumn<Item>(name: string, rank: number, cell: CellOf<Item>): ColumnOf<Item> {
  return { name, holds: 'number', rank, cell }
}

const BAR_CHARS = 20
/** By their width in eighths of a character. */
const BAR_ENDS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉']

/** A bar for a share between 0 and 1. */
export function barCell(share: number): Cell {
  const eighths = Math.max(1, Math.round(8 * BAR_CHARS * share))
  return { text: '█'.repeat(Math.floor(eighths / 8)) + BAR_ENDS[eighths % 8], bar: share }
}

/** Builds a table block with a row for each item. */
export function tableOfItems<Item>(
  label: string,
  items: readonly Item[],
  columns: readonly ColumnOf<NoInfer<Item>>[],
): Table {
  const rows = items.map((item, index) => columns.map(({ cell }) => cell(item, index)))
  return { kind: 'table', label, columns: columns.map(({ cell: _, ...column }) => column), rows }
}

/** Cell contents that count as empty. */
const EMPTY_CELLS: readonly string[] = ['', ABSENT]

/** Drops the columns that are empty in every row. */
export function tellingColumns(table: Table): Table {
  const { columns, rows } = table
  const hasContent = columns.map(
    (_, index) =>
      index === 0 || rows.some((row) => !EMPTY_CELLS.includes(plainText(row[index] ?? ''))),
  )
  const only = <T>(values: readonly T[]) => values.filter((_, index) => hasContent[index] === true)
  return { ...table, columns: only(columns), rows: rows.map(only) }
}

export function plainText(piece: Piece): string {
  return typeof piece === 'string' ? piece : piece.text
}

/** Advice quotes our commands in backticks, as a terminal shows them. Other formats set them as code. */
export function withCommands(advice: string): Text {
  return advice
    .split(/`(swimbench [^`]*)`/)
    .map((text, index): Piece => (index % 2 === 1 ? { text, look: 'code' } : text))
}

/** Capitalizes the text, unless it begins with a name such as `p99` or `join_ms`. */
export function asSentence(text: string): string {
  return /^(?!\S*[_=])(?:[a-z]{2}|a )/.test(text)
    ? text.charAt(0).toUpperCase() + text.slice(1)
    : text
}

/** All charts in the blocks, including nested ones. */
export function allCharts(blocks: readonly Block[]): Chart[] {
  return blocks.flatMap((block) => {
    if (block.kind === 'part') return allCharts(block.blocks)
    return block.kind === 'charts' ? block.charts : []
  })
}

export function isFolded({ weight, isOpen }: Part, foldsDetails = false): boolean {
  return weight === 'reference' || (foldsDetails && weight === 'detail' && !isOpen)
}

/** Adds links to the document's files. */
export function withFiles(document: Document, links: readonly Link[]): Document {
  const files = part('detail', 'files', 'Files', [linksOf(links)])
  return { ...document, blocks: presentOf([...document.blocks, files]) }
}
