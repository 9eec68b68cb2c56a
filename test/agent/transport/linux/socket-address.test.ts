/** Tests the conversions between kernel socket addresses and their text form. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { loadLibc } from '../../../../agent/transport/linux/libc.ts'
import { Memory } from '../../../../agent/transport/linux/memory.ts'
import {
  SOCKET_ADDRESS_BYTES,
  type SocketAddress,
  SocketAddresses,
} from '../../../../agent/transport/linux/socket-address.ts'
import { addressBytes } from '../../../../agent/wire/address.ts'
import { address } from '../../../support/arbitrary-messages.ts'
import { FAST_PATH_MISSING } from '../../../support/linux-thread.ts'

function addresses(): SocketAddresses {
  const loaded = loadLibc()
  return new SocketAddresses(loaded.ok ? loaded.addressOf : () => 0)
}

/** As recvmmsg leaves it: at some offset, among other bytes. */
function received(bytes: Uint8Array, offset: number): Memory {
  const memory = new Memory(offset + SOCKET_ADDRESS_BYTES + 8, () => 0)
  memory.bytes.fill(0xa5)
  memory.bytes.set(bytes, offset)
  return memory
}

function bytesAt(address: SocketAddress | undefined): Uint8Array {
  const { block, pointer, sizeBytes } = address ?? assert.fail()
  return block.bytes.subarray(pointer - block.address).subarray(0, sizeBytes)
}

describe('a socket address', { skip: FAST_PATH_MISSING }, () => {
  test('converts back to the address that it was built from', async () => {
    const known = addresses()
    await fc.assert(
      fc.property(address, fc.nat(8), (text, eights) => {
        const built = known.of(text)
        assert.ok(built !== undefined)
        const bytes = bytesAt(built)
        const memory = received(bytes, eights * 8)
        // Once when it is new, once when it is known.
        assert.equal(known.read(memory, eights * 8), text)
        assert.equal(known.read(memory, eights * 8), text)
      }),
      { numRuns: 2000 },
    )
  })

  test('has the kernel’s layout', async () => {
    await fc.assert(
      fc.property(address, (text) => {
        const wire = addressBytes(text) ?? new Uint8Array()
        const { block: memory, sizeBytes } = addresses().of(text) ?? assert.fail(text)
        const isIpv4 = wire.length === 6
        assert.equal(sizeBytes, isIpv4 ? 16 : 28)
        // AF_INET and AF_INET6, in the machine's order; the port in the network's.
        assert.equal(memory.getU16(0), isIpv4 ? 2 : 10)
        assert.deepEqual(memory.bytes.subarray(2, 4), wire.subarray(-2))
        const hostAt = isIpv4 ? 4 : 8
        const host = memory.bytes.subarray(hostAt, hostAt + wire.length - 2)
        assert.deepEqual(host, wire.subarray(0, -2))
        // Flow, scope and padding are zero.
        const named = 4 + wire.length - 2
        const others = memory.bytes.filter((byte) => byte !== 0).length
        assert.ok(others <= named)
      }),
    )
  })

  test('is built once', () => {
    const known = addresses()
    assert.equal(known.of('127.0.0.1:9000'), known.of('127.0.0.1:9000'))
  })

  test('is undefined for text that is not a numeric address', () => {
    for (const text of ['', 'localhost:9', '127.0.0.1', '[::1%lo]:9', '1.2.3.4:65536']) {
      assert.equal(addresses().of(text), undefined, text)
    }
  })

  test('of a link-local peer or another family reads as empty', () => {
    const known = addresses()
    const bytes = bytesAt(known.of('[fe80::1]:9000')).slice()
    bytes[24] = 2
    assert.equal(known.read(received(bytes, 0), 0), '')
    assert.equal(known.read(received(new Uint8Array(28), 0), 0), '')
  })

  test('stays valid while thousands of others are built', () => {
    const known = addresses()
    const first = known.of('127.0.0.1:9000')
    for (let number = 0; number < 16_400; number++) {
      known.of(`10.0.${number >> 8}.${number & 0xff}:9000`)
    }
    assert.equal(known.of('127.0.0.1:9000'), first)
  })

  test('is still read correctly after a flood of unknown addresses', () => {
    const known = addresses()
    const own = bytesAt(known.of('127.0.0.1:9000'))
    for (let number = 0; number < 40_000; number++) {
      const text = `10.${number >> 16}.${(number >> 8) & 0xff}.${number & 0xff}:9000`
      const { block, pointer } = known.of(text) ?? assert.fail()
      assert.equal(known.read(block, pointer - block.address), text)
    }
    assert.equal(known.read(received(own, 0), 0), '127.0.0.1:9000')
    assert.deepEqual(bytesAt(known.of('127.0.0.1:9000')), own)
  })
})
