import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { LIMITS } from '../../../agent/protocol/limits.ts'
import { B, Bench, bare, C, STRANGER } from '../../support/bench.ts'

describe('a relay', () => {
  test('pings under its own sequence and forwards the ack under the requester’s', () => {
    const bench = new Bench({}, [B, C])
    bench.receive(B, { kind: 'ping-req', sequence: 77, target: C, ...bare })
    const [ping] = bench.sends('ping')
    assert.ok(ping?.to === C && ping.message.kind === 'ping' && ping.message.sequence !== 77)
    bench.receive(C, { kind: 'ack', sequence: ping.message.sequence, ...bare })
    const [ack] = bench.sends('ack')
    assert.ok(ack?.to === B && ack.message.kind === 'ack' && ack.message.sequence === 77)
    assert.equal(bench.events('relayed').length, 1)
  })

  test('sends a nack when the target does not respond', () => {
    const bench = new Bench({}, [B, C])
    bench.receive(B, { kind: 'ping-req', sequence: 77, target: C, ...bare })
    bench.pass(400)
    const [nack] = bench.sends('nack')
    assert.ok(nack?.to === B && nack.message.kind === 'nack' && nack.message.sequence === 77)
  })

  test('sends no nack in plain SWIM', () => {
    const bench = new Bench({ nack: false }, [B, C])
    bench.receive(B, { kind: 'ping-req', sequence: 77, target: C, ...bare })
    bench.pass(3000)
    assert.deepEqual(bench.sends('nack'), [])
  })

  test('refuses to ping unknown addresses', () => {
    const bench = new Bench({}, [B])
    bench.receive(B, { kind: 'ping-req', sequence: 77, target: STRANGER, ...bare })
    assert.deepEqual(bench.sends('ping'), [])
  })

  test('pings an unverified member only a few times', () => {
    const bench = new Bench({}, [B])
    bench.hear({ member: C, status: 'alive', incarnation: 0 })
    for (let sequence = 0; sequence < 100; sequence++) {
      bench.receive(B, { kind: 'ping-req', sequence, target: C, ...bare })
    }
    assert.equal(bench.sends('ping').length, LIMITS.unheard)
    assert.equal(bench.sends('nack').length, 100 - LIMITS.unheard)
    assert.equal(bench.swim.refused.unheard, 100 - LIMITS.unheard)
  })

  test('limits its pings in flight', () => {
    const bench = new Bench({}, [B, C])
    for (let sequence = 0; sequence < LIMITS.relays + 10; sequence++) {
      bench.receive(B, { kind: 'ping-req', sequence, target: C, ...bare })
    }
    assert.equal(bench.sends('ping').length, LIMITS.relays)
    assert.equal(bench.swim.refused.relays, 10)
  })
})
