/** Lists what the summary of a report states, for the tests that know each command's statements. */

import type { Block, Cell, Document } from '../../analysis/documents/document.ts'
import { shortForm } from '../../analysis/documents/short-form.ts'
import { ABSENT } from '../../analysis/formatting/format.ts'
import { withoutLooks } from './in-document.ts'

/**
 * The summary's figures by label, its tables by their columns, its sentences with `N` for each number, each clause of its
 * verdict after `=`, and its warnings by code after `!`. A warning that no input here triggers is left to finding.codes.test.ts.
 */
export function statementsOf(document: Document): string[] {
  const clauses = document.verdict?.text.replace(/\.$/, '').split(/[.;] /) ?? []
  return [
    ...clauses.map((clause) => `= ${shapeOf(clause).replace(/^[A-Z](?=[a-z])/, lowerCase)}`),
    ...shortForm(document).blocks.flatMap(statementsIn),
  ]
}

function lowerCase(text: string): string {
  return text.toLowerCase()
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
      return block.warnings.map(({ code, message }) => `! ${code ?? shapeOf(message)}`)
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
