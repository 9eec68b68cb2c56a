import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { MemberViews } from '../../../../harness/cluster/members/views.ts'

type Line = Parameters<MemberViews['take']>[0]

function line(agent: string, peer: string, state: Line['state'], incarnation = 0): Line {
  return { event: 'member', agent, timeNs: 1, peer, state, incarnation, why: 'gossip' }
}

test("an agent's latest report about a member is its view", () => {
  const views = new MemberViews()
  views.take(line('a', 'b', 'alive'))
  views.take(line('a', 'b', 'suspect', 1))
  assert.deepEqual(views.of('a', 'b'), { state: 'suspect', incarnation: 1, sinceNs: 1 })
  assert.equal(views.of('b', 'a'), undefined)
})

test('the cluster is converged while every running agent sees every other alive', () => {
  const views = new MemberViews()
  for (const agent of ['a', 'b']) views.add(agent)
  views.take(line('a', 'b', 'alive'))
  assert.equal(views.isAgreed, false)
  assert.equal(views.membersAlive, 1)
  views.take(line('b', 'a', 'alive'))
  assert.equal(views.isAgreed, true)
  views.take(line('a', 'b', 'suspect'))
  assert.equal(views.isAgreed, false)
})

test('a stopped agent has no view, and does not hold up convergence', () => {
  const views = new MemberViews()
  for (const agent of ['a', 'b', 'c']) views.add(agent)
  views.take(line('a', 'b', 'alive'))
  views.take(line('b', 'a', 'alive'))
  views.take(line('c', 'a', 'alive'))
  assert.equal(views.aliveBy('a'), 2)
  views.forget('c')
  assert.equal(views.of('c', 'a'), undefined)
  assert.equal(views.aliveBy('a'), 1)
  assert.equal(views.isAgreed, true)
})

test('the incremental counts match a full recount', async () => {
  const agent = fc.constantFrom('a', 'b', 'c', 'd')
  const step = fc.oneof(
    fc.record({ kind: fc.constant('add' as const), agent }),
    fc.record({ kind: fc.constant('forget' as const), agent }),
    fc.record({
      kind: fc.constant('line' as const),
      agent,
      peer: agent,
      state: fc.constantFrom('alive' as const, 'suspect' as const, 'dead' as const),
    }),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const views = new MemberViews()
      const running = new Set<string>()
      for (const one of steps) {
        if (one.kind === 'line') views.take(line(one.agent, one.peer, one.state))
        else views[one.kind](one.agent)
        if (one.kind === 'add') running.add(one.agent)
        if (one.kind === 'forget') running.delete(one.agent)
        const aliveBy = (member: string) =>
          [...running].filter((by) => by !== member && views.of(by, member)?.state === 'alive')
        const others = running.size - 1
        const seen = [...running].map((member) => aliveBy(member).length)
        for (const member of ['a', 'b', 'c', 'd']) {
          assert.equal(views.aliveBy(member), aliveBy(member).length)
        }
        assert.equal(views.membersAlive, seen.filter((count) => 2 * count >= others).length)
        assert.equal(
          views.isAgreed,
          seen.every((count) => count === others),
        )
      }
    }),
  )
})

test('an agent is not among the members it sees', () => {
  const views = new MemberViews()
  views.take(line('a', 'a', 'alive'))
  views.take(line('a', 'b', 'dead'))
  views.take(line('a', 'c', 'alive'))
  assert.deepEqual(Object.fromEntries(views.countsOf('a')), { dead: 1, alive: 1 })
})

test('a converged start is equivalent to each member reporting all others alive', async () => {
  const all = ['a', 'b', 'c', 'd']
  const agent = fc.constantFrom(...all, 'e')
  const state = fc.constantFrom('alive' as const, 'suspect' as const, 'dead' as const)
  const step = fc.oneof(
    fc.record({ kind: fc.constantFrom('add' as const, 'forget' as const), agent }),
    fc.record({ kind: fc.constant('line' as const), agent, peer: agent, state }),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const [begun, told] = [new MemberViews(), new MemberViews()]
      begun.begin(all, 0)
      for (const one of all) told.add(one)
      for (const one of all) {
        for (const other of all) if (other !== one) told.take(line(one, other, 'alive'))
      }
      for (const step of steps) {
        for (const views of [begun, told]) {
          if (step.kind === 'line') views.take(line(step.agent, step.peer, step.state))
          else views[step.kind](step.agent)
        }
        const seen = [begun, told].map((views) => ({
          states: all.flatMap((one) => all.map((other) => views.of(one, other)?.state)),
          counts: all.map((one) => new Map([...views.countsOf(one)].toSorted())),
          aliveBy: all.map((one) => views.aliveBy(one)),
          gone: all.map((one) => views.isGoneForAll(one)),
          is: [views.isAgreed, views.isTrue, views.membersAlive],
        }))
        assert.deepEqual(seen[0], seen[1])
      }
    }),
  )
})
