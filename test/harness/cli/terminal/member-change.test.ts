import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { clockTime, memberChange } from '../../../../harness/cli/terminal/member-change.ts'
import { plain } from '../../../../harness/cli/terminal/paint.ts'
import { paintText } from '../../../../harness/cli/terminal/paint-text.ts'

function told(change: Parameters<typeof memberChange>[0]): string {
  return paintText(memberChange(change), plain)
}

const line = {
  event: 'member',
  agent: 'a:1',
  timeNs: 1,
  peer: 'b:2',
  state: 'suspect',
  incarnation: 0,
  why: 'gossip',
  by: 'c:3',
} as const

describe('a membership change', () => {
  test('names the member that reported it', () => {
    assert.equal(told(line), 'b:2 is suspect (gossip, by c:3)')
  })

  test('does not name the agent as its own reporter', () => {
    const own = { ...line, why: 'probe-failed', by: 'a:1' } as const
    assert.equal(told(own), 'b:2 is suspect (probe failed)')
  })

  test('shows a raised incarnation', () => {
    const { by: _, ...rest } = line
    const refuted = { ...rest, state: 'alive', why: 'refuted', incarnation: 2 } as const
    assert.equal(told(refuted), 'b:2 is alive (refuted, incarnation 2)')
  })

  test('omits a reason that repeats the state', () => {
    const { by: _, ...rest } = line
    assert.equal(told({ ...rest, state: 'left', why: 'left' }), 'b:2 is left')
  })
})

test('the time of day is local and to the second', () => {
  assert.equal(clockTime(new Date(2026, 10, 22, 9, 5, 7)), '09:05:07')
})
