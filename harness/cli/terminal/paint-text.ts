/**
 * Prepares any text for the terminal. Styles become colours and secrets are masked. Characters that could control the
 * terminal or disguise text are escaped, so callers can safely pass untrusted input.
 */

import {
  type Piece,
  plainText,
  type Text,
  type Tone,
} from '../../../analysis/documents/document.ts'
import { printable, printableLines } from '../../../analysis/formatting/printable.ts'
import { maskSecrets } from '../../machine/credentials.ts'
import type { Paint, PaintFormat } from './paint.ts'

export const FORMATS: Readonly<Record<Tone, PaintFormat>> = {
  good: 'green',
  attention: 'yellow',
  bad: 'red',
}

/** Returns a single line. */
export function paintText(text: Text, paint: Paint): string {
  return paintPieces(text, paint, printable)
}

/**
 * Keeps line breaks, as in a program's last output. Later lines are indented, so they cannot imitate swimbench's messages.
 */
export function paintLines(text: Text, paint: Paint): string {
  return paintPieces(text, paint, (piece) => printableLines(piece).replaceAll('\n', '\n  '))
}

export function formatOf({ tone, look }: Exclude<Piece, string>): PaintFormat | undefined {
  if (tone !== undefined) return FORMATS[tone]
  if (look === 'strong') return 'bold'
  return look === 'quiet' ? 'dim' : undefined
}

function paintPieces(text: Text, paint: Paint, escapeText: (text: string) => string): string {
  return [text as Piece]
    .flat()
    .map((piece) => {
      const format = typeof piece === 'string' ? undefined : formatOf(piece)
      const safeText = escapeText(maskSecrets(plainText(piece)))
      return format === undefined || safeText === '' ? safeText : paint(format, safeText)
    })
    .join('')
}
