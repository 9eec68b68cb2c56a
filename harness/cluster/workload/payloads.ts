/** The payloads of a run: an id of eight hexadecimal digits, a colon, seven check characters and random text. */
import { UPDATE_ID_CHARS } from '../../../agent/contract.ts'

const ID_DIGITS = 8
const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'
/** Payloads are slices of one random text. It is long, so that those in one packet rarely overlap and compress. */
const TEXT_CHARS = 2 ** 18

export class Payloads {
  readonly #random: () => number
  readonly #salt: number
  readonly #text: string
  readonly #tailChars: number

  constructor(bytes: number, random: () => number) {
    this.#random = random
    this.#salt = random() * 2 ** 32
    this.#tailChars = bytes - UPDATE_ID_CHARS
    const codes = Buffer.alloc(TEXT_CHARS).map(() =>
      ALPHABET.charCodeAt(random() * ALPHABET.length),
    )
    this.#text = new TextDecoder().decode(codes)
  }

  make(id: number): string {
    const start = Math.floor(this.#random() * (TEXT_CHARS - this.#tailChars))
    const digits = id.toString(16).padStart(ID_DIGITS, '0')
    const check = this.#checkOf(id)
      .toString(36)
      .padStart(UPDATE_ID_CHARS - ID_DIGITS - 1, '0')
    return `${digits}:${check}${this.#text.slice(start, start + this.#tailChars)}`
  }

  /** Returns undefined unless the text begins like one of this run's payloads. */
  idOf(payload: string): number | undefined {
    const id = Number(`0x${payload.slice(0, ID_DIGITS)}`)
    const check = Number.parseInt(payload.slice(ID_DIGITS + 1, UPDATE_ID_CHARS), 36)
    return Number.isInteger(id) && check === this.#checkOf(id) ? id : undefined
  }

  #checkOf(id: number): number {
    return Math.imul(id ^ this.#salt, 0x9e3779b1) >>> 0
  }
}
