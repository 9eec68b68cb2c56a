import assert from 'node:assert/strict'
import { test } from 'node:test'
import { remarksOf } from '../../../../analysis/compare/report/remarks.ts'

test('undecided counts are a warning, except beside a regression', () => {
  const flaws = [{ kind: 'cost-undecided', message: 'the counted runs differ', advice: null }]
  const comparison = { verdict: 'equivalent', metrics: [], warnings: [], flaws }
  const warnings = (mark) => remarksOf(comparison, { mark, sentence: '' }).summary.length
  assert.deepEqual(['attention', 'bad'].map(warnings), [1, 0])
})

test('a changed default in the headline is not also a warning of different settings', () => {
  const changed = { kind: 'default-changed', message: 'a default changes', advice: null }
  const warnings = [{ code: 'different-settings-suspicion-s', message: 'it differs', advice: null }]
  const decision = { mark: 'attention', sentence: changed.message }
  const shown = (flaws) =>
    remarksOf({ verdict: 'equivalent', metrics: [], warnings, flaws }, decision).summary.length
  assert.deepEqual([[], [changed]].map(shown), [1, 0])
})

test('failed runs are no warning if they are all starts of the candidate', () => {
  const warnings = [{ code: 'run-failed', message: 'block 1 failed', advice: null }]
  const countOf = (failed) => ({ runs: 5, failed, exited: failed, example: { isAtStart: true } })
  const shown = (base, candidate) => {
    const failures = { base: countOf(base), candidate: countOf(candidate), blamed: 'candidate' }
    const comparison = { verdict: 'regression', metrics: [], warnings, flaws: [], failures }
    return remarksOf(comparison, { mark: 'bad', sentence: '' }).summary.length
  }
  assert.deepEqual([shown(0, 5), shown(0, 4), shown(1, 5)], [0, 1, 1])
})

test('a regression does not come with the advice to measure more for a verdict', () => {
  const warnings = [{ code: 'too-few-runs', message: 'a verdict needs at least 6', advice: null }]
  const comparison = { verdict: 'regression', metrics: [], options: {}, warnings, flaws: [] }
  const isShown = (mark) =>
    JSON.stringify(remarksOf(comparison, { mark, sentence: '' })).includes('at least 6')
  assert.deepEqual(['attention', 'bad'].map(isShown), [true, false])
})
