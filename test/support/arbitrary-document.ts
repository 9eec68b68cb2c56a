/** Generates report documents with every kind of block, for property tests of the renderers. */
import * as fc from 'fast-check'
import type {
  Block,
  Cell,
  Document,
  Piece,
  Table,
  Text,
} from '../../analysis/documents/document.ts'
import { HOSTILE } from './hostile-record.ts'

/** Untrusted text, including injection attempts. */
const foreignText = fc.oneof(
  fc.constant(HOSTILE),
  fc.string({ unit: 'binary', maxLength: 12 }),
  fc.constantFrom('', 'RTT p50', '84.2 µs', '`', '\\', '|', '- x', '1. x', '@all', '#1', 'a\nb'),
)

/** `text` generates the value of every free-text field in the document. */
export function arbitraryDocument(text = foreignText): fc.Arbitrary<Document> {
  const tone = fc.constantFrom('good' as const, 'attention' as const, 'bad' as const)
  const look = fc.constantFrom('strong' as const, 'quiet' as const, 'code' as const)
  const styled = fc.record({ text, tone, look }, { requiredKeys: ['text'] })
  const piece: fc.Arbitrary<Piece> = fc.oneof(text, styled)
  const words: fc.Arbitrary<Text> = fc.oneof(piece, some(piece))
  const doubts = some(fc.record({ message: text, advice: fc.option(text) }))
  const number = fc.record({ label: text, value: text, note: text, alarming: fc.boolean() })
  const bar = fc.record({
    label: text,
    of: text,
    startS: fc.double({ min: -1, max: 1, noNaN: true }),
    durationS: fc.double({ min: 0, max: 1, noNaN: true }),
    depth: fc.nat(6),
    ok: fc.boolean(),
    detail: text,
  })
  const chart = fc.record({
    id: text,
    title: text,
    summary: text,
    heightPx: fc.constant(200),
    option: fc.record({ title: text }),
    table: fc.record({ columns: fc.tuple(text, text), rows: some(fc.tuple(text, text)) }),
  })
  const { block } = fc.letrec<{ block: Block }>((tie) => ({
    block: fc.oneof(
      { maxDepth: 2 },
      fc.record({ kind: fc.constant('text'), text: words }),
      fc.record({ kind: fc.constant('code'), lines: some(text) }),
      fc.record({ kind: fc.constant('numbers'), numbers: some(number) }),
      fc.record({ kind: fc.constant('facts'), facts: some(fc.tuple(text, text)) }),
      fc.record({
        kind: fc.constant('list'),
        items: some(fc.record({ text: words, notes: some(words) }, { requiredKeys: ['text'] })),
      }),
      fc.record({ kind: fc.constant('warnings'), warnings: doubts }),
      fc.record({
        kind: fc.constant('links'),
        links: some(fc.record({ label: text, path: text })),
      }),
      arbitraryTable(text, piece),
      fc.record({
        kind: fc.constant('timelines'),
        timelines: some(fc.record({ title: words, bars: some(bar), note: text })),
        legend: text,
      }),
      fc.record({
        kind: fc.constant('charts'),
        charts: some(chart),
        inWords: some(tie('block')),
      }),
      fc.record({
        kind: fc.constant('part'),
        id: text,
        title: text,
        weight: fc.constantFrom('answer', 'detail', 'reference'),
        blocks: some(tie('block')),
      }),
    ) as fc.Arbitrary<Block>,
  }))
  return fc.record(
    {
      command: text,
      title: text,
      verdict: fc.record({ tone, word: text, text }, { requiredKeys: ['tone', 'text'] }),
      about: some(text),
      blocks: some(block),
      note: text,
    },
    { requiredKeys: ['command', 'title', 'about', 'blocks'] },
  )
}

function arbitraryTable(
  text: fc.Arbitrary<string>,
  piece: fc.Arbitrary<Piece>,
): fc.Arbitrary<Table> {
  const column = fc.record({
    name: text,
    holds: fc.constantFrom('text' as const, 'number' as const),
    rank: fc.nat(3),
  })
  return fc.array(column, { minLength: 1, maxLength: 4 }).chain((columns) => {
    const row: fc.Arbitrary<Cell[]> = fc.array(piece, {
      minLength: columns.length,
      maxLength: columns.length,
    })
    return fc.record(
      {
        kind: fc.constant('table' as const),
        label: text,
        columns: fc.constant(columns),
        rows: some(row),
        rowsShort: fc.nat(3),
        more: text,
        isSortable: fc.boolean(),
      },
      { requiredKeys: ['kind', 'label', 'columns', 'rows'] },
    )
  })
}

function some<T>(one: fc.Arbitrary<T>): fc.Arbitrary<T[]> {
  return fc.array(one, { maxLength: 3 })
}
