import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Paint } from '../../../../harness/cli/terminal/paint.ts'
import { paintLines, paintText } from '../../../../harness/cli/terminal/paint-text.ts'

const marked: Paint = (format, text) => `<${format}>${text}</${format}>`

test('only styles become colours', () => {
  const text = [
    { text: 'red', tone: 'bad' },
    ' \u001b[31mred\u001b[0m ',
    { text: '', look: 'quiet' },
  ] as const
  assert.equal(paintText(text, marked), '<red>red</red> \\u001b[31mred\\u001b[0m ')
})

test('line breaks are kept only by paintLines', () => {
  assert.equal(paintText('one\r\ntwo\nthree', marked), 'one two three')
  assert.equal(paintLines('one\r\ntwo\u0007\nthree', marked), 'one\n  two\\u0007\n  three')
})

test('no text can control a terminal', async () => {
  const hostile = fc.string({
    unit: fc.oneof(fc.constantFrom('\u001b', '\u009b', '\r', '\u202e'), fc.string()),
  })
  await fc.assert(
    fc.property(hostile, (text) => {
      for (const paint of [paintText, paintLines]) {
        assert.doesNotMatch(paint(text, marked), /(?!\n)[\p{Cc}\u202a-\u202e]/u)
      }
    }),
  )
})
