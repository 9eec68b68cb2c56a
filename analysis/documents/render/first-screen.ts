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

const PHONE_COLUMNS = 36
/** The characters in a line, and the lines that may precede the picture: at 1,280 by 800 pixels, and on a phone. */
const SCREENS = [
  { columns: 120, linesMax: 12 },
  { columns: PHONE_COLUMNS, linesMax: 20 },
] as const

export function withPictureFirst(document: Document): Document {
  const { blocks, verdict } = document
  const { before, picture, after } = splitAtPicture(document)
  if (picture.length === 0) return document
  // Warnings never precede the picture: the header links to them. Large figures take the room of tables.
  const hasNumbers = before.some(({ kind }) => kind === 'numbers')
  const mayLead = ({ kind }: Block) => kind !== 'warnings' && !(hasNumbers && kind === 'table')
  const late: Block[] = []
  let isFull = false
  const lead = leadOf(before)
  for (const block of before.slice(lead.length)) {
    if (isFull || !mayLead(block)) {
      late.push(block)
      continue
    }
    // Without a verdict, the first text is the answer, however long it is.
    const isAnswer = !verdict && block === blocks[0] && block.kind === 'text'
    const [head, rest] = splitToFit(block, (one) => isAnswer || fits(document, [...lead, one]))
    if (head !== undefined) lead.push(head)
    if (rest !== undefined) late.push(rest)
    isFull = rest !== undefined
  }
  return { ...document, blocks: [...lead, ...picture, ...late, ...after] }
}

/** A leading table keeps the lines around it, which give its cause and its scope. */
function leadOf(blocks: readonly Block[]): Block[] {
  if (!blocks.some((block) => block.kind === 'table' && block.isLead)) return []
  const end = blocks.findIndex(({ kind }) => kind === 'warnings' || kind === 'part')
  return blocks.slice(0, end < 0 ? undefined : end)
}

/** Only facts are divided. Their first rows name the cause of a result, which belongs on the first screen. */
function splitToFit(
  block: Block,
  hasRoom: (block: Block) => boolean,
): [head: Block | undefined, rest: Block | undefined] {
  if (hasRoom(block)) return [block, undefined]
  if (block.kind !== 'facts') return [undefined, block]
  const rows = (from: number, to?: number): Block => ({
    ...block,
    facts: block.facts.slice(from, to),
  })
  const count = block.facts.findIndex((_, at) => !hasRoom(rows(0, at + 1)))
  return count > 0 ? [rows(0, count), rows(count)] : [undefined, block]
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
      return columns === PHONE_COLUMNS ? 9 : 5
    case 'table':
      // A phone stacks the cells of a wide table, at worst one in a line.
      if (columns === PHONE_COLUMNS) return 1 + wrapped(block.rows.flat())
      return 2 + 1.25 * wrapped(block.rows, columns / 1.5)
    default:
      return Number.POSITIVE_INFINITY
  }
}
