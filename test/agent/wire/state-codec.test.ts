import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { parseAddress } from '../../../agent/wire/address.ts'
import { decodeState, encodeState } from '../../../agent/wire/state-codec.ts'
import { address, member } from '../../support/arbitrary-messages.ts'

const listening = address.filter((one) => parseAddress(one)?.port !== 0)

test('a state survives encoding and decoding, and names its sender', () => {
  fc.assert(
    fc.property(fc.array(member, { maxLength: 40 }), listening, (members, self) => {
      const decoded = decodeState(encodeState(members, self))
      assert.deepEqual(decoded, { ok: true, value: { from: self, members } })
    }),
  )
})

test('decoding a corrupted state never throws', () => {
  fc.assert(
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
