/**
 * Renders a document for the terminal, fitted to its width and with untrusted text escaped. A chart is replaced by its
 * text alternative, if it has one.
 */

import {
  type Block,
  type Cell,
  type Document,
  type HeadlineNumber,
  type Link,
  type Part,
  plainText,
  type Table,
  type Tone,
  tellingColumns,
  withFiles,
} from '../../../analysis/documents/document.ts'
import { splitAdvice, splitGrants, splitNotes } from '../../../analysis/documents/notes.ts'
import { shortForm } from '../../../analysis/documents/short-form.ts'
import { printable } from '../../../analysis/formatting/printable.ts'
import { symbolOf } from '../../../analysis/judgement/decide.ts'
import { columnsOf, type Layout, paintFor } from './paint.ts'
import { FORMATS, formatOf, paintText } from './paint-text.ts'
import { type Column, type Cell as PaintedCell, table, wholeTable } from './table.ts'
import { widthOf, wrap, wrapNames } from './text.ts'

const LEFT_COLUMN: Column = { header: '', align: 'left' }
const ROWS_MAX = 20
/** A summary shows further timelines only if they have a finding. */
const TIMELINES_MAX = 3
/** A text that would get fewer columns than this beside its label is placed below the label. */
const TEXT_COLUMNS_MIN = 24
const INDENT = '  '

/** Renders the summary, or the full report, for the width of stdout. */
export function forTerminal(document: Document, files: readonly Link[], isFull: boolean): string {
  const layout = { columns: columnsOf(process.stdout), paint: paintFor(process.stdout) }
  if (isFull) return renderDocument(withFiles(document, files), { ...layout, isWhole: true })
  const hint = layout.paint('dim', `${INDENT}--full prints the complete report`)
  const gap = files.length === 0 ? '\n\n' : '\n'
  return `${renderDocument(shortForm(document, files), layout)}${gap}${hint}`
}

export function renderDocument(document: Document, layout: Layout): string {
  const { title, about, blocks } = document
  const { columns, paint } = layout
  const head = [
    ...wrap(paintText({ text: title, look: 'strong' }, paint), columns),
    ...verdictLines(document, layout),
    ...wrap(about.map(printable).join(' · '), columns),
  ].filter((line) => line !== '')
  const paragraphs = [head]
  for (const [index, block] of blocks.entries()) {
    const lines = blockLines(block, layout)
    if (isAside(block) && isAside(blocks[index - 1])) paragraphs.at(-1)?.push(...lines)
    else paragraphs.push(lines)
  }
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')
}

/** Consecutive notes on the method share a paragraph, in which each starts a line. */
function isAside(block: Block | undefined): boolean {
  const text = block?.kind === 'text' ? block.text : undefined
  return typeof text === 'object' && 'look' in text && text.look === 'quiet'
}

function verdictLines({ verdict }: Document, { columns, paint }: Layout): string[] {
  if (verdict === undefined) return []
  const { tone, word, text, isLabelled, quote = [] } = verdict
  const head = isLabelled ? `${symbolOf(tone)} ${word}:` : `${word}.`
  const mark = paint(FORMATS[tone as Tone], word === undefined ? symbolOf(tone) : printable(head))
  const quoted = quote.map((line) => INDENT + printable(line))
  return [...wrapNames(printable(text), columns, `${mark} `, INDENT), ...quoted]
}

function blockLines(block: Block, layout: Layout): string[] {
  const { columns, paint } = layout
  switch (block.kind) {
    case 'part':
      return partLines(block, layout)
    case 'text':
      if (block.isUnbroken) return [INDENT + paintText(block.text, paint)]
      return wrapNames(paintText(block.text, paint), columns, INDENT)
    case 'code':
      return block.lines.map((line) => (INDENT + printable(line)).trimEnd())
    case 'numbers':
      return numberLines(block.numbers, layout)
    case 'facts':
      return sideBySide(
        block.facts.map(([name, text]) => [printable(name), printable(text)]),
        columns,
      )
    case 'list':
      return block.items.flatMap(({ text, notes = [] }) => [
        ...wrap(paintText(text, paint), columns, `${INDENT}· `, `${INDENT}  `),
        ...notes.flatMap((note) => wrap(paintText(note, paint), columns, `${INDENT}  `)),
      ])
    case 'warnings': {
      const { warnings, notes } = splitNotes(block.warnings)
      return [
        ...warnings.flatMap(({ message, advice }) => [
          ...wrap(printable(message), columns, `  ${paint('yellow', '!')} `, '    '),
          ...(advice === null ? [] : adviceLines(advice, layout)),
        ]),
        ...notes.flatMap((note) => blockLines(note, layout)),
      ]
    }
    // Paths stay whole: a broken one can be neither clicked nor copied.
    case 'links': {
      const rows = block.links.flatMap(({ label, path, viewer }) => [
        [label, path].map(printable),
        ...(viewer ? [[viewer.name, viewer.command].map(printable)] : []),
      ])
      return table([LEFT_COLUMN, LEFT_COLUMN], rows, { ...layout, indent: INDENT })
    }
    case 'table':
      return tableLines(block, layout)
    case 'graph':
    case 'charts':
      return (block.inWords ?? []).flatMap((one, index) => [
        ...(index > 0 && one.kind === 'part' ? [''] : []),
        ...blockLines(one, layout),
      ])
    case 'timelines':
      return block.timelines
        .filter(
          ({ finding }, index) => layout.isWhole || index < TIMELINES_MAX || finding !== undefined,
        )
        .flatMap(({ title, finding }) => [
          ...wrap(paintText(title, paint), columns, `${INDENT}· `, INDENT + INDENT),
          ...(finding === undefined
            ? []
            : wrap(paintText(finding, paint), columns, INDENT + INDENT)),
        ])
  }
}

