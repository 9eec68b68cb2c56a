/** Renders a document as compact GitHub Markdown for a pull request, with all untrusted text escaped. */

import { plural } from '../../formatting/format.ts'
import type { Tone } from '../document.ts'
import {
  asSentence,
  type Block,
  type Cell,
  type Document,
  type Part,
  type Piece,
  presentOf,
  type Table,
  type Text,
  type Timeline,
  tellingColumns,
  withCommands,
} from '../document.ts'
import { markdownCode, markdownFence, markdownSummary, markdownText } from '../escape.ts'
import { splitGrants, splitNotes } from '../notes.ts'

const MARKS = { good: '✅', attention: '⚠️', bad: '❌' } as const
/** Longer tables are truncated to keep a comment readable. */
const ROWS_MAX = 32

export function renderMarkdown({ title, verdict, about, blocks }: Document): string {
  const word = verdict?.word === undefined ? '' : `**${markdownText(verdict.word)}:** `
  const parts = [
    `## swimbench: ${markdownText(title)}`,
    verdict === undefined
      ? ''
      : `${MARKS[verdict.tone as Tone]} ${word}${markdownText(verdict.text)}`,
    verdict?.quote?.length ? blockText({ kind: 'code', lines: verdict.quote }, 3) : '',
    ...blocks.map((block) => blockText(block, 3)),
    about.map(markdownText).join(' · '),
  ]
  return `${joined(parts)}\n`
}

function blockText(block: Block, level: number): string {
  switch (block.kind) {
    case 'part':
      return partText(block, level)
    case 'text':
      return textText(block.text)
    case 'code':
      return markdownFence(block.lines)
    case 'numbers':
      return tableLines(
        ['', 'value', ''],
        block.numbers.map(({ label, value, note }) => [label, value, note]),
        ['---', '---:', '---'],
      )
    case 'facts':
      return tableLines(['', ''], block.facts, ['---', '---'])
    case 'list':
      return listLines(block.items.map(({ text, notes = [] }) => [text, ...notes]))
    case 'warnings': {
      const { warnings, notes } = splitNotes(block.warnings)
      const items = warnings.map(({ message, advice }) => {
        const { lead, grants } = splitGrants(advice ?? '')
        const hint = advice === null ? '' : ` – ${textText(withCommands(lead))}`
        // Indented, the blocks stay inside their item of the list.
        const below = grants.map((one) => `\n${blockText(one, level).replace(/^/gm, '  ')}`)
        return `- ⚠️ ${markdownText(asSentence(message))}${hint}${below.join('')}`
      })
      return joined([items.join('\n'), ...notes.map((note) => blockText(note, level))])
    }
    case 'table':
      return tableText(block)
    case 'graph':
    case 'charts':
      return joined((block.inWords ?? []).map((one) => blockText(one, level)))
    // Bars can be drawn only in HTML.
    case 'timelines':
      return listLines(block.timelines.map(timelineLines))
    // Relative paths do not resolve from a pull request comment.
    case 'links':
      return ''
  }
}

function partText({ title, weight, blocks }: Part, level: number): string {
  const content = joined(blocks.map((block) => blockText(block, level + 1)))
  if (content === '') return ''
  if (weight === 'answer') return `${'#'.repeat(level)} ${markdownText(title)}\n\n${content}`
  return `<details><summary>${markdownSummary(title)}</summary>\n\n${content}\n\n</details>`
}

function tableText(table: Table): string {
  const { columns, rows, more } = tellingColumns(table)
  const omittedRows = rows.length - ROWS_MAX
  const lines = tableLines(
    columns.map(({ name }) => name),
    rows.slice(0, ROWS_MAX),
    columns.map(({ holds }) => (holds === 'text' ? '---' : '---:')),
  )
  return joined([
    lines,
    omittedRows > 0 ? `and ${plural(omittedRows, 'more row')}` : '',
    more === undefined ? '' : markdownText(more),
  ])
}

function tableLines(
  columns: readonly string[],
  rows: readonly (readonly Cell[])[],
  rules: readonly string[],
): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`
  return [
    line(columns.map(markdownText)),
    line(rules),
    ...rows.map((cells) => line(cells.map(pieceText))),
  ].join('\n')
}

/** Uses a different bullet than warnings do, because GitHub would otherwise merge adjacent lists. */
function timelineLines({ title, finding, traceId }: Timeline): Text[] {
  return presentOf<Text>([title, finding, traceId && ['Trace ', { text: traceId, look: 'code' }]])
}

function listLines(items: readonly (readonly Text[])[]): string {
  return items.map((lines) => `* ${lines.map(textText).join('<br>')}`).join('\n')
}

function textText(text: Text): string {
  const pieces = (Array.isArray(text) ? text : [text as Piece]).map(pieceText)
  // Adjacent code spans need a space, or their backticks would merge and expose the following text as markup.
  return pieces.reduce(
    (line, piece) => `${line}${line.endsWith('`') && piece.startsWith('`') ? ' ' : ''}${piece}`,
    '',
  )
}

function pieceText(piece: Piece): string {
  if (typeof piece === 'string') return markdownText(piece)
  if (piece.text === '') return ''
  if (piece.look === 'code') return markdownCode(piece.text)
  return piece.look === 'strong' ? `**${markdownText(piece.text)}**` : markdownText(piece.text)
}

function joined(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n')
}
