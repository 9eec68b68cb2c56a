import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { PlainText } from '../../../analysis/readers/plain-text.ts'
import { inPieces } from '../../support/in-pieces.ts'

function read(text: string, pieceBytes: number): string {
  const plain = new PlainText()
  const pieces = Array.from(inPieces(Buffer.from(text), pieceBytes), (piece) => plain.push(piece))
  return pieces.join('') + plain.end()
}

test('coloured text reads as it would without colours, in pieces of any size', async () => {
  const head = `${'x'.repeat(99)}\n`.repeat(200)
  const word = fc.string({ unit: fc.constantFrom(...'ab1;[m \n') })
  const colour = fc.constantFrom('\x1b[33m', '\x1b[0m', '\x1b[m', '\x1b[1;38;5;201m', '\x1b[K')
  await fc.assert(
    fc.property(fc.array(fc.tuple(word, colour)), fc.integer({ min: 3, max: 90 }), (said, size) => {
      const words = said.map(([one]) => one)
      assert.equal(read(head + said.flat().join(''), size), head + words.join(''))
    }),
    { numRuns: 20 },
  )
})

test('an incomplete control sequence takes nothing from the next line', () => {
  assert.equal(read('\x1b[3\nclose(3) = 0', 4), '\x1b[3\nclose(3) = 0')
})
