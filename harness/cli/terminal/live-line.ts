/**
 * Prints notes to a stream. On a terminal, it also shows a status of one or more lines below them, which is redrawn in
 * place.
 */
import type { WriteStream } from 'node:tty'
import type { Text } from '../../../analysis/documents/document.ts'
import { columnsOf, type Paint, paintFor } from './paint.ts'
import { paintLines } from './paint-text.ts'

const ERASE_LINE = '\r\u001b[2K'
const ERASE_LINE_ABOVE = '\u001b[1A\u001b[2K'

const ROWS_DEFAULT = 24

export type LiveStream = NodeJS.WritableStream &
  Partial<Pick<WriteStream, 'isTTY' | 'columns' | 'rows'>>

export class LiveLine {
  readonly isRedrawn: boolean
  readonly #stream: LiveStream
  readonly #paint: Paint
  #statusText = ''
  #isClosed = false

  constructor(stream: LiveStream) {
    this.#stream = stream
    this.#paint = paintFor(stream)
    this.isRedrawn = stream.isTTY === true
  }

  /** `draw` must return trusted text that is at most `columns` wide and has fewer lines than the screen. */
  redraw(draw: (paint: Paint, columns: number, screenRows: number) => string): void {
    if (this.#isClosed || !this.isRedrawn) return
    const erase = this.#erase()
    // The last column stays free: terminals wrap when it is written.
    this.#statusText = draw(
      this.#paint,
      columnsOf(this.#stream) - 1,
      this.#stream.rows ?? ROWS_DEFAULT,
    )
    this.#stream.write(erase + this.#statusText)
  }

  note(text: Text): void {
    if (this.#isClosed) return
    const erase = this.isRedrawn ? this.#erase() : ''
    this.#stream.write(`${erase}${paintLines(text, this.#paint)}\n${this.#statusText}`)
  }

  /** Erases the status. Nothing is shown after this. */
  close(): void {
    if (this.#statusText !== '') this.#stream.write(this.#erase())
    this.#statusText = ''
    this.#isClosed = true
  }

  #erase(): string {
    return ERASE_LINE + ERASE_LINE_ABOVE.repeat(this.#statusText.split('\n').length - 1)
  }
}
