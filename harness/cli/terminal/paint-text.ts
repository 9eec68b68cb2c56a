/**
 * The way of all words to a terminal. Looks become colours; whatever else could control the terminal, or pass for
 * another text, was put there by others and is spelt out. So nobody has to think of who wrote what he quotes.
 */

import { printable, printableLines } from '../../../analysis/formatting/printable.ts'
import { type Piece, plainText, type Text, type Tone } from '../../../analysis/reports/document.ts'
import { maskSecrets } from '../../machine/credentials.ts'
import type { Paint, PaintFormat } from './paint.ts'

export const FORMATS: Readonly<Record<Tone, PaintFormat>> = {
  good: 'green',
  attention: 'yellow',
  bad: 'red',
}

/** On one line. */
export function paintText(text: Text, paint: Paint): string {
  return painted(text, paint, printable)
}

/** With its line breaks, as in the last words of a program. What follows one is indented: it is no message of ours. */
export function paintLines(text: Text, paint: Paint): string {
  return painted(text, paint, (piece) => printableLines(piece).replaceAll('\n', '\n  '))
}

export function formatOf({ tone, look }: Exclude<Piece, string>): PaintFormat | undefined {
  if (tone !== undefined) return FORMATS[tone]
  if (look === 'strong') return 'bold'
  return look === 'quiet' ? 'dim' : undefined
}

function painted(text: Text, paint: Paint, spell: (text: string) => string): string {
  return [text as Piece]
    .flat()
    .map((piece) => {
      const format = typeof piece === 'string' ? undefined : formatOf(piece)
      const shown = spell(maskSecrets(plainText(piece)))
      return format === undefined || shown === '' ? shown : paint(format, shown)
    })
    .join('')
}
