/** Lists what the summary of a report states, for the tests that know each command's statements. */
import { ABSENT } from '../../analysis/formatting/format.ts'
import type { Block, Cell, Document } from '../../analysis/reports/document.ts'
import { shortForm } from '../../analysis/reports/short-form.ts'
import { withoutLooks } from './in-document.ts'

/**
 * The summary's figures by label, its tables by their columns, and its sentences with `N` for each number. Verdicts and
 * warnings are findings, which have tests of their own.
 */
export function statementsOf(document: Document): string[] {
  return shortForm(document).blocks.flatMap(statementsIn)
}

function statementsIn(block: Block): string[] {
  switch (block.kind) {
    case 'part':
      return block.blocks.flatMap(statementsIn)
    case 'numbers':
      return block.numbers.map(({ label }) => label)
    case 'facts':
      return block.facts.map(([name]) => name)
    case 'table':
      return block.columns
        .filter(({ name }, at) => name && block.rows.some((row) => !isBlank(row[at])))
        .map(({ name }) => `${block.label}: ${shapeOf(name)}`)
    case 'text':
      return [shapeOf(withoutLooks(block.text))]
    case 'list':
      return block.items.map(({ text }) => shapeOf(withoutLooks(text)))
    case 'charts':
      return (block.inWords ?? []).flatMap(statementsIn)
    case 'warnings':
    case 'links':
      return []
    default:
      return [block.kind]
  }
}

/** The renderers drop a column that has only such cells. */
function isBlank(cell: Cell = ''): boolean {
  return ['', ABSENT].includes(withoutLooks(cell))
}

function shapeOf(text: string): string {
  return text.replace(
    /(?<![a-z\d])[+−]?\d(?:[\d.,:]*\d)?(?: (?:[nµm]?s|%|[KM]?i?B)(?![a-z]))?/g,
    'N',
  )
}
