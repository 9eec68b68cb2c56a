import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, C } from '../../support/bench.ts'
import { addresses, pingRequests, update } from '../../support/protocol-steps.ts'

function announce(bench: Bench, members: string[]): void {
  const updates = members.map((member) => update(member, 'alive'))
  bench.receive(B, { kind: 'gossip', updates })
}

const admitted = (bench: Bench, members: string[]) =>
  members.filter((member) => bench.status(member) !== undefined).length

const agent = (members = [B]) => new Bench({ probeIntervalMs: 3_600_000 }, members)

describe('members known only from gossip', () => {
  test('are admitted up to a tenth of the list, and again after one of the rest has replied', () => {
    const bench = agent([B, ...addresses(17)])
    const [first, second] = [addresses(10, 2), addresses(10, 3)]
    announce(bench, first)
    assert.equal(admitted(bench, first), 2)
    bench.pass(0)
    bench.answer(pingRequests(bench)[0].to)
    assert.equal(admitted(bench, first), 10)
    announce(bench, second)
    assert.equal(admitted(bench, second), 4)
  })

  test('are queried one at a time every 250 ms, and discarded after four queries', () => {
    const bench = agent()
    const members = addresses(51)
    announce(bench, members)
    const progress = [0, 249, 1, 749, 1].map((durationMs) => {
      bench.pass(durationMs)
      return [pingRequests(bench).length, bench.swim.refused.strangers]
    })
    assert.deepEqual(progress, [
      [1, 0],
      [1, 0],
      [2, 0],
      [4, 0],
      [4, 50],
    ])
    announce(bench, members)
    bench.pass(0)
    assert.equal(pingRequests(bench).length, 5)
  })

  test('form a new batch at most every 100 ms', () => {
    const bench = agent()
    announce(bench, addresses(5, 2))
    bench.pass(10)
    announce(bench, addresses(5, 3))
    bench.pass(89)
    assert.equal(pingRequests(bench).length, 1)
    bench.pass(1)
    assert.equal(pingRequests(bench).length, 2)
  })

  test('are admitted with the newest update that arrived while they waited', () => {
    const bench = agent()
    announce(bench, addresses(1))
    for (const incarnation of [1, 3, 2]) bench.hear(update(C, 'alive', incarnation))
    bench.pass(0)
    bench.answer(C)
    assert.deepEqual(bench.swim.members().at(-1), update(C, 'alive', 3))
    bench.pass(2000)
    assert.equal(pingRequests(bench).length, 1)
  })

  test('are ignored if they are dead', () => {
    const bench = agent()
    announce(bench, addresses(1))
    bench.hear(update(C, 'dead'))
    bench.pass(2000)
    assert.deepEqual(pingRequests(bench), [])
  })
})

test('a ping triggers a status query only if its sender is dead or has left', () => {
  const queries = (['alive', 'suspect', 'dead', 'left'] as const).map((status) => {
    const bench = agent([B, C])
    bench.hear(update(C, status))
    bench.receive(C, { kind: 'ping', sequence: 1, ...bare })
    return pingRequests(bench).length
  })
  assert.deepEqual(queries, [0, 0, 1, 1])
})

test('a member may report its own leave under a distant incarnation', () => {
  const bench = agent([B, C])
  bench.hear(update(C, 'left', 5000))
  assert.deepEqual([bench.status(C), bench.swim.refused.incarnations], ['alive', 1])
  bench.answer(C, [update(C, 'left', 5000)])
  assert.equal(bench.status(C), 'left')
})
