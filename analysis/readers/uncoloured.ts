/** Text without the colours that a program gives it for a terminal, as strace does with `--color`. */
import { isDigit, OPEN_BRACKET } from './strace/ascii.ts'

const ESCAPE = 0x1b
const SEMICOLON = 0x3b

/** Where a byte is: in the text, right behind an escape, or in a command to the terminal. */
const [TEXT, ESCAPED, COMMAND] = [0, 1, 2]

export class Uncoloured {
  #place = TEXT

  /** Strips colour codes from a chunk. Chunks may end anywhere. */
  read(piece: Uint8Array): Uint8Array {
    let place = this.#place
    if (place === TEXT && !piece.includes(ESCAPE)) return piece
    const text = new Uint8Array(piece.length)
    let size = 0
    for (let at = 0; at < piece.length; at++) {
      const byte = piece[at] as number
      if (byte === ESCAPE) place = ESCAPED
      else if (place === TEXT) text[size++] = byte
      else if (place === ESCAPED && byte === OPEN_BRACKET) place = COMMAND
      else if (place === ESCAPED || !(isDigit(byte) || byte === SEMICOLON)) {
        // The letter at the end of a command belongs to it; anything else has cut it short.
        if (place === ESCAPED || !isLetter(byte)) text[size++] = byte
        place = TEXT
      }
    }
    this.#place = place
    return text.subarray(0, size)
  }
}

function isLetter(byte: number): boolean {
  return (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a
}
