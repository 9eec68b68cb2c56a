import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decideCheck, markOfCase, markOfCheck } from '../../../analysis/check/decision.ts'

const caseOf = (result, more = {}) => ({
  name: 'crash',
  result,
  reason: null,
  observed: '',
  runs: [],
  ...more,
})
const PASSED = caseOf('passed')
const voided = (reason, ...runs) =>
  caseOf('inconclusive', { reason, runs: runs.map((one) => ({ reason: one })) })
const random = (more = {}, result = 'passed') =>
  caseOf(result, { random: { judged: 25, schedules: 25, failures: [], caveat: null, ...more } })
const against = (more = {}) => ({ against: { name: 'main', ...more } })
const RATES = { commit: { failed: 0, runs: 4 }, base: { failed: 4, runs: 4 } }
const attributed = (result, status) => caseOf(result, { against: { status, ...RATES } })

for (const [name, cases, more, ...expected] of [
  ['a passed case', [PASSED], {}, 'good', 'passed', 0],
  ['no case', [], {}, 'attention', 'inconclusive', 3],
  ['a fixed case', [attributed('passed', 'fixed')], against(), 'good', 'passed', 0],
  ['only a known failure', [attributed('failed', 'known')], against(), 'attention', 'unproven', 0],
  ['a failure that was never compared', [PASSED, caseOf('failed')], against(), 'bad', 'failed', 99],
  ['one usable run of the base', [PASSED], against({ usableRuns: 1 }), 'good', 'passed', 0],
  ['no usable run of the base', [PASSED], against({ usableRuns: 0 }), 'good', 'passed', 0],
  ['only a case that never ran', [voided('interrupted')], {}, 'attention', 'inconclusive', 1],
  [
    'a usable earlier run',
    [voided('cpu-shortage', 'cpu-shortage', null)],
    {},
    'attention',
    'inconclusive',
    3,
  ],
  ['one usable case of two', [voided('incomplete'), PASSED], {}, 'attention', 'inconclusive', 3],
  ['only the random case', [random()], {}, 'good', 'passed', 0],
  [
    'a caveat of the random case',
    [PASSED, random({ caveat: 'too few runs' })],
    {},
    'attention',
    'inconclusive',
    3,
  ],
  [
    'usable runs of the random case alone',
    [voided('incomplete'), random()],
    {},
    'attention',
    'inconclusive',
    1,
  ],
  [
    'usable runs of the fixed cases alone',
    [PASSED, random({ judged: 0 }, 'inconclusive')],
    {},
    'attention',
    'inconclusive',
    1,
  ],
]) {
  test(`a check with ${name} is ${expected.join(', ')}`, () => {
    const check = { cases, durationS: 1, interrupted: false, ...more }
    const { outcome, exitCode } = decideCheck(check)
    assert.deepEqual([markOfCheck(check), outcome, exitCode], expected)
  })
}

test('only a case that passed has a ✓', () => {
  assert.deepEqual(
    ['passed', 'failed', 'inconclusive', 'not-guaranteed', 'not-simulated'].map(markOfCase),
    ['good', 'bad', 'attention', 'attention', 'attention'],
  )
})

test('the lists of failed and undecided cases follow the attribution', () => {
  const statuses = ['new', 'known', 'flaky', 'inconclusive']
  const cases = statuses.map((status) => ({ ...attributed('failed', status), name: status }))
  const { failed, undecided } = decideCheck({ cases, durationS: 1, ...against() })
  assert.deepEqual([failed, undecided], [['new'], ['inconclusive']])
})
