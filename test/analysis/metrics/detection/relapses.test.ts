import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Accusations } from '../../../../analysis/metrics/detection/accusations.ts'
import { outagesOf } from '../../../../analysis/metrics/detection/outages.ts'
import { relapseWarnings } from '../../../../harness/run/record/run-warnings.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { says } from '../../../support/view-script.ts'

const GRACE_S = 10
const CRASH = faultOf('crash', 'a', 1, 4)
const about = (agent, status, atS, incarnation = null) =>
  says(agent, 'a', status, atS, { incarnation })
const RELAPSE = [about('b', 'dead', 3), about('b', 'alive', 5), about('b', 'dead', 10)]

function judge(changes, faults = [CRASH], endS = 60) {
  const accusations = new Accusations(GRACE_S)
  accusations.take(changes, outagesOf(faults), endS)
  const { deaths } = accusations.conclude(outagesOf(faults)).falsePositives
  return { deaths, relapses: accusations.relapses.found }
}

test('a death of a member that was seen alive after its restart is a finding, and no false positive', () => {
  const { deaths, relapses } = judge([...RELAPSE, about('b', 'dead', 11)])
  assert.equal(deaths, 0)
  assert.deepEqual(relapses, { count: 1, first: { agent: 'b', member: 'a', afterRestartS: 6 } })
  assert.deepEqual(
    relapseWarnings(relapses).map(({ code }) => code),
    ['deaths-unjudged'],
  )
})

test('a death after the time for stale updates is a false positive instead', () => {
  assert.deepEqual(judge([about('b', 'alive', 5), about('b', 'dead', 14)]), {
    deaths: 1,
    relapses: undefined,
  })
})

for (const [name, changes, faults, endS] of [
  [
    'a late detection of the crash',
    [about('b', 'alive', 0), about('c', 'alive', 4.5), about('b', 'dead', 5)],
  ],
  [
    'the death of a predecessor at the same address',
    [about('a', 'alive', 5), about('a', 'dead', 8)],
  ],
  ['the detection of the next crash', RELAPSE, [CRASH, faultOf('crash', 'a', 8, 12)]],
  ['a late detection of the next crash', RELAPSE, [CRASH, faultOf('crash', 'a', 6, 9)]],
  ['a death after a pause', RELAPSE, [faultOf('pause', 'a', 1, 4)]],
  [
    'a death of the old incarnation',
    [about('b', 'dead', 3, 0), about('b', 'alive', 5, 1), about('b', 'dead', 6, 0)],
  ],
  ['a death after the measurement', RELAPSE, [CRASH], 9],
]) {
  test(`${name} is no finding`, () => {
    assert.deepEqual(relapseWarnings(judge(changes, faults, endS).relapses), [])
  })
}
