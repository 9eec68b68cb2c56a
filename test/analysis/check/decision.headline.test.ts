import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countsOfCheck, decideCheck } from '../../../analysis/check/decision.ts'

const caseOf = (name: string, result: string, status?: string) => ({
  name,
  result,
  runs: [],
  observed: 'it hung',
  ...(status && { against: { status } }),
})
const [CRASH, EXCUSED] = [caseOf('crash', 'passed'), caseOf('cut-link', 'not-guaranteed')]

for (const [cases, against, outcome, named] of [
  [[CRASH], undefined, 'passed', 'crash'],
  [[CRASH, EXCUSED], undefined, 'passed', 'crash cut-link'],
  [[EXCUSED], undefined, 'inconclusive', 'cut-link --case'],
  [[CRASH, caseOf('cut-link', 'failed', 'known')], { name: 'main' }, 'passed', 'main cut-link'],
  [[CRASH, caseOf('cut-link', 'inconclusive')], undefined, 'inconclusive', 'cut-link'],
  [[CRASH, caseOf('cut-link', 'failed')], undefined, 'failed', 'cut-link --case cut-link'],
] as const) {
  test(`the headline of a check that is ${outcome} is one sentence with ${named}`, () => {
    const decision = decideCheck({ cases, against, durationS: 9, warnings: [] } as never)
    const names = decision.text.match(/crash|cut-link|main|--case/g)?.join(' ')
    assert.deepEqual([decision.outcome, names], [outcome, named])
    assert.doesNotMatch(decision.text, /\. /)
    assert.equal(decision.text.includes('; '), outcome !== 'passed', 'its next step')
  })
}

test('the counts of a check have its cases and its random runs', () => {
  const random = { ...caseOf('random', 'passed'), random: { judged: 25, schedules: 30 } }
  const text = countsOfCheck({ cases: [CRASH, EXCUSED, random], durationS: 9 } as never)
  assert.deepEqual(text.match(/\d+/g)?.slice(0, 5), ['1', '1', '25', '30', '9'])
})
