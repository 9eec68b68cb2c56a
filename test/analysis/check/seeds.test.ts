import assert from 'node:assert/strict'
import { test } from 'node:test'
import { overallResult } from '../../../analysis/check/result.ts'
import { decisiveRun } from '../../../analysis/check/seeds.ts'

const run = (result, reason = null) => ({ judgement: { result, reason } })
const [passed, failed, exempt] = [
  run('passed'),
  run('failed', 'flood'),
  run('not-guaranteed', 'leak'),
]
const [idle, broken] = [run('inconclusive', 'no-effect'), run('inconclusive', 'incomplete')]

test('one failing seed fails a case, and a pass needs every seed', () => {
  for (const [runs, expected] of [
    [[passed, passed, passed], passed],
    [[passed, broken, failed], failed],
    [[failed], failed],
    [[passed, passed], undefined],
    [[passed, broken, passed], broken],
    [[passed, exempt, passed], exempt],
    [[idle, passed, idle], passed],
    [[idle, idle, idle], idle],
  ])
    assert.equal(decisiveRun(runs, 3), expected)
})

test('a check in which nothing could be simulated has not passed', () => {
  const skipped = { result: 'not-simulated' }
  assert.equal(overallResult([skipped]), 'inconclusive')
  assert.equal(overallResult([skipped, passed.judgement]), 'passed')
})
