/** Reduces a document to its main results, so that it fits on one terminal screen. */
import { type Block, type Document, type Link, linksOf, presentOf } from './document.ts'

/** The summary of a document, with a link to the full report. */
export function shortForm(document: Document, links: readonly Link[] = []): Document {
  const { blocks, note: _, ...head } = document
  return {
    ...head,
    about: [],
    blocks: presentOf<Block>([
      ...blocks.flatMap(shortened),
      linksOf(links.filter((link, index) => index === 0 || link.isInSummary)),
    ]),
  }
}

function shortened(block: Block): Block[] {
  if (block.kind === 'part') return block.weight === 'answer' ? [block] : []
  if (block.kind !== 'warnings') return [block]
  return [{ ...block, warnings: block.warnings.map((one) => ({ ...one, advice: null })) }]
}
