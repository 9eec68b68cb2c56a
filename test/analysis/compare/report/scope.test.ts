import assert from 'node:assert/strict'
import { test } from 'node:test'
import { comparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { stagesText, workloadText } from '../../../../analysis/compare/report/scope.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

test('the title names the stages that ran', () => {
  const view = sampleView({ change: 0 })
  assert.match(comparisonDocument(view).title, / → .* · timed$/)
  const cost = { phases: [] }
  for (const [fields, stages] of [
    [{ cost, isTraced: true }, 'counted, timed, traced'],
    [{ cost, metrics: [] }, 'counted'],
    [{ cost, isIdentical: true }, ''],
    [{ cost, isTraced: true, isStored: true }, 'stored results'],
  ])
    assert.equal(stagesText({ ...view.comparison, ...fields }), stages)
})

test('the scope says for how long members were timed, if the comparison has recorded that', () => {
  const textFor = (steadyDurationS) => workloadText({ steadyMembers: 4, steadyDurationS })
  assert.match(textFor(3.04), /^Timed for 3 s per run in healthy clusters of 4 members/)
  assert.match(textFor(undefined), /^Timed in healthy clusters of 4 members/)
})
