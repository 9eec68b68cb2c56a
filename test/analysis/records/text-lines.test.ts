import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { linesOf, TextLines } from '../../../analysis/records/text-lines.ts'

test('text is split at line breaks for any chunk size', async () => {
  const piece = fc.string({ unit: fc.constantFrom('a', 'b', '\n'), maxLength: 40 })
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const expected = pieces.join('').split('\n')
      if (expected.at(-1) === '') expected.pop()
      const lines = new TextLines()
      assert.deepEqual([...pieces.flatMap((each) => lines.push(each)), ...lines.end()], expected)
    }),
  )
})

test('an overlong line is truncated for any chunk size', () => {
  for (const pieces of [40, 1]) {
    const lines = new TextLines()
    const piece = 'x'.repeat(4_000_000 / pieces)
    for (let count = 0; count < pieces; count++) assert.deepEqual(lines.push(piece), [])
    const [long = '', next, ...others] = lines.push('y\nnext\n')
    assert.deepEqual([/^x+$/.test(long), next, others, lines.end()], [true, 'next', [], []])
    assert.ok(long.length < 2_000_000, `${long.length} characters`)
  }
})

test('the lines of a whole text have no LF or CRLF endings', () => {
  assert.deepEqual(linesOf('a\r\n\r\nb\nc'), ['a', '', 'b', 'c'])
})
