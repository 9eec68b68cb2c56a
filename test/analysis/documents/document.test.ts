import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  allCharts,
  asSentence,
  type Block,
  chartsOf,
  type Document,
  part,
  tableOf,
  tellingColumns,
  textOf,
  warningsOf,
  withFiles,
} from '../../../analysis/documents/document.ts'

const table = { columns: [], rows: [] }
const chartOf = (id: string) => ({ id, title: id, summary: '', heightPx: 1, option: {}, table })

describe('empty content', () => {
  test('produces no block', () => {
    assert.equal(textOf(undefined, ''), undefined)
    assert.equal(warningsOf([]), undefined)
    assert.equal(chartsOf([undefined]), undefined)
    assert.equal(tableOf('Agents', { columns: ['agent'], rows: [] }), undefined)
    assert.equal(part('answer', 'x', 'X', [textOf(), undefined]), undefined)
  })

  test('produces no column, except for the first', () => {
    const rows = [
      ['', '–', { text: '' }, '1'],
      ['', '', '–', ''],
    ]
    const shown = tableOf('x', { columns: ['a', 'b', 'c', 'd'], rows })
    assert.ok(shown !== undefined)
    const { columns, rows: cells } = tellingColumns(shown)
    assert.deepEqual(
      columns.map(({ name }) => name),
      ['a', 'd'],
    )
    assert.deepEqual(cells, [
      ['', '1'],
      ['', ''],
    ])
  })
})

test('table columns are numeric, except for the first and those declared as text', () => {
  const data = { columns: ['call', 'calls', 'what'], rows: [['read', '1', 'x']] }
  const holds = (texts?: readonly number[]) =>
    tableOf('x', data, texts && { texts })?.columns.map((column) => column.holds)
  assert.deepEqual(holds(), ['text', 'number', 'number'])
  assert.deepEqual(holds([0, 2]), ['text', 'number', 'text'])
})

test('sentences begin with a capital, unless they begin with a name', () => {
  assert.equal(asSentence('healthy members'), 'Healthy members')
  assert.equal(asSentence('p99 is left out'), 'p99 is left out')
  assert.deepEqual(textOf('one cycle', undefined, 'p99 is high'), {
    kind: 'text',
    text: 'One cycle. p99 is high.',
  })
})

test('charts are found in nested parts', () => {
  const inner = part('detail', 'in', 'In', [chartsOf([chartOf('c')])])
  const blocks: (Block | undefined)[] = [
    chartsOf([chartOf('a'), chartOf('b')]),
    part('answer', 'out', 'Out', [inner]),
  ]
  const ids = allCharts(blocks.filter((block) => block !== undefined)).map(({ id }) => id)
  assert.deepEqual(ids, ['a', 'b', 'c'])
})

test('files are listed in the last part, if there are any', () => {
  const document: Document = { command: 'run', title: 'x', about: [], blocks: [] }
  assert.deepEqual(withFiles(document, []), document)
  const links = [{ label: 'record', path: 'record.json' }]
  assert.deepEqual(withFiles(document, links).blocks, [
    {
      kind: 'part',
      id: 'files',
      title: 'Files',
      weight: 'detail',
      blocks: [{ kind: 'links', links }],
    },
  ])
})
