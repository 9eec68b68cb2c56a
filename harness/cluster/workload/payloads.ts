/** The payloads of a run: an id of eight hexadecimal digits, a colon, seven check characters and random text. */
import { UPDATE_ID_CHARS } from '../../../agent/contract.ts'

const ID_DIGITS = 8
const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'
/** Payloads are slices of one random text. It is long, so that those in one packet rarely overlap and compress. */
const TEXT_CHARS = 2 ** 18

export class Payloads {
  readonly #salt: number
  readonly #text: string
  readonly #tailChars: number

  constructor(bytes: number, random: () => number) {
    this.#salt = random() * 2 ** 32
    this.#tailChars = bytes - UPDATE_ID_CHARS
    const codes = Buffer.alloc(TEXT_CHARS).map(() =>
      ALPHABET.charCodeAt(random() * ALPHABET.length),
    )
    this.#text = new TextDecoder().decode(codes)
  }

  make(id: number): string {
    const digits = id.toString(16).padStart(ID_DIGITS, '0')
    const check = this.#checkOf(id)
      .toString(36)
      .padStart(UPDATE_ID_CHARS - ID_DIGITS - 1, '0')
    return `${digits}:${check}${this.#tailOf(id)}`
  }

  /** Returns undefined unless the text begins like one of this run's payloads and, if it has their length, equals it. */
  idOf(payload: string): number | undefined {
    const id = Number(`0x${payload.slice(0, ID_DIGITS)}`)
    const check = Number.parseInt(payload.slice(ID_DIGITS + 1, UPDATE_ID_CHARS), 36)
    if (!Number.isInteger(id) || check !== this.#checkOf(id)) return undefined
    const isWhole = payload.length === UPDATE_ID_CHARS + this.#tailChars
    return isWhole && !payload.endsWith(this.#tailOf(id)) ? undefined : id
  }

  #tailOf(id: number): string {
    const start = this.#checkOf(id) % (TEXT_CHARS - this.#tailChars)
    return this.#text.slice(start, start + this.#tailChars)
  }

  #checkOf(id: number): number {
    return Math.imul(id ^ this.#salt, 0x9e3779b1) >>> 0
  }
}
