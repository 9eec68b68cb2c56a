import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Accusations } from '../../../../analysis/metrics/detection/accusations.ts'
import { outagesOf } from '../../../../analysis/metrics/detection/outages.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { says } from '../../../support/view-script.ts'

const GRACE_S = 5
const END_S = 60
type Faults = Parameters<typeof outagesOf>[0]

function conclude(changes: readonly ViewChange[], faults: Faults = []) {
  const found = new Accusations(GRACE_S)
  found.take(changes, outagesOf(faults), END_S)
  return found.conclude(outagesOf(faults))
}

const judge = (changes: readonly ViewChange[], faults?: Faults) =>
  conclude(changes, faults).accusations

describe('an accusation of a healthy member', () => {
  test('counts once however many agents repeat it, and ends when the last of them drops it', () => {
    const by = { by: 'b' }
    const { accusations, falsePositives } = conclude([
      says('b', 'a', 'suspect', 10, by),
      says('c', 'a', 'suspect', 10.1, by),
      says('b', 'a', 'alive', 10.4, { incarnation: 1 }),
      says('c', 'a', 'alive', 10.6, { incarnation: 1 }),
    ])
    assert.deepEqual(accusations, [
      { member: 'a', by: 'b', startedAtS: 10, endedAtS: 10.6, outcome: 'refuted' },
    ])
    assert.deepEqual(falsePositives, { suspicions: 1, deaths: 0 })
  })

  test('is confirmed when any agent declares the member dead, and spreading the death adds nothing', () => {
    const by = { by: 'b' }
    const { accusations, falsePositives } = conclude([
      says('b', 'a', 'suspect', 10, by),
      says('b', 'a', 'dead', 12, by),
      says('c', 'a', 'dead', 12.1, by),
      says('d', 'a', 'dead', 12.2, { by: 'c' }),
    ])
    assert.equal(accusations.length, 1)
    assert.equal(accusations[0]?.outcome, 'confirmed')
    assert.equal(accusations[0]?.endedAtS, 12)
    assert.deepEqual(falsePositives, { suspicions: 1, deaths: 1 })
  })

  test('is counted per accuser and per incarnation', () => {
    const accusations = judge([
      says('b', 'a', 'suspect', 10),
      says('c', 'a', 'suspect', 10.2),
      says('b', 'a', 'alive', 11, { incarnation: 1 }),
      says('c', 'a', 'alive', 11, { incarnation: 1 }),
      says('b', 'a', 'suspect', 20, { incarnation: 1 }),
    ])
    assert.deepEqual(
      accusations.map(({ by, startedAtS, outcome }) => [by, startedAtS, outcome]),
      [
        ['b', 10, 'refuted'],
        ['c', 10.2, 'refuted'],
        ['b', 20, 'open'],
      ],
    )
  })

  test('is superseded by a real crash of the member, and is not a false death', () => {
    const accusations = judge(
      [says('b', 'a', 'suspect', 10), says('b', 'a', 'dead', 12)],
      [faultOf('crash', 'a', 11)],
    )
    assert.deepEqual(accusations, [
      { member: 'a', by: 'b', startedAtS: 10, endedAtS: 11, outcome: 'superseded' },
    ])
  })

  test('is no longer open once the agent that held it has crashed', () => {
    const accusations = judge([says('b', 'a', 'suspect', 10)], [faultOf('crash', 'b', 11)])
    assert.equal(accusations[0]?.outcome, 'superseded')
  })

  test('is superseded by a graceful leave of the member', () => {
    const accusations = judge([says('b', 'a', 'suspect', 10), says('b', 'a', 'left', 12)])
    assert.equal(accusations[0]?.outcome, 'superseded')
    assert.equal(accusations[0]?.endedAtS, 12)
  })
})

describe('it is not a false positive', () => {
  const faults = [faultOf('crash', 'a', 10, 20)]

  test('to suspect a member that is down', () => {
    assert.deepEqual(judge([says('b', 'a', 'suspect', 11), says('b', 'a', 'dead', 13)], faults), [])
  })

  test('to repeat a stale update about its old incarnation soon after its return', () => {
    const known = says('b', 'a', 'alive', -1)
    assert.deepEqual(judge([known, says('c', 'a', 'dead', 21)], faults), [])
    assert.equal(judge([known, says('c', 'a', 'dead', 26)], faults).length, 1)
  })

  test('unless the update is about its new incarnation', () => {
    const changes = [says('b', 'a', 'alive', -1), says('b', 'a', 'suspect', 21, { incarnation: 1 })]
    assert.equal(judge(changes, faults).length, 1)
  })

  test('if it began outside the measurement', () => {
    assert.deepEqual(judge([says('b', 'a', 'suspect', -0.5), says('b', 'c', 'suspect', 61)]), [])
  })
})
