/** Reduces a document to its main results, so that it fits on one terminal screen. */

import {
  asideOf,
  type Block,
  type Document,
  type Link,
  linksOf,
  presentOf,
  warningsOf,
} from './document.ts'
import { headlineAdvice, summaryFindings } from './notes.ts'

/** The summary of a document: the answer, the figures, the method in a line or two, and a link to the full report. */
export function shortForm(document: Document, links: readonly Link[] = []): Document {
  const { blocks, note: _, ...head } = document
  return {
    ...head,
    about: [],
    blocks: presentOf<Block>([
      ...blocks.flatMap((block) =>
        block.kind === 'warnings' ? headlineAdvice(block.warnings) : [],
      ),
      ...blocks.flatMap(shortened),
      ...blocks.flatMap(methodLines).map(asideOf),
      linksOf(links.filter((link, index) => index === 0 || link.isInSummary)),
    ]),
  }
}

function methodLines(block: Block): readonly string[] {
  return block.kind === 'numbers' ? block.numbers.flatMap(({ inSummary = [] }) => inSummary) : []
}

function shortened(block: Block): Block[] {
  if (block.kind === 'numbers')
    return [{ ...block, numbers: block.numbers.filter(({ isMethod }) => !isMethod) }]
  if (block.kind === 'part') return block.weight === 'answer' ? [block] : []
  if (block.kind === 'graph') return [{ ...block, inWords: block.inWords.flatMap(shortened) }]
  if (block.kind !== 'warnings') return [block]
  return presentOf([warningsOf(summaryFindings(block.warnings.filter((one) => !one.isInHeadline)))])
}
