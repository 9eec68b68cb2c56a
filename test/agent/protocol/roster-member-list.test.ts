/** A list backed by a roster must behave like an ordinary list with the same members, while storing less. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { Member } from '../../../agent/protocol/member.ts'
import { MemberList } from '../../../agent/protocol/member-list.ts'
import type { MemberUpdate, Status } from '../../../agent/protocol/message.ts'
import { expandState, Roster } from '../../../agent/protocol/roster.ts'
import { RosterMemberList } from '../../../agent/protocol/roster-member-list.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'

const SIZE = 12
const ADDRESSES = Array.from({ length: SIZE }, (_, at) => `m${at}`)
const [SELF = '', ...OTHERS] = ADDRESSES
const NEWCOMERS = ['new1', 'new2']

const anyChange = fc.record({
  member: fc.constantFrom(...OTHERS, ...NEWCOMERS),
  to: fc.constantFrom<Status | 'forgotten'>('alive', 'suspect', 'dead', 'left', 'forgotten'),
  incarnation: fc.nat(3),
})
type Change = typeof anyChange extends fc.Arbitrary<infer T> ? T : never

function apply(list: MemberList, { member, to, incarnation }: Change): void {
  const known = list.get(member)
  if (known === undefined) {
    if (to === 'alive') list.setVerified(list.add({ member, status: to, incarnation }))
  } else if (to !== 'forgotten') list.setStatus(known, to, incarnation)
  else if (known.status === 'dead' || known.status === 'left') list.remove(known)
}

function lists(changes: readonly Change[]): [MemberList, MemberList] {
  const met = new MemberList(seededRandom(1, 0))
  for (const member of OTHERS) {
    met.setVerified(met.add({ member, status: 'alive', incarnation: 0 }))
  }
  const given = new RosterMemberList(new Roster(ADDRESSES), SELF, seededRandom(1, 1))
  for (const change of changes) for (const list of [met, given]) apply(list, change)
  return [met, given]
}

const byMember = (one: MemberUpdate, other: MemberUpdate) => (one.member < other.member ? -1 : 1)
const anyChanges = fc.array(anyChange, { maxLength: 40 })

describe('a member list with a roster', () => {
  test('has the same members, counts and synced state as an ordinary list', async () => {
    await fc.assert(
      fc.property(anyChanges, (changes) => {
        const [met, given] = lists(changes)
        assert.deepEqual(given.counts, met.counts)
        assert.equal(given.size, met.size)
        assert.equal(given.activeCount, met.activeCount)
        assert.equal(given.gossipTargetCount, met.gossipTargetCount)
        assert.deepEqual(
          expandState(given.syncedState()).toSorted(byMember),
          expandState(met.syncedState()).toSorted(byMember),
        )
        const isAlive = ({ status }: Member) => status === 'alive'
        const alive = (list: MemberList) => new Set(list.choose(99, isAlive).map((m) => m.address))
        assert.deepEqual(alive(given), alive(met))
      }),
    )
  })

  test('gives every active member a turn in time, and no other member', async () => {
    await fc.assert(
      fc.property(anyChanges, (changes) => {
        const [, given] = lists(changes)
        const active = given.activeCount - 1
        const turns = Array.from({ length: 4 * SIZE }, () => given.nextTarget()?.address)
        const last = new Map<string | undefined, number>()
        for (const [at, member] of turns.entries()) {
          assert.ok(at - (last.get(member) ?? at) <= 2 * active - 1, `${turns}`)
          last.set(member, at)
        }
        assert.equal(last.size, Math.max(1, active))
        const gossipTargets = given.nextGossipTargets(active)
        assert.equal(new Set(gossipTargets).size, given.gossipTargetCount)
      }),
    )
  })

  test('gets the same updates from a sync of differences as from a full list', async () => {
    await fc.assert(
      fc.property(anyChanges, anyChanges, (own, others) => {
        const roster = new Roster(ADDRESSES)
        const [listener, teller] = [own, others].map((changes, at) => {
          const list = new RosterMemberList(roster, ADDRESSES[at] as string, seededRandom(1, at))
          for (const change of changes) {
            if (change.member !== ADDRESSES[at]) apply(list, change)
          }
          return list
        }) as [RosterMemberList, RosterMemberList]
        const heard = new Map(
          listener.updatesFrom(teller.syncedState()).map((one) => [one.member, one]),
        )
        for (const update of expandState(teller.syncedState())) {
          const known = listener.get(update.member)
          const isSame = known?.status === update.status && known.incarnation === update.incarnation
          const isOlder =
            update.status === 'alive' && update.incarnation === 0 && known !== undefined
          if (heard.has(update.member)) assert.deepEqual(heard.get(update.member), update)
          else assert.ok(isSame || isOlder, JSON.stringify([update, known]))
        }
      }),
    )
  })
})
