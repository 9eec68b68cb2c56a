import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, C, D, SELF } from '../../support/bench.ts'
import {
  ackUntil,
  addresses,
  drain,
  effectsOf,
  piggybacked,
  pingRequests,
  update,
} from '../../support/protocol-steps.ts'

const GOSSIP = { gossipIntervalMs: 200, probeIntervalMs: 3_600_000 }

/** An agent that has joined through B, and has not yet received a message from any of the `others`. */
function joined(others: string[], settings = {}): Bench {
  const bench = new Bench(settings, [], [B])
  const members = [B, ...others].map((member) => update(member, 'alive'))
  bench.feed({ kind: 'exchange-answer', from: B, members })
  bench.take()
  return bench
}

describe('gossip', () => {
  for (const [others, transmits] of [
    [8, 5],
    [9, 5],
    [10, 10],
  ]) {
    test(`in a cluster of ${others} sends an update ${transmits} times, three per tick`, () => {
      const members = [B, ...addresses(others - 2)]
      const bench = new Bench({ ...GOSSIP, retransmitFactor: 5 }, members)
      drain(bench, B)
      bench.feed({ kind: 'set-metadata', metadata: 'new' })
      const counts = [199, 1, 1000].map((durationMs) => {
        bench.pass(durationMs)
        return bench.sends('gossip').length
      })
      assert.deepEqual(counts, [3, Math.min(6, transmits), transmits])
    })
  }

  test('uses part of its fanout for introductions until eight members have sent a message', () => {
    const others = addresses(20)
    for (const [heard, toUnheard] of [
      [0, 2],
      [6, 1],
      [7, 0],
    ]) {
      const bench = joined(others, GOSSIP)
      for (const from of others.slice(0, heard)) bench.receive(from, { kind: 'gossip', ...bare })
      bench.pass(0)
      const sent = bench.sends('gossip')
      assert.equal(sent.length, 3)
      assert.equal(sent.filter(({ to }) => !bench.swim.knows(to)).length, toUnheard)
    }
  })

  test('introduces the agent to a silent member at most eight times', () => {
    const bench = joined([C], { ...GOSSIP, retransmitFactor: 20 })
    bench.pass(10_000)
    assert.equal(bench.sends('gossip').filter(({ to }) => to === C).length, 8)
  })

  test('follows the first ack of a member, if updates are queued', () => {
    for (const isQueued of [true, false]) {
      const bench = joined([C], { retransmitFactor: 20 })
      if (!isQueued) drain(bench, B)
      ackUntil(bench, 6000)
      assert.deepEqual(
        bench.sends('gossip').map(({ to, message }) => [to, message.updates]),
        isQueued ? [[C, [update(SELF, 'alive')]]] : [],
      )
    }
  })

  test('queries a dead member, but not one that has left', () => {
    const bench = new Bench(GOSSIP, [B, C, D])
    bench.hear(update(C, 'dead'))
    bench.hear(update(D, 'left'))
    bench.pass(2000)
    assert.deepEqual([...new Set(pingRequests(bench).map(({ to }) => to))], [C])
  })

  test('repeats a graceful leave every 100 ms even if it is otherwise off', () => {
    const bench = new Bench({ retransmitFactor: 20, leaveMs: 450 }, [B])
    bench.feed({ kind: 'leave' })
    bench.feed({ kind: 'leave' })
    bench.pass(1000)
    assert.equal(bench.sends('gossip').length, 5)
    assert.deepEqual(effectsOf(bench, 'stop'), [{ kind: 'stop', why: 'left' }])
  })
})

test('an ack carries 64 bytes of updates, including the suspicion of its receiver', () => {
  const bench = new Bench({}, [B, C, ...addresses(10)])
  bench.hear(update(C, 'suspect', 0, B))
  assert.deepEqual([piggybacked(bench, B).length, piggybacked(bench, C).length], [4, 4])
})
