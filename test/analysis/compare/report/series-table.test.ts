import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seriesTable } from '../../../../analysis/compare/report/series-table.ts'
import { plainText } from '../../../../analysis/documents/document.ts'
import { table } from '../../../../harness/cli/terminal/table.ts'
import { compareTexts, goLines } from '../../../support/compared-texts.ts'

test('at 80 columns, a long name keeps both ends and leaves room for both values', async () => {
  const suite = (timeNs: number): string =>
    [10, 20]
      .map((count) =>
        goLines(`Merge${'RemoteState'.repeat(6)}/members=${count}`, new Array(6).fill(timeNs)),
      )
      .join('')
  const { columns, rows } = seriesTable(await compareTexts(suite(100), suite(200))) ?? assert.fail()
  const lines = table(
    columns.map((column) => ({ ...column, header: column.name, align: 'left' })),
    rows.map((row) => row.map(plainText)),
    { columns: 80 },
  )
  assert.match(lines[1] ?? '', /^Merge\w+…\w+\/members=10 +100 ns +200 ns .*regression$/)
  assert.ok(lines.every(({ length }) => length <= 80))
})
