import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, STRANGER } from '../../support/bench.ts'
import { addresses, pingRequests, update } from '../../support/protocol-steps.ts'

/** A ping from an unknown address makes the agent query it. */
function pingAt(bench: Bench, nowMs: number, from = STRANGER): void {
  bench.nowMs = nowMs
  bench.receive(from, { kind: 'ping', sequence: 1, ...bare })
}

describe('a status query', () => {
  test('is repeated after 200 ms with the same sequence number, and replaced after a second', () => {
    const bench = new Bench({}, [B])
    const counts = [0, 199, 200, 1199, 2199].map((nowMs) => {
      pingAt(bench, nowMs)
      return pingRequests(bench).length
    })
    assert.deepEqual(counts, [1, 1, 2, 3, 4])
    const sequences = pingRequests(bench).map(({ sequence }) => sequence)
    assert.deepEqual(
      sequences.map((sequence) => sequence - sequences[0]),
      [0, 0, 0, 1],
    )
  })

  test('accepts one reply, and only with its sequence number', () => {
    const bench = new Bench({}, [B])
    pingAt(bench, 0)
    const [{ sequence }] = pingRequests(bench)
    const updates = [update(STRANGER, 'alive')]
    const results = [sequence + 1, sequence, sequence].map((sequence) => {
      bench.receive(STRANGER, { kind: 'ack', sequence, updates })
      return [bench.status(STRANGER), bench.swim.counters.acksStray]
    })
    assert.deepEqual(results, [
      [undefined, 1],
      ['alive', 1],
      ['alive', 2],
    ])
  })

  test('is refused while 256 are open, which is reported once at the tenth refusal', () => {
    const bench = new Bench({}, [B])
    for (const from of addresses(265)) pingAt(bench, 0, from)
    assert.deepEqual([pingRequests(bench).length, bench.swim.refused.questions], [256, 9])
    assert.deepEqual(bench.events('limit-reached'), [])
    for (const nowMs of [5, 6, 999, 1000]) pingAt(bench, nowMs)
    assert.deepEqual(bench.events('limit-reached'), [
      { kind: 'limit-reached', atMs: 5, limit: 'questions' },
    ])
    assert.deepEqual([pingRequests(bench).length, bench.swim.refused.questions], [257, 12])
  })

  test('expires although an earlier one has been repeated since', () => {
    const bench = new Bench({}, [B])
    const [other] = addresses(1)
    pingAt(bench, 0)
    pingAt(bench, 100, other)
    pingAt(bench, 900)
    pingAt(bench, 1100, other)
    assert.equal(new Set(pingRequests(bench).map(({ sequence }) => sequence)).size, 3)
  })
})
