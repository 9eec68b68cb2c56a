import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, C, D, SELF, STRANGER } from '../../support/bench.ts'
import { ackUntil, drain, effectsOf, piggybacked, update } from '../../support/protocol-steps.ts'

const syncedWith = (bench: Bench) => effectsOf(bench, 'exchange').map(({ to }) => to)

describe('joining', () => {
  test('doubles its backoff up to 16 times, adds up to 25 %, and gives up at the timeout', () => {
    const bench = new Bench({ joinBackoffMs: 100, joinTimeoutMs: 30_000 }, [], [B])
    const attemptsMs = [0]
    while (effectsOf(bench, 'stop').length === 0) {
      bench.take()
      bench.pass(bench.swim.deadlineMs() - bench.nowMs)
      if (syncedWith(bench).length > 0) attemptsMs.push(bench.nowMs)
    }
    assert.equal(bench.nowMs, 30_000)
    assert.ok(attemptsMs.length > 15)
    for (const [at, atMs] of attemptsMs.slice(1).entries()) {
      const stretch = (atMs - attemptsMs[at]) / (100 * Math.min(2 ** at, 16))
      assert.ok(stretch > 1 && stretch < 1.25, `attempt ${at}: ${stretch}`)
    }
    assert.equal(bench.swim.deadlineMs(), Number.POSITIVE_INFINITY)
    assert.deepEqual(bench.swim.handle({ kind: 'leave' }, 30_001), [])
  })

  test('reports its seed and attempts, stops retrying, and gossips only about itself', () => {
    const bench = new Bench({}, [], [B])
    bench.feed({ kind: 'exchange-failure', from: B, reason: 'refused' })
    bench.pass(130)
    bench.take()
    const members = [update(B, 'alive'), update(C, 'alive'), update(D, 'dead')]
    bench.feed({ kind: 'exchange-answer', from: B, members })
    assert.deepEqual(bench.events('joined'), [{ kind: 'joined', atMs: 130, attempts: 2, seed: B }])
    assert.deepEqual(piggybacked(bench, B), [update(SELF, 'alive')])
    assert.deepEqual([B, C, D].map(bench.swim.knows, bench.swim), [true, false, false])
    ackUntil(bench, 20_000)
    assert.deepEqual([syncedWith(bench), effectsOf(bench, 'stop')], [[], []])
    const { exchangesCompleted, exchangesFailed } = bench.swim.counters
    assert.deepEqual([exchangesCompleted, exchangesFailed], [1, 1])
  })
})

describe('periodic state sync', () => {
  test('runs once per period with a live member, and sends the whole list', () => {
    const bench = new Bench({ antiEntropyMs: 1000, suspicionMs: 60_000 }, [B, C, D])
    bench.hear(update(C, 'suspect'))
    bench.hear(update(D, 'left'))
    ackUntil(bench, 10_000)
    assert.deepEqual(syncedWith(bench), Array(10).fill(B))
    assert.deepEqual(effectsOf(bench, 'exchange')[0].members, bench.swim.members())
  })

  test('also contacts a dead member, even after it was reaped', () => {
    const bench = new Bench({ antiEntropyMs: 1000, reapMs: 5000 }, [B, C])
    bench.hear(update(C, 'dead'))
    ackUntil(bench, 10_000)
    assert.equal(bench.status(C), undefined)
    assert.deepEqual(syncedWith(bench), Array(10).fill([B, C]).flat())
  })

  test('also contacts a seed that is not a member', () => {
    const bench = new Bench({ antiEntropyMs: 1000 }, [], [B, C])
    bench.feed({ kind: 'exchange-answer', from: B, members: [update(B, 'alive')] })
    ackUntil(bench, 3000)
    assert.deepEqual(syncedWith(bench), [B, C, B, C, B, C])
  })
})

test('a reply from an unknown member triggers a state sync, at most once per probe interval', () => {
  const bench = new Bench()
  for (const [member, nowMs] of [
    [B, 500],
    [C, 1499],
    [D, 1500],
  ] as const) {
    bench.nowMs = nowMs
    bench.introduce(member)
  }
  assert.deepEqual(syncedWith(bench), [B, D])
})

test('a state sync is answered with the list as it was before the merge', () => {
  const bench = new Bench({}, [B, C])
  const before = bench.swim.members()
  const members = [update(B, 'alive', 3), update(SELF, 'alive')]
  bench.feed({ kind: 'exchange-request', stream: 4, from: B, members })
  assert.deepEqual(effectsOf(bench, 'exchange-reply')[0].members, before)
  assert.equal(bench.events('member')[0]?.why, 'exchange')
  assert.equal(bench.swim.counters.exchangesCompleted, 1)
})

test('the reply to a state sync that has already failed does not admit its sender', () => {
  const bench = new Bench({ antiEntropyMs: 1000 }, [], [B, STRANGER])
  bench.feed({ kind: 'exchange-answer', from: B, members: [update(B, 'alive')] })
  drain(bench, B)
  bench.feed({ kind: 'exchange-failure', from: STRANGER, reason: 'timeout' })
  bench.feed({ kind: 'exchange-answer', from: STRANGER, members: [update(STRANGER, 'alive')] })
  assert.equal(bench.status(STRANGER), undefined)
})

test('an agent that has not joined does not query the sender of a ping', () => {
  const bench = new Bench({}, [], [B])
  bench.receive(C, { kind: 'ping', sequence: 1, ...bare })
  assert.deepEqual(bench.sends('ping-req'), [])
})
