import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { LIMITS } from '../../../agent/protocol/limits.ts'
import type { MemberUpdate } from '../../../agent/protocol/message.ts'
import { B, Bench, bare, C, D, SELF, STRANGER } from '../../support/bench.ts'

const alive = (member: string, incarnation = 0): MemberUpdate => ({
  member,
  status: 'alive',
  incarnation,
})
const many = (count: number): MemberUpdate[] =>
  Array.from({ length: count }, (_, index) => alive(`10.1.${index >> 8}.${index & 255}:9000`))

describe('unknown members', () => {
  test('are admitted at once when they are few', () => {
    const bench = new Bench({}, [B])
    bench.hear(alive(C))
    assert.equal(bench.status(C), 'alive')
    assert.deepEqual(
      bench.effects.map(({ kind }) => kind),
      ['report'],
    )
  })

  test('wait until one of them has responded when they are many', () => {
    const bench = new Bench({}, [B])
    bench.receive(B, { kind: 'gossip', updates: many(500) })
    bench.pass(1)
    const asked = bench.sends('ping-req').map(({ to }) => to)
    assert.equal(asked.length, 1)
    assert.equal(bench.swim.members().length, 3, 'itself, B and one of them')
    bench.answer(asked[0] ?? '')
    assert.equal(bench.swim.members().length, 502)
  })

  test('are discarded when several of them do not respond', () => {
    const bench = new Bench({}, [B])
    bench.receive(B, { kind: 'gossip', updates: many(5900) })
    bench.pass(10_000)
    const asked = bench.sends('ping-req').filter(({ to }) => to !== B)
    assert.equal(asked.length, LIMITS.strangers)
    assert.equal(bench.swim.members().length, 3)
    assert.equal(bench.swim.refused.strangers, 5899)
    assert.deepEqual(
      bench.events('limit-reached').map(({ limit }) => limit),
      ['strangers'],
    )
  })

  test('are queried individually when they announce themselves', () => {
    const bench = new Bench({}, [B])
    bench.receive(STRANGER, { kind: 'ping', sequence: 1, ...bare })
    assert.equal(bench.status(STRANGER), undefined)
    bench.answer(STRANGER, [alive(STRANGER, 3)])
    assert.equal(bench.status(STRANGER), 'alive')
  })

  test('receive only updates about themselves until they have responded', () => {
    const bench = new Bench({}, [B, C])
    bench.hear({ member: C, status: 'suspect', incarnation: 0, by: B })
    bench.take()
    bench.receive(STRANGER, { kind: 'ping', sequence: 1, ...bare })
    bench.pass(5000)
    const told = bench.effects.flatMap((effect) => {
      return effect.kind === 'send' && effect.to === STRANGER ? effect.message.updates : []
    })
    assert.deepEqual(told, [])
  })
})

describe('an update whose incarnation is far from the known one', () => {
  const far = LIMITS.incarnations + 1

  test('is rejected, and the member is queried', () => {
    const bench = new Bench({}, [B, C])
    bench.hear({ member: C, status: 'dead', incarnation: far, by: B })
    assert.equal(bench.status(C), 'alive')
    assert.equal(bench.sends('ping-req')[0]?.to, C)
    assert.equal(bench.swim.refused.incarnations, 1)
  })

  test('is accepted when the member itself confirms it', () => {
    const bench = new Bench({}, [B, C])
    bench.hear(alive(C, far))
    bench.answer(C, [alive(C, far)])
    assert.equal(bench.swim.members().find(({ member }) => member === C)?.incarnation, far)
  })

  test('is not accepted from a response by a different member', () => {
    const bench = new Bench({}, [B, C, D])
    bench.hear(alive(C, far))
    bench.answer(C, [alive(D, far)])
    assert.equal(bench.swim.members().find(({ member }) => member === D)?.incarnation, 0)
  })
})

test('an update for which isOld is true changes nothing when it is received', async () => {
  const about = fc.constantFrom(SELF, C, D, STRANGER)
  const claim = fc.record({
    member: about,
    status: fc.constantFrom('alive', 'suspect', 'dead', 'left'),
    incarnation: fc.constantFrom(0, 1, 2, 1000),
    by: fc.option(fc.constantFrom(B, C, D, '10.0.0.5:9000', '10.0.0.6:9000'), { nil: undefined }),
  })
  const story = fc.array(fc.tuple(claim, fc.constantFrom(0, 100, 3000)), {
    minLength: 20,
    maxLength: 40,
  })
  let old = 0
  await fc.assert(
    fc.property(story, (claims) => {
      const bench = new Bench({ gossipIntervalMs: 200 }, [B, C, D])
      for (const [{ by, ...said }, gapMs] of claims) {
        const update: MemberUpdate = { ...said, ...(by !== undefined && { by }) }
        bench.pass(gapMs)
        bench.take()
        const isOld = bench.swim.isOld(update)
        const state = () => [bench.swim.members(), bench.swim.totals(), bench.swim.deadlineMs()]
        const before = structuredClone(state())
        bench.hear(update)
        if (!isOld) continue
        old++
        assert.deepEqual([bench.effects, state()], [[], before])
      }
    }),
  )
  assert.ok(old > 100, `only ${old} were old`)
})
