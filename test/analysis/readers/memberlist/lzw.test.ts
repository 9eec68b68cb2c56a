import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { unpackLzw } from '../../../../analysis/readers/memberlist/lzw.ts'

const CODES_MAX = 4096

/** Compresses as Go does: least significant bits first, resetting the table when all codes are in use. */
function pack(bytes: Uint8Array): Uint8Array {
  const packed: number[] = []
  let bits = 0
  let bitCount = 0
  let width = 9
  let newest = 257
  const codes = new Map<string, number>()
  const put = (code: number) => {
    bits |= code << bitCount
    bitCount += width
    for (; bitCount >= 8; bitCount -= 8) {
      packed.push(bits & 0xff)
      bits >>>= 8
    }
  }
  const codeOf = (text: string) => (text.length === 1 ? text.charCodeAt(0) : codes.get(text))
  put(256)
  let known = ''
  for (const byte of bytes) {
    const longer = known + String.fromCharCode(byte)
    if (codeOf(longer) !== undefined) {
      known = longer
      continue
    }
    put(codeOf(known) ?? 0)
    newest++
    if (newest === CODES_MAX - 1) {
      put(256)
      codes.clear()
      width = 9
      newest = 257
    } else {
      if (newest === 1 << width) width++
      codes.set(longer, newest)
    }
    known = String.fromCharCode(byte)
  }
  if (known !== '') {
    put(codeOf(known) ?? 0)
    newest++
    if (newest === 1 << width && width < 12) width++
  }
  put(257)
  if (bitCount > 0) packed.push(bits & 0xff)
  return Uint8Array.from(packed)
}

describe('LZW decompression', () => {
  test('restores the original data', async () => {
    const bytes = fc.array(fc.constantFrom(0, 1, 65, 255), { maxLength: 3000 })
    await fc.assert(
      fc.property(bytes, (some) => {
        assert.deepEqual(unpackLzw(pack(Uint8Array.from(some)), 3000), Uint8Array.from(some))
      }),
    )
  })

  test('handles input that fills the code table several times', () => {
    const long = Uint8Array.from({ length: 60_000 }, (_, at) => (at * at) % 251)
    assert.deepEqual(unpackLzw(pack(long), 60_000), long)
  })

  test('rejects oversized output and truncated input', () => {
    const packed = pack(new Uint8Array(10_000))
    assert.equal(unpackLzw(packed, 9999), undefined)
    assert.equal(unpackLzw(packed.subarray(0, -2), 10_000), undefined)
  })
})
