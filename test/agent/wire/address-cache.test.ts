import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { addressBytes, parseAddress, writeIpv4 } from '../../../agent/wire/address.ts'
import { bytesOf, ipv4Address } from '../../../agent/wire/address-cache.ts'

const ipv4 = fc
  .tuple(fc.ipV4(), fc.integer({ min: 0, max: 0xffff }))
  .map(([host, port]) => `${host}:${port}`)

test('a cached conversion equals the computed one', async () => {
  await fc.assert(
    fc.property(ipv4, (address) => {
      const bytes = addressBytes(address)
      assert.deepEqual(bytesOf(address), bytes)
      assert.deepEqual(bytesOf(address), bytes)
      const buffer = Buffer.from(bytes ?? [])
      const [host, port] = [buffer.readInt32BE(0), buffer.readUInt16BE(4)]
      assert.equal(ipv4Address(host, port), address)
      assert.equal(ipv4Address(host, port), address)
    }),
  )
})

test('the fast IPv4 writer accepts exactly what the parser does', async () => {
  const typo = fc.constantFrom('', '0', '00', '9', '.', ':', ' ', 'a', '[')
  await fc.assert(
    fc.property(ipv4, fc.nat(21), fc.nat(3), typo, (address, at, removed, inserted) => {
      const text = address.slice(0, at) + inserted + address.slice(at + removed)
      assert.equal(writeIpv4(text, new Uint8Array(6), 0), parseAddress(text)?.family === 4, text)
    }),
    { numRuns: 3000 },
  )
})

test('an invalid address stays invalid on a second lookup', () => {
  assert.equal(bytesOf('localhost:1'), undefined)
  assert.equal(bytesOf('localhost:1'), undefined)
})

test('conversions stay correct beyond the size of the cache', () => {
  for (let port = 0; port < 40_000; port++) {
    assert.equal(ipv4Address(0x7f00_0001, port), `127.0.0.1:${port}`)
  }
})
