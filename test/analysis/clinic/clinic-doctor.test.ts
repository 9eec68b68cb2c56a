/** clinic doctor's conclusion. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseClinicConclusion } from '../../../analysis/clinic/clinic-doctor.ts'

test('reads the category and the flagged metrics from the embedded data', () => {
  const script = 'show(data.analysis.issueCategory)'
  const issues = { delay: 'performance', cpu: 'none', memory: { heapUsed: 'performance' } }
  assert.deepEqual(
    parseClinicConclusion(script + JSON.stringify({ issues, issueCategory: 'gc' })),
    { category: 'gc', flagged: ['delay', 'heapUsed'] },
  )
  assert.equal(parseClinicConclusion(script), undefined)
})
