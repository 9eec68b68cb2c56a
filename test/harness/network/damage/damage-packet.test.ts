import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { DamageLog } from '../../../../harness/network/damage/damage-log.ts'
import {
  damagePacket,
  repeatDamage,
  styleOf,
} from '../../../../harness/network/damage/damage-packet.ts'

const [TCP, UDP] = [6, 17]
const STARTS = ['', '0681a14101', '0881a14102', '0701', '0982a4416c676f00a3427566', '0c', 'f400']

function packetOf(protocol: number, payload: Uint8Array): Buffer {
  const headers = Buffer.alloc(protocol === TCP ? 40 : 28)
  headers[0] = 0x45
  headers[9] = protocol
  if (protocol === TCP) headers[32] = 0x50
  return Buffer.concat([headers, payload])
}

test('any payload is changed within the MTU, repeatably, and a shorter segment ends its stream', async () => {
  const payloads = fc
    .tuple(
      fc.constantFrom(...STARTS),
      fc.uint8Array({ minLength: 1, maxLength: 1448, size: 'max' }),
    )
    .map(([start, rest]) => Buffer.concat([Buffer.from(start, 'hex'), rest]))
  await fc.assert(
    fc.property(fc.constantFrom(TCP, UDP), payloads, fc.nat(), (protocol, payload, seed) => {
      const packet = packetOf(protocol, payload)
      const { packet: damaged, seed: applied } =
        damagePacket(packet, seed, styleOf(seed)) ?? assert.fail()
      assert.ok(damaged.length <= 1500)
      assert.deepEqual(damaged, repeatDamage(packet, applied, styleOf(seed))?.packet)
      assert.notDeepEqual(damaged.subarray(packet.length - payload.length), payload)
      if (protocol === UDP) return
      assert.ok(damaged.length <= packet.length)
      assert.equal(damaged[33], damaged.length < packet.length ? 1 : 0)
    }),
    { seed: 1, numRuns: 100 },
  )
})

test('a segment without a payload and a later fragment are left alone', () => {
  assert.equal(damagePacket(packetOf(TCP, Buffer.alloc(0)), 1, styleOf(1)), undefined)
  const fragment = packetOf(UDP, Buffer.alloc(100))
  fragment[7] = 185
  assert.equal(damagePacket(fragment, 1, styleOf(1)), undefined)
})

test('a network that is given a recorded mutation repeats that change, and makes no other', () => {
  const segment = packetOf(TCP, Buffer.from('0683a44a6f696ec3a54e6f64657302a34c656e00', 'hex'))
  const drawn = (seed, protocol = 'tcp') => ({ protocol, seed, to: '10.77.0.2', atMs: seed })
  const first = new DamageLog(5)
  const damaged = [100, 200, 300, 400, 500].map((seed) => first.damage(segment, drawn(seed)))
  const recorded = first.take()
  assert.deepEqual([recorded.map(({ atMs }) => atMs), first.take()], [[200, 300, 400, 500], []])
  assert.notDeepEqual(damaged[3], damaged[4])
  const repeat = new DamageLog(5 + 256, recorded.slice(-1))
  for (const seed of [1, 2, 3]) assert.deepEqual(repeat.damage(segment, drawn(seed)), damaged[4])
  assert.equal(repeat.damage(packetOf(UDP, Buffer.alloc(20)), drawn(1, 'udp')), undefined)
})
