import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemberList } from '../../../agent/protocol/member-list.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { addresses, update } from '../../support/protocol-steps.ts'

function listOf(count: number) {
  const list = new MemberList(seededRandom(1, 0))
  const members = addresses(count).map((address) => list.add(update(address, 'alive')))
  return { list, members }
}

test('the size counts every status, and the active count only live members and the agent', () => {
  const { list, members } = listOf(5)
  for (const [at, status] of (['suspect', 'dead', 'left'] as const).entries())
    list.setStatus(members[at], status, 1)
  assert.deepEqual([list.size, list.activeCount], [5, 4])
})

test('only verified, active members are gossiped to, and only active ones are probed', () => {
  const { list, members } = listOf(4)
  const [revived, unverified, verifiedWhenDead, removed] = members
  for (const member of [revived, removed]) list.setVerified(member)
  for (const member of [revived, unverified, verifiedWhenDead]) list.setStatus(member, 'dead', 0)
  list.setVerified(verifiedWhenDead)
  for (const member of [revived, unverified]) list.setStatus(member, 'alive', 1)
  list.remove(removed)
  assert.deepEqual(list.nextGossipTargets(4), [revived])
  assert.deepEqual(new Set(list.choose(4, () => true)), new Set([revived, unverified]))
  assert.equal(
    list.chooseGone((member) => member !== verifiedWhenDead),
    undefined,
  )
  list.remove(verifiedWhenDead)
  assert.equal(
    list.chooseGone(() => true),
    undefined,
  )
})

test('a choice is complete even if few members qualify, and never repeats one', () => {
  const { list, members } = listOf(200)
  const wanted = members.slice(0, 10)
  for (let round = 0; round < 20; round++) {
    const chosen = list.choose(4, (member) => wanted.includes(member))
    assert.deepEqual([chosen.length, new Set(chosen).intersection(new Set(wanted)).size], [4, 4])
  }
})

test('the last 64 verified members that were reaped while dead are remembered until they return', () => {
  const { list, members } = listOf(68)
  for (const [at, member] of members.entries()) {
    if (at !== 66) list.setVerified(member)
    list.remove(list.setStatus(member, at === 67 ? 'left' : 'dead', 0))
  }
  list.add(update(members[65].address, 'alive'))
  assert.deepEqual([...list.former], addresses(65).slice(2))
})
