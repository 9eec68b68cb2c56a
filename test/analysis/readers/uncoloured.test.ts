/** Tests the removal of terminal control sequences. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import fc from 'fast-check'
import { StraceParser, Uncoloured } from '../../../analysis/index.ts'
import { CollectedCalls } from '../../support/collected-calls.ts'
import { inPieces } from '../../support/in-pieces.ts'

const ESC = '\u001b'
const command = fc.constantFrom('[33m', '[0m', '[m', '[1;38;5;201m', '[K').map((one) => ESC + one)

function read(text: string, pieceBytes: number): string {
  const colours = new Uncoloured()
  let read = ''
  for (const piece of inPieces(Buffer.from(text), pieceBytes)) {
    read += Buffer.from(colours.read(piece)).toString('latin1')
  }
  return read
}

describe('coloured text', () => {
  test('reads as it would without colours, in pieces of any size', () => {
    const word = fc.string({ unit: fc.constantFrom(...'ab1;[m \n') })
    const words = fc.array(fc.tuple(word, command))
    fc.assert(
      fc.property(words, fc.integer({ min: 1, max: 9 }), (said, pieceBytes) => {
        assert.equal(read(said.flat().join(''), pieceBytes), said.map(([one]) => one).join(''))
      }),
    )
  })

  test('loses no text to an incomplete control sequence', () => {
    assert.equal(read(`${ESC}[3\nclose(3) = 0`, 4), '\nclose(3) = 0')
    assert.equal(read(`${ESC}close(3) = 0`, 4), 'close(3) = 0')
  })
})

test('a capture from strace --color is parsed like a plain one', () => {
  const line = `${ESC}[33mclose${ESC}[0m(${ESC}[35m3${ESC}[0m)${ESC}[0m   ${ESC}[0m=${ESC}[0m ${ESC}[32m-1${ESC}[0m ${ESC}[31mEBADF${ESC}[0m ${ESC}[31m(Bad file descriptor)${ESC}[0m`
  const sink = new CollectedCalls()
  const parser = new StraceParser(sink)
  parser.push(Buffer.from(`17154 ${line}\n`))
  assert.equal(parser.end().counts.calls, 1)
  const [call] = sink.calls
  assert.deepEqual([call?.name, call?.tid, call?.errno], ['close', 17154, 'EBADF'])
})
