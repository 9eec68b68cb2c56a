import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { type Member, newMember } from '../../../agent/protocol/member.ts'
import { RoundRobin } from '../../../agent/protocol/round-robin.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'

function membersOf(size: number): Member[] {
  return Array.from({ length: size }, (_, index) =>
    newMember({ member: `m${index}`, status: 'alive', incarnation: 0 }),
  )
}

test('every member is probed exactly once a round', async () => {
  await fc.assert(
    fc.property(fc.integer(), fc.integer({ min: 1, max: 30 }), (seed, size) => {
      const order = new RoundRobin('probeIndex', seededRandom(seed, 0))
      const members = membersOf(size)
      for (const member of members) order.add(member)
      for (let round = 0; round < 3; round++) {
        const probed = members.map(() => order.next())
        assert.deepEqual(new Set(probed), new Set(members))
      }
    }),
  )
})

test('two probes of a target are never more than 2n − 1 apart', () => {
  const order = new RoundRobin('probeIndex', seededRandom(4, 0))
  const size = 10
  for (const member of membersOf(size)) order.add(member)
  const last = new Map<Member | undefined, number>()
  for (let at = 0; at < 5000; at++) {
    const target = order.next()
    const before = last.get(target)
    if (before !== undefined) assert.ok(at - before <= 2 * size - 1)
    last.set(target, at)
  }
})

test('a newcomer is probed within the round that it came into, or the next', () => {
  const order = new RoundRobin('probeIndex', seededRandom(9, 0))
  const [newcomer, ...members] = membersOf(7) as [Member, ...Member[]]
  for (const member of members) order.add(member)
  order.next()
  order.add(newcomer)
  const probed = Array.from({ length: 13 }, () => order.next())
  assert.ok(probed.includes(newcomer))
})

test('a removed member is not probed again, and no other member loses its turn', () => {
  const order = new RoundRobin('probeIndex', seededRandom(2, 0))
  const members = membersOf(5)
  for (const member of members) order.add(member)
  const first = [order.next(), order.next()]
  order.remove(first[0] as Member)
  const rest = [order.next(), order.next(), order.next()]
  assert.deepEqual(new Set([...first, ...rest]), new Set(members))
})

test('an empty order has no next target', () => {
  assert.equal(new RoundRobin('probeIndex', Math.random).next(), undefined)
})

test('adding, choosing and removing each touch at most three members, in an order of any size', () => {
  const order = new RoundRobin('probeIndex', seededRandom(3, 0))
  const touched = new Set<Member>()
  const members = membersOf(1000).map(
    (member) =>
      new Proxy(member, {
        get: (target, key) => touched.add(target) && Reflect.get(target, key),
        set: (target, key, value) => touched.add(target) && Reflect.set(target, key, value),
      }),
  )
  const mostTouchedBy = (operation: (member: Member) => unknown, some = members): number =>
    Math.max(
      ...some.map((member) => {
        touched.clear()
        operation(member)
        return touched.size
      }),
    )
  assert.equal(
    mostTouchedBy((member) => order.add(member), members.slice(0, 900)),
    1,
  )
  assert.equal(
    mostTouchedBy(() => order.next(), members.slice(0, 500)),
    2,
  )
  assert.equal(
    mostTouchedBy((member) => order.add(member), members.slice(900)),
    2,
  )
  assert.equal(
    mostTouchedBy((member) => order.remove(member)),
    3,
  )
})
