import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Accusations } from '../../../../analysis/metrics/detection/accusations.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'

function change(atS: number, agent: string, status: ViewChange['status']): ViewChange {
  return { atS, agent, member: 'd', status, incarnation: null, why: null, by: null }
}

function deaths(...changes: ViewChange[]): number | null {
  const accusations = new Accusations(1)
  accusations.take(changes, [])
  return accusations.conclude([]).falsePositives.deaths
}

describe('without reported incarnations', () => {
  const first = [change(1, 'a', 'dead'), change(1.1, 'b', 'dead')]
  const back = [change(2, 'a', 'alive'), change(2.1, 'b', 'alive')]

  test('a false death that all agents repeat counts once', () => {
    assert.equal(deaths(...first), 1)
  })

  test('a member that was seen alive again can die falsely once more', () => {
    assert.equal(deaths(...first, ...back, change(3, 'b', 'dead'), change(3.1, 'a', 'dead')), 2)
  })

  test('an update soon after a member returned may be stale, and is not a false positive', () => {
    const accusations = new Accusations(1)
    const outage = { member: 'd', kind: 'crash', fromS: 0, toS: 5 } as const
    accusations.take([change(5.5, 'a', 'dead')], [outage])
    assert.equal(accusations.conclude([outage]).falsePositives.deaths, 0)
  })
})
