/** Tells a failure on stderr: message and suggestion, and never a stack unless DEBUG asks for it. */
import { columnsOf, paintFor } from '../terminal/paint.ts'
import { paintLines } from '../terminal/paint-text.ts'
import { wrap, wrapAdvice } from '../terminal/text.ts'
import type { Failure } from './failure.ts'

export function printFailure(failure: Failure, error: unknown): void {
  const stream = process.stderr
  const paint = paintFor(stream)
  const columns = columnsOf(stream)
  const { message, suggestion = '' } = failure
  const told = paintLines([{ text: 'error:', tone: 'bad' }, ` ${message}`], paint)
  // The last words of a program have lines of their own.
  const lines = told.split('\n').flatMap((line) => wrap(line, columns, '', '  '))
  if (suggestion !== '') lines.push(...wrapAdvice(paintLines(suggestion, paint), columns, '  '))
  if (process.env['DEBUG'] && error instanceof Error)
    lines.push(paintLines(error.stack ?? '', paint))
  stream.write(`${lines.join('\n')}\n`)
}
