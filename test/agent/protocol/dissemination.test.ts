import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { Dissemination } from '../../../agent/protocol/dissemination.ts'
import { LIMITS, Refusals } from '../../../agent/protocol/limits.ts'
import type { MemberUpdate } from '../../../agent/protocol/message.ts'

const alive = (member: string, incarnation = 0): MemberUpdate => ({
  member,
  status: 'alive',
  incarnation,
})
const suspect = (member: string, by: string): MemberUpdate => ({
  member,
  status: 'suspect',
  incarnation: 0,
  by,
})

describe('the dissemination queue', () => {
  test('sends the least-transmitted update first', () => {
    const queue = new Dissemination(() => 10, new Refusals())
    queue.add(alive('a'))
    queue.take(10, 5)
    queue.add(alive('b'))
    assert.deepEqual(queue.take(10, 5), [alive('b')])
  })

  test('sends each update a limited number of times and then drops it', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(fc.string(), { maxLength: 30 }),
        fc.integer({ min: 1, max: 8 }),
        fc.integer({ min: 10, max: 100 }),
        (members, transmitsMax, budgetBytes) => {
          const queue = new Dissemination(() => 10, new Refusals())
          for (const member of members) queue.add(alive(member))
          const sent = new Map<string, number>()
          for (let round = 0; 0 < queue.size; round++) {
            const updates = queue.take(budgetBytes, transmitsMax)
            assert.ok(updates.length * 10 <= budgetBytes)
            assert.equal(new Set(updates).size, updates.length)
            for (const { member } of updates) sent.set(member, (sent.get(member) ?? 0) + 1)
            assert.ok(round < 1000)
          }
          assert.ok(members.every((member) => sent.get(member) === transmitsMax))
        },
      ),
    )
  })

  test('replaces an update with one that supersedes it', () => {
    const queue = new Dissemination(() => 10, new Refusals())
    queue.add(alive('a', 1))
    queue.add(alive('a', 2))
    assert.deepEqual(queue.take(100, 3), [alive('a', 2)])
    assert.equal(queue.size, 1)
  })

  test('keeps suspicions from different reporters', () => {
    const queue = new Dissemination(() => 10, new Refusals())
    queue.add(suspect('a', 'x'))
    queue.add(suspect('a', 'y'))
    assert.equal(queue.take(100, 3).length, 2)
    queue.add({ member: 'a', status: 'dead', incarnation: 0, by: 'x' })
    assert.equal(queue.size, 1)
  })

  test('skips an update that does not fit, and keeps it for a message with more room', () => {
    const queue = new Dissemination(
      (update) => (update.member === 'large' ? 90 : 10),
      new Refusals(),
    )
    queue.add(alive('small'))
    queue.add(alive('large'))
    assert.deepEqual(queue.take(50, 3), [alive('small')])
    assert.deepEqual(queue.take(95, 3), [alive('large')])
  })

  test('evicts the most-transmitted update when it is full', () => {
    const refusals = new Refusals()
    const queue = new Dissemination(() => 10, refusals)
    queue.add(alive('sent'))
    queue.take(10, 5)
    for (let index = 0; index < LIMITS.news; index++) queue.add(alive(`m${index}`))
    assert.equal(queue.size, LIMITS.news)
    assert.equal(queue.has('sent'), false)
    assert.equal(refusals.counts.news, 1)
  })
})
