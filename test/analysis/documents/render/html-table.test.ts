import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Table } from '../../../../analysis/documents/document.ts'
import { tableHtml } from '../../../../analysis/documents/render/html-table.ts'

const TABLE: Table = {
  kind: 'table',
  label: 'Agents',
  columns: [
    { name: 'agent', holds: 'text', rank: 0 },
    { name: 'p99', holds: 'number', rank: 0 },
    { name: 'p50', holds: 'number', rank: 9 },
  ],
  rows: [
    ['a', '–', { text: '1 ms', tone: 'bad', sortBy: 0.001 }],
    ['b', '', '2 ms'],
  ],
}

describe('a table as HTML', () => {
  test('has column and row headings, and distinguishes numbers from text', () => {
    const text = tableHtml(TABLE).text
    assert.match(
      text,
      /^<div class="scroll" role="region" aria-label="Agents" tabindex="0"><table>/,
    )
    assert.match(
      text,
      /<th scope="col" class="text">agent<\/th><th scope="col" class="number">p50</,
    )
    assert.match(
      text,
      /<tr><th scope="row" class="text">b<\/th><td class="number">2\u00a0ms<\/td><\/tr>/,
    )
  })

  test('omits empty columns, but never rows', () => {
    assert.doesNotMatch(tableHtml(TABLE).text, /p99/)
    const rows = Array.from({ length: 500 }, (_, index) => [String(index), '', ''])
    const text = tableHtml({ ...TABLE, rows, rowsShort: 5, more: 'and 3 more' }).text
    assert.equal(text.match(/<tr>/g)?.length, 501)
    assert.match(text, /<p class="muted after">and 3 more<\/p>$/)
  })

  test('has sort keys in a sortable table', () => {
    const text = tableHtml({ ...TABLE, isSortable: true }).text
    assert.match(text, /<table data-sortable>/)
    assert.match(text, /aria-sort="none"><button type="button">p50<\/button>/)
    assert.match(text, /<td class="number" data-sort="0\.001"><span class="bad">1\u00a0ms<\/span>/)
    assert.doesNotMatch(tableHtml(TABLE).text, /aria-sort|<button/)
  })
})
