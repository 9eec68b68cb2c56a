/** Finds content anywhere in a report document, so that tests do not depend on its nesting. */
import assert from 'node:assert/strict'
import {
  type Block,
  type Document,
  type Part,
  plainText,
  type Table,
  type Text,
} from '../../analysis/documents/document.ts'

/** A document or a part of one. */
type Holder = Pick<Document, 'blocks'>
type BlockOf<Kind extends Block['kind']> = Extract<Block, { readonly kind: Kind }>

/** Lists the blocks of a kind, parents before children. The text alternatives of charts and graphs are included. */
export function blocksIn<Kind extends Block['kind']>(
  { blocks }: Holder,
  kind: Kind,
): BlockOf<Kind>[] {
  return blocks.flatMap((block) => {
    const own = block.kind === kind ? [block as BlockOf<Kind>] : []
    if (block.kind === 'part') return [...own, ...blocksIn(block, kind)]
    return block.kind === 'charts' || block.kind === 'graph'
      ? [...own, ...blocksIn({ blocks: block.inWords ?? [] }, kind)]
      : own
  })
}

/** Lists the top-level blocks in order: parts by id, and other blocks by kind. */
export function outlineOf({ blocks }: Holder): string[] {
  return blocks.map((block) => (block.kind === 'part' ? block.id : block.kind))
}

export function partIds(holder: Holder): string[] {
  return blocksIn(holder, 'part').map(({ id }) => id)
}

export function partIn(holder: Holder, id: string): Part {
  const found = blocksIn(holder, 'part').find((part) => part.id === id)
  assert.ok(found, `no part ${id}, only ${partIds(holder).join(', ')}`)
  return found
}

export function tableIn(holder: Holder, label: string): Table {
  const tables = blocksIn(holder, 'table')
  const found = tables.find((table) => table.label === label)
  assert.ok(found, `no table ${label}, only ${tables.map((table) => table.label).join(', ')}`)
  return found
}

/** The cells of a table as plain text. */
export function rowsIn(holder: Holder, label: string): string[][] {
  return tableIn(holder, label).rows.map((row) => row.map(plainText))
}

/** The column names in order of their priority when space is short. */
export function columnsByRank({ columns }: Table): string[] {
  return columns.toSorted((one, other) => one.rank - other.rank).map(({ name }) => name)
}

/** The value of a headline number, followed by its note. */
export function numberIn(holder: Holder, label: string): string {
  const numbers = blocksIn(holder, 'numbers').flatMap((block) => block.numbers)
  const found = numbers.find((number) => number.label === label)
  assert.ok(found, `no number ${label}, only ${numbers.map((number) => number.label).join(', ')}`)
  return `${found.value} (${found.note})`
}

export function factsIn(holder: Holder): Readonly<Record<string, string>> {
  return Object.fromEntries(blocksIn(holder, 'facts').flatMap(({ facts }) => facts))
}

export function warningsIn(holder: Holder): string[] {
  return blocksIn(holder, 'warnings').flatMap(({ warnings }) =>
    warnings.map(({ message }) => message),
  )
}

/** The text blocks and list items as plain text, one per line. */
export function saidIn(holder: Holder): string {
  const texts = blocksIn(holder, 'text').map(({ text }) => text)
  const items = blocksIn(holder, 'list').flatMap(({ items }) =>
    items.flatMap(({ text, notes = [] }) => [text, ...notes]),
  )
  return [...texts, ...items].map(withoutLooks).join('\n')
}

/** Removes the styling from a text. */
export function withoutLooks(text: Text): string {
  if (typeof text === 'string') return text
  return 'text' in text ? text.text : text.map(plainText).join('')
}
