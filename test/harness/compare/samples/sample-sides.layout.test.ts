import assert from 'node:assert/strict'
import { test } from 'node:test'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { compareTexts } from '../../../support/compared-texts.ts'

test("a table's layout does not displace the names of removed benchmarks from the summary", async () => {
  const comparison = await compareTexts('4\n5', '4\n5')
  const warnings = [
    { code: 'table-layout', message: 'By name', advice: null },
    { code: 'unmatched-series', message: 'Only in old', advice: null },
  ] as const
  const { blocks } = storedComparisonDocument({ ...comparison, warnings })
  const summary = JSON.stringify(blocks.filter(({ kind }) => kind !== 'part'))
  assert.match(summary, /By name.*Only in old/)
})
