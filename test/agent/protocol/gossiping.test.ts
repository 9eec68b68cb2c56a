import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, C, SELF } from '../../support/bench.ts'

describe('leaving', () => {
  test('is announced at once, and stops the agent after leaveMs', () => {
    const bench = new Bench({ leaveMs: 300 }, [B, C])
    bench.feed({ kind: 'leave' })
    const goodbye = bench.sends('gossip')
    assert.ok(0 < goodbye.length)
    const left = { member: SELF, status: 'left', incarnation: 0 } as const
    assert.ok(
      goodbye.every(({ message }) =>
        message.updates.some((update) => update.member === left.member && update.status === 'left'),
      ),
    )
    bench.take()
    bench.pass(300)
    assert.deepEqual(
      bench.effects.filter((effect) => effect.kind === 'stop'),
      [{ kind: 'stop', why: 'left' }],
    )
    assert.deepEqual(bench.swim.handle({ kind: 'wake' }, 10_000), [])
  })

  test('is not undone by updates about the leaving agent', () => {
    const bench = new Bench({}, [B])
    bench.feed({ kind: 'leave' })
    bench.hear({ member: SELF, status: 'suspect', incarnation: 0, by: B })
    assert.equal(bench.status(SELF), 'left')
    assert.equal(bench.swim.totals().incarnation, 0)
  })
})

test('about eight of a hundred members query a dead member at each tick', () => {
  const members = Array.from({ length: 99 }, (_, at) => `10.0.1.${at}:9000`)
  const [lost = '', ...others] = members
  const knobs = { gossipIntervalMs: 200, probeIntervalMs: 600_000, reapMs: 600_000 }
  const bench = new Bench(knobs, members)
  bench.hear({ member: lost, status: 'dead', incarnation: 0 })
  let ticks = 0
  while (ticks < 2000) {
    // Keep an update queued, so that every tick runs.
    const member = others[ticks % others.length] as string
    bench.hear({ member, status: 'alive', incarnation: 1 + Math.floor(ticks / others.length) })
    bench.pass(200)
    ticks++
  }
  const asked = bench.sends('ping-req').filter(({ to }) => to === lost).length
  assert.ok(0.05 < asked / ticks && asked / ticks < 0.11, `${asked} of ${ticks}`)
})

test('an update is gossiped at once, and one that closely follows waits for the next tick', () => {
  const bench = new Bench({ gossipIntervalMs: 200, probeIntervalMs: 600_000 }, [B, C])
  bench.pass(10_000)
  bench.take()
  const told = (member: string) =>
    bench
      .sends('gossip')
      .filter(({ message }) => message.updates.some((one) => one.member === member))
  bench.hear({ member: B, status: 'suspect', incarnation: 0, by: C })
  bench.pass(0)
  assert.ok(told(B).length > 0)
  bench.take()
  bench.hear({ member: C, status: 'suspect', incarnation: 0, by: B })
  bench.pass(199)
  assert.equal(told(C).length, 0)
  bench.pass(1)
  assert.ok(told(C).length > 0)
})
