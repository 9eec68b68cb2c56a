/**
 * Orders a page so that its first screen has the answer and its picture. A document is in the order of a terminal, which
 * has no pictures. So the first picture moves up, until only the blocks that fit on a screen with it come before it.
 */
import {
  type Block,
  type Document,
  isFolded,
  type Piece,
  plainText,
  presentOf,
} from '../document.ts'

/** The characters in a line, and the lines that may precede the picture: at 1,280 by 800 pixels, and on a phone. */
const SCREENS = [
  { columns: 120, linesMax: 12 },
  { columns: 40, linesMax: 21 },
] as const

export function withPictureFirst(document: Document): Document {
  const { blocks, verdict } = document
  const { before, picture, after } = splitAtPicture(document)
  if (picture.length === 0) return document
  // Warnings never precede the picture. The verdict names those that affect it, and the header links to them.
  const candidates = before.filter(({ kind }) => kind !== 'warnings')
  // Without a verdict, the first text is the answer, however long it is.
  const isAnswer = (block: Block) => !verdict && block === blocks[0] && block.kind === 'text'
  const firstLate = candidates.findIndex(
    (block, at) => !isAnswer(block) && !fits(document, candidates.slice(0, at + 1)),
  )
  const lead = firstLate < 0 ? candidates : candidates.slice(0, firstLate)
  const late = before.filter((block) => !lead.includes(block))
  return { ...document, blocks: [...lead, ...picture, ...late, ...after] }
}

/** A picture inside a part leaves it, unless it is all that the part holds. Timelines that follow a picture stay with it. */
function splitAtPicture({
  blocks,
  foldsDetails,
}: Document): Record<'before' | 'picture' | 'after', Block[]> {
  const contentOf = (block: Block | undefined): readonly Block[] =>
    block?.kind === 'part' && !isFolded(block, foldsDetails) ? block.blocks : presentOf([block])
  for (const [at, block] of blocks.entries()) {
    const picture = contentOf(block).find(isPicture)
    if (picture === undefined) continue
    const [before, after] = [blocks.slice(0, at), blocks.slice(at + 1)]
    const others = contentOf(block).filter((one) => one !== picture)
    if (block.kind === 'part' && others.length > 0)
      return { before, picture: [picture], after: [{ ...block, blocks: others }, ...after] }
    const timelines = contentOf(after[0])[0]?.kind === 'timelines' ? after.splice(0, 1) : []
    return { before, picture: [block, ...timelines], after }
  }
  return { before: [], picture: [], after: [] }
}

function isPicture(block: Block): boolean {
  return block.kind === 'charts' || (block.kind === 'graph' && block.sheets.length > 0)
}

function fits({ title, verdict }: Document, blocks: readonly Block[]): boolean {
  return SCREENS.every(({ columns, linesMax }) => {
    // A line of the title has two thirds of the characters of another.
    const titleLines = Math.ceil((1.5 * title.length) / columns)
    const verdictLines = Math.ceil((verdict?.text.length ?? 0) / columns)
    const headerLines = titleLines + verdictLines + (verdict?.quote?.length ?? 0)
    return blocks.reduce((sum, block) => sum + linesOf(block, columns), headerLines) <= linesMax
  })
}

/** Estimates a block's height in lines. Kinds that have no useful bound count as too high. */
function linesOf(block: Block, columns: number): number {
  const wrapped = (texts: readonly (Piece | readonly Piece[])[], width = columns): number =>
    texts
      .map((text) => [text].flat().map(plainText).join('').length)
      .reduce((sum, chars) => sum + Math.ceil(chars / width), 0)
  switch (block.kind) {
    case 'text':
      return wrapped([block.text]) + 0.5
    case 'facts':
      // The names take a third of the width.
      return 1 + wrapped(block.facts, columns / 1.5)
    case 'list':
      return 1 + wrapped(block.items.flatMap(({ text, notes = [] }) => [text, ...notes]))
    case 'numbers':
      // A phone has two rows of figures.
      return columns < 80 ? 10 : 5
    case 'table':
      // A phone stacks the cells of a wide table.
      return 2 + 1.25 * wrapped(block.rows, columns / 1.5)
    default:
      return Number.POSITIVE_INFINITY
  }
}
