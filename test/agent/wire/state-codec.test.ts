import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { parseAddress } from '../../../agent/wire/address.ts'
import {
  decodeState,
  decodeStateInSlices,
  encodeState,
  encodeStateInSlices,
} from '../../../agent/wire/state-codec.ts'
import { address, member } from '../../support/arbitrary-messages.ts'

const listening = address.filter((one) => parseAddress(one)?.port !== 0)

test('a state survives encoding and decoding, and names its sender', async () => {
  await fc.assert(
    fc.property(fc.array(member, { maxLength: 40 }), listening, (members, self) => {
      const decoded = decodeState(encodeState(members, self))
      assert.deepEqual(decoded, { ok: true, value: { from: self, members } })
    }),
  )
})

test('known updates are left out, except the first two and that of the sender', () => {
  const members = [0, 1, 2, 3, 4].map(
    (index) => ({ member: `10.0.0.${index}:1`, status: 'alive', incarnation: index }) as const,
  )
  const decoded = decodeState(encodeState(members, '10.0.0.3:1'), (one) => one.incarnation < 4)
  assert.deepEqual(decoded.ok && decoded.value.members, members.toSpliced(2, 1))
})

test('decoding a corrupted state never throws', async () => {
  await fc.assert(
    fc.property(fc.array(member), fc.uint8Array(), fc.nat(), (members, junk, at) => {
      const bytes = encodeState(members, '127.0.0.1:9000')
      bytes.set(junk.subarray(0, bytes.length), 0)
      assert.equal(typeof decodeState(bytes.subarray(0, at)).ok, 'boolean')
    }),
  )
})

test('a state without a sender, or from port 0, is rejected', () => {
  for (const bytes of [new Uint8Array(), Uint8Array.of(0), encodeState([], '127.0.0.1:0')]) {
    const decoded = decodeState(bytes)
    assert.equal(decoded.ok ? 'ok' : decoded.problem.kind, 'bad-address')
  }
})

test('a large state is worked on in slices, and a small one at once', () => {
  const pausesFor = (count: number): number[] => {
    const members = Array.from({ length: count }, (_, index) => ({
      member: `10.0.0.1:${1 + index}`,
      status: 'alive' as const,
      incarnation: index,
    }))
    const bytes = encodeState(members, '10.0.0.2:1')
    assert.deepEqual(decodeState(bytes), { ok: true, value: { from: '10.0.0.2:1', members } })
    return [
      [...encodeStateInSlices(members, '10.0.0.2:1')].length,
      [...decodeStateInSlices(bytes)].length,
    ]
  }
  assert.deepEqual(
    [pausesFor(500), pausesFor(2000)],
    [
      [0, 0],
      [6, 3],
    ],
  )
})
