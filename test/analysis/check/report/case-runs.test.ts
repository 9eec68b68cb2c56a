import assert from 'node:assert/strict'
import { test } from 'node:test'
import { caseRunsChart } from '../../../../analysis/check/report/case-runs.ts'

const caseOf = (name, ...results) => ({ name, runs: results.map((result) => ({ result })) })

test('the runs of each case are counted by result, and cases without runs are left out', () => {
  const cases = [
    caseOf('crash', 'failed', 'passed', 'failed'),
    caseOf('churn', 'passed'),
    caseOf('restart'),
  ]
  const { option, table } = caseRunsChart(cases)
  assert.deepEqual(
    option.series.map(({ name, data }) => [name, data]),
    [
      ['failed', [2, 0]],
      ['passed', [1, 1]],
    ],
  )
  assert.deepEqual(table.rows, [
    ['crash', '2', '1'],
    ['churn', '0', '1'],
  ])
  assert.equal(caseRunsChart([caseOf('restart')]), undefined)
})
