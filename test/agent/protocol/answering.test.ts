import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, C, SELF, STRANGER } from '../../support/bench.ts'

describe('a ping', () => {
  test('is answered with an ack of the same sequence', () => {
    const bench = new Bench({}, [B])
    bench.receive(B, { kind: 'ping', sequence: 7, ...bare })
    const [ack] = bench.sends('ack')
    assert.equal(ack?.to, B)
    assert.equal(ack?.message.kind === 'ack' && ack.message.sequence, 7)
  })

  test('is reported as answered only if it carries trace context', () => {
    const bench = new Bench({}, [B])
    bench.receive(B, { kind: 'ping', sequence: 7, ...bare })
    assert.deepEqual(bench.events('answered'), [])
    const context = { traceId: 'a'.repeat(32), spanId: 'b'.repeat(16), sampled: true }
    bench.receive(B, { kind: 'ping', sequence: 8, context, ...bare })
    assert.deepEqual(bench.events('answered'), [
      { kind: 'answered', from: B, receivedMs: 0, sentMs: 0, context },
    ])
  })

  test('with trace context is reported with its arrival times, if they are known', () => {
    const bench = new Bench({}, [B])
    const arrival = { kernelMs: 1, awakeMs: 2 }
    const context = { traceId: 'a'.repeat(32), spanId: 'b'.repeat(16), sampled: true }
    bench.nowMs = 3
    const ping = { kind: 'ping', sequence: 8, context, ...bare } as const
    bench.feed({ kind: 'datagram', from: B, message: ping, arrival })
    assert.deepEqual(bench.events('answered'), [
      { kind: 'answered', from: B, arrival, receivedMs: 3, sentMs: 3, context },
    ])
  })

  test('that the runtime has already answered is not answered again', () => {
    const bench = new Bench({}, [B])
    const ping = { kind: 'ping', sequence: 8, ...bare } as const
    bench.feed({ kind: 'datagram', from: STRANGER, message: ping, isAnswered: true })
    assert.deepEqual(bench.sends('ack'), [])
    // The rest of the ping is still processed.
    assert.deepEqual(
      bench.effects.map((effect) => effect.kind === 'send' && effect.message.kind),
      ['ping-req'],
    )
  })

  test('from an unknown member gets an ack without updates and one status query, however often it is sent', () => {
    const bench = new Bench({}, [B])
    for (let sequence = 0; sequence < 3; sequence++) {
      bench.receive(STRANGER, { kind: 'ping', sequence, ...bare })
    }
    assert.equal(bench.sends('ack').length, 3)
    assert.deepEqual(
      bench.sends('ping-req').map(({ to }) => to),
      [STRANGER],
    )
    assert.ok(bench.effects.every((effect) => effect.kind === 'send' && effect.to === STRANGER))
    assert.ok(bench.sends('ack').every(({ message }) => message.updates.length === 0))
  })

  test('is answered with few updates, however many are queued', () => {
    const bench = new Bench({}, [B])
    const updates = Array.from({ length: 50 }, (_, index) => {
      return { member: `10.0.1.${index}:9000`, status: 'alive', incarnation: 0 } as const
    })
    bench.receive(B, { kind: 'gossip', updates })
    bench.pass(1)
    bench.answer(bench.sends('ping-req')[0]?.to ?? '')
    bench.receive(B, { kind: 'ping', sequence: 7, ...bare })
    const news = bench.sends('ack')[0]?.message.updates.length ?? 0
    assert.ok(0 < news && news <= 4, `${news}`)
  })
})

test('a status query is answered with the agent’s own status only', () => {
  const bench = new Bench({}, [B, C])
  bench.feed({ kind: 'set-metadata', metadata: 'zone=a' })
  bench.receive(B, { kind: 'ping-req', sequence: 7, target: SELF, ...bare })
  const own = { member: SELF, status: 'alive', incarnation: 1, metadata: 'zone=a' }
  assert.deepEqual(bench.sends('ack')[0]?.message, { kind: 'ack', sequence: 7, updates: [own] })
})
