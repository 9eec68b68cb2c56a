import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, C, D } from '../../support/bench.ts'
import { ackUntil, drain, update } from '../../support/protocol-steps.ts'

/** B has just asked the agent to ping C. */
function relaying(settings = {}) {
  const bench = new Bench(settings, [B, C, D])
  drain(bench, B)
  assert.equal(bench.swim.isQuiet, true)
  bench.receive(B, { kind: 'ping-req', sequence: 7, target: C, ...bare })
  const { sequence } = bench.sends('ping')[0].message as { sequence: number }
  return { bench, sequence, ack: (from) => bench.receive(from, { kind: 'ack', sequence, ...bare }) }
}

const RELAYED = { kind: 'relayed', requester: B, target: C, receivedMs: 0 }

describe('a relayed ping', () => {
  test('is reported once at the ack of its target, and is then not nacked', () => {
    const { bench, sequence, ack } = relaying()
    bench.feed({ kind: 'sent', sendId: sequence, atMs: 2 })
    ack(D)
    assert.equal(bench.swim.isQuiet, false)
    bench.nowMs = 9
    ack(C)
    ack(C)
    assert.equal(bench.swim.isQuiet, true)
    ackUntil(bench, 2000)
    assert.deepEqual(bench.events('relayed'), [{ ...RELAYED, sentMs: 2, ackMs: 9, endedMs: 9 }])
    assert.deepEqual([bench.sends('nack'), bench.swim.counters.acksStray], [[], 2])
  })

  for (const [probeTimeoutMs, nackMs] of [
    [200, 160],
    [900, 80],
  ]) {
    test(`with a probe timeout of ${probeTimeoutMs} ms is nacked after ${nackMs} ms`, () => {
      const { bench } = relaying({ probeTimeoutMs })
      ackUntil(bench, 2000)
      assert.deepEqual(bench.events('relayed'), [{ ...RELAYED, sentMs: 0, nackMs, endedMs: 1000 }])
    })
  }
})

test('a ping may be acked ahead of the protocol only if the ack would carry no update', () => {
  for (const [status, buddy, isPlain] of [
    ['alive', true, true],
    ['suspect', false, true],
    ['suspect', true, false],
    ['dead', false, false],
    ['left', false, false],
  ] as const) {
    const bench = new Bench({ buddy }, [B, C])
    bench.hear(update(C, status))
    assert.deepEqual([bench.swim.answersPlainly, bench.swim.isQuiet], [false, false])
    drain(bench, B)
    assert.equal(bench.swim.answersPlainly, isPlain, status)
    assert.equal(bench.swim.knows(C), status === 'alive')
  }
})