/** A nested part is separated from the block above it by a blank line. */
function partLines({ title, weight, blocks }: Part, layout: Layout): string[] {
  if (weight === 'reference') return []
  const lines = blocks.flatMap((block, index) => {
    const childLines = blockLines(block, layout)
    return block.kind === 'part' && index > 0 && childLines.length > 0
      ? ['', ...childLines]
      : childLines
  })
  return lines.length === 0
    ? []
    : [paintText({ text: title, look: 'strong' }, layout.paint), ...lines]
}

function numberLines(numbers: readonly HeadlineNumber[], layout: Layout): string[] {
  const heads = table(
    [LEFT_COLUMN, LEFT_COLUMN],
    numbers.map(({ label, value, alarming }) =>
      [label, alarming ? ({ text: value, tone: 'attention' } as const) : value].map(paintedCell),
    ),
    { ...layout, columns: Number.POSITIVE_INFINITY },
  )
  return sideBySide(
    numbers.map(({ note }, index) => [
      heads[index] ?? '',
      paintText({ text: note, look: 'quiet' }, layout.paint),
    ]),
    layout.columns,
  )
}

/** Lays out labels with their texts. A text goes below its label if there is too little room beside it. */
function sideBySide(
  rows: readonly (readonly [head: string, text: string])[],
  columns: number,
): string[] {
  const width = Math.max(0, ...rows.map(([head]) => widthOf(head)))
  const hanging = ' '.repeat(2 * INDENT.length + width)
  return rows.flatMap(([head, text]) => {
    const start = INDENT + head + ' '.repeat(width - widthOf(head)) + INDENT
    const fits = widthOf(start + text) <= columns || columns - hanging.length >= TEXT_COLUMNS_MIN
    const lines = fits
      ? wrap(text, columns, start, hanging)
      : [INDENT + head, ...wrap(text, columns, INDENT + INDENT)]
    return lines.map((line) => line.trimEnd())
  })
}

function tableLines(fullTable: Table, layout: Layout): string[] {
  const { columns, rows, rowsShort = ROWS_MAX, isPartial, more } = tellingColumns(fullTable)
  const heads = columns.map(({ name, holds, ...fitting }, index): Column => {
    const header = index === 0 && !fitting.isHeaded ? '' : printable(name)
    return { header, align: holds === 'text' ? 'left' : 'right', ...fitting }
  })
  const shown = layout.isWhole ? rows : rows.slice(0, rowsShort)
  const hiddenRows = rows.length - shown.length
  const footers = [
    hiddenRows > 0 ? `and ${isPartial ? 'at least ' : ''}${hiddenRows} more` : '',
    isPartial && hiddenRows === 0 ? `only the first ${rows.length} are stored` : '',
    more === undefined ? '' : printable(more),
  ]
  return [
    ...(layout.isWhole ? wholeTable : table)(
      heads,
      shown.map((row) => row.map(paintedCell)),
      { ...layout, indent: INDENT },
    ),
    ...footers
      .filter((text) => text !== '')
      .flatMap((text) => wrap(layout.paint('dim', text), layout.columns, INDENT)),
  ]
}

function paintedCell(cell: Cell): PaintedCell {
  const text = printable(plainText(cell))
  const format = typeof cell === 'string' ? undefined : formatOf(cell)
  return format === undefined ? text : { text, format }
}

/** A command on a line of its own is meant to be copied, so it is not wrapped. */
function adviceLines(advice: string, layout: Layout): string[] {
  const { lead, grants } = splitGrants(advice)
  const { text, commands } = splitAdvice(lead)
  const indent = INDENT + INDENT
  const narrower = { ...layout, columns: layout.columns - indent.length }
  return [
    ...wrap(`→ ${printable(text)}`, layout.columns, '    ', '      '),
    ...commands.map((one) => `      ${printable(one)}`),
    ...grants.flatMap((block) => blockLines(block, narrower)).map((line) => indent + line),
  ]
}
