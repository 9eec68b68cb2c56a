import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  decodeText,
  StreamingTextDecoder,
  withMicroSigns,
} from '../../../analysis/records/text-decoding.ts'

const ENCODERS: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-16 LE': (text) => Buffer.from(text, 'utf16le'),
  'UTF-16 BE': (text) => Buffer.from(text, 'utf16le').swap16(),
}

for (const [name, encode] of Object.entries(ENCODERS)) {
  test(`decodes ${name} with any line ends and chunk size from a reused buffer`, async () => {
    const unit = fc.constantFrom('a', 'é', '節', '😀', '\u0d0a', '\r', '\n')
    const bodies = fc.string({ unit, maxLength: 120, size: 'max' })
    const boms = fc.constantFrom(name === 'UTF-8' ? '' : '\ufeff', '\ufeff')
    await fc.assert(
      fc.property(bodies, boms, fc.integer({ min: 1, max: 90 }), (body, bom, size) => {
        const text = `2024-01-01 00:00:00 ${body}`
        const bytes = encode(bom + text)
        const decoder = new StreamingTextDecoder()
        const buffer = Buffer.alloc(size)
        let decoded = ''
        for (let at = 0; at < bytes.length; at += size) {
          decoded += decoder.push(buffer.subarray(0, bytes.copy(buffer, 0, at)))
        }
        assert.equal(decoded + decoder.end(), text.replace(/\r\n?/g, '\n'))
        assert.equal(decodeText(bytes, { keepLineEnds: true }), text)
      }),
      { seed: 1, numRuns: 300 },
    )
    for (const text of ['', '1', '1\n']) assert.equal(decodeText(encode(`\ufeff${text}`)), text)
  })
}

test('restores the µ of a unit that was saved in Windows-1252, and no other letter', () => {
  const saved = Buffer.from('time (µs),104µs,µsec,résultat', 'latin1')
  assert.equal(withMicroSigns(decodeText(saved)), 'time (µs),104µs,µsec,r\ufffdsultat')
})
