import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Table, tableOf } from '../../../../analysis/documents/document.ts'
import { tableHtml } from '../../../../analysis/documents/render/html-table.ts'

test('several intervals go below their values, and the headings still match the cells', () => {
  const columns = ['name', 'a', '95 % CI', 'b', '95 % CI']
  const table = tableOf('t', { columns, rows: [['x', '1', '0 … 2', '5', '4 … 6']] })
  const { text } = tableHtml(table as Table)
  const contents = (cell: RegExp) =>
    [...text.matchAll(cell)].map(([, one]) => one.replace(/\s/g, ''))
  assert.deepEqual(contents(/<th scope="col"[^>]*>(.*?)<\/th>/g), ['name', 'a', 'b'])
  assert.deepEqual(contents(/<td[^>]*>(.*?)<\/td>/g), [
    '1<small>0…2</small>',
    '5<small>4…6</small>',
  ])
})
