/** Removes ANSI colour codes from a byte stream, such as the output of `strace --color`. */
import { isDigit, OPEN_BRACKET } from './ascii.ts'

const ESCAPE = 0x1b
const SEMICOLON = 0x3b

/** The scanner's states: in plain text, just after an ESC byte, or inside a control sequence. */
const [TEXT, ESCAPED, COMMAND] = [0, 1, 2]

export class Uncoloured {
  #state = TEXT

  /** Strips colour codes from a chunk. Chunks may end anywhere. */
  read(piece: Uint8Array): Uint8Array {
    let state = this.#state
    if (state === TEXT && !piece.includes(ESCAPE)) return piece
    const text = new Uint8Array(piece.length)
    let size = 0
    for (let at = 0; at < piece.length; at++) {
      const byte = piece[at] as number
      if (byte === ESCAPE) state = ESCAPED
      else if (state === TEXT) text[size++] = byte
      else if (state === ESCAPED && byte === OPEN_BRACKET) state = COMMAND
      else if (state === ESCAPED || !(isDigit(byte) || byte === SEMICOLON)) {
        // A letter ends the control sequence and is part of it. Any other byte aborts the sequence and is kept as text.
        if (state === ESCAPED || !isLetter(byte)) text[size++] = byte
        state = TEXT
      }
    }
    this.#state = state
    return text.subarray(0, size)
  }
}

function isLetter(byte: number): boolean {
  return (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a
}
