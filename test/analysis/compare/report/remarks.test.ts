import assert from 'node:assert/strict'
import { test } from 'node:test'
import { remarksOf } from '../../../../analysis/compare/report/remarks.ts'

test('undecided counts are a warning, except beside a regression', () => {
  const flaws = [{ kind: 'cost-undecided', message: 'the counted runs differ', advice: null }]
  const comparison = { verdict: 'equivalent', metrics: [], warnings: [], flaws }
  const warnings = (mark) => remarksOf(comparison, { mark, sentence: '' }).summary.length
  assert.deepEqual(['attention', 'bad'].map(warnings), [1, 0])
})
