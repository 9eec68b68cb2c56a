/** Reads the path, the content type and the status from HTTP/2's compressed headers (RFC 7541). All other values are skipped. */

const NAMES = [':path', ':status', 'content-type', 'grpc-status'] as const
export type Headers = Partial<Record<(typeof NAMES)[number], string>>

/** Undefined for a field of any other name. */
type Field = { readonly name: keyof Headers; readonly value: string } | undefined

/** The static table has 61 fields. */
const STATIC_FIELDS = 61
const STATIC_TABLE: readonly Field[] = [
  ...Array<Field>(4),
  ...['/', '/index.html'].map((value): Field => ({ name: ':path', value })),
  ...Array<Field>(2),
  ...'200 204 206 304 400 404 500'.split(' ').map((value): Field => ({ name: ':status', value })),
  ...Array<Field>(16),
  { name: 'content-type', value: '' },
]
/** Indexes count from the newest field, so keeping more than the sender does is harmless. A table of 64 KiB has room for these. */
const DYNAMIC_FIELDS_MAX = 2048

/** The Huffman code is canonical, so the lengths of its codes define it. The characters of a path have at most 13 bits. */
const CHARACTERS_BY_BITS: Readonly<Record<number, string>> = {
  5: '012aceiost',
  6: ' %-./3456789=A_bdfghlmnpru',
  7: ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz',
  8: '&*,;XZ',
  10: '!"()?',
  11: "'+|",
  12: '#>',
  13: '\0$@[]~',
}
const CODE_BITS_MAX = 13

/** One direction of a connection. It must get every header block from its first on, and misses fields that were stored before that. */
export class HeaderReader {
  /** A block has referred to a field that was missed, so any field may seem absent. */
  hasGaps = false
  readonly #dynamic: Field[] = []
  #block: Uint8Array = new Uint8Array()
  #at = 0

  read(block: Uint8Array): Headers {
    this.#block = block
    this.#at = 0
    const headers: Headers = {}
    while (this.#at < block.length) {
      const field = this.#field()
      if (field) headers[field.name] = field.value
    }
    return headers
  }

  #field(): Field {
    const first = this.#block[this.#at] ?? 0
    if (first & 0x80) return this.#lookUp(this.#integer(7))
    const isTableSize = (first & 0xe0) === 0x20
    if (isTableSize) return void this.#integer(5)
    const isStored = (first & 0x40) !== 0
    const index = this.#integer(isStored ? 6 : 4)
    const text = index === 0 ? this.#text(true) : this.#lookUp(index)?.name
    const name = NAMES.find((one) => one === text)
    const value = this.#text(name !== undefined)
    const field = name && { name, value }
    if (isStored && this.#dynamic.unshift(field) > DYNAMIC_FIELDS_MAX) this.#dynamic.pop()
    return field
  }

  #lookUp(index: number): Field {
    this.hasGaps ||= index > STATIC_FIELDS + this.#dynamic.length
    return index <= STATIC_FIELDS ? STATIC_TABLE[index] : this.#dynamic[index - STATIC_FIELDS - 1]
  }

  /** A number that does not fit into the prefix goes on in groups of seven bits. */
  #integer(prefixBits: number): number {
    const prefixMax = 2 ** prefixBits - 1
    let value = (this.#block[this.#at++] ?? 0) & prefixMax
    let hasMore = value === prefixMax
    for (let shift = 0; hasMore && shift < 32; shift += 7) {
      const byte = this.#block[this.#at++] ?? 0
      value += (byte & 0x7f) * 2 ** shift
      hasMore = byte >= 0x80
    }
    return value
  }

  #text(isWanted: boolean): string {
    const isHuffman = (this.#block[this.#at] ?? 0) >= 0x80
    const length = this.#integer(7)
    const bytes = this.#block.subarray(this.#at, this.#at + length)
    this.#at += length
    if (!isWanted) return ''
    return isHuffman ? fromHuffman(bytes) : String.fromCharCode(...bytes.subarray(0, 256))
  }
}

/** Stops at a rarer character. */
function fromHuffman(bytes: Uint8Array): string {
  let text = ''
  // The codes of one length are consecutive numbers. `rank` is the code read so far, minus the first code of its length.
  let [bits, rank] = [0, 0]
  for (let at = 0; at < 8 * bytes.length && bits < CODE_BITS_MAX; at++) {
    rank = 2 * rank + (((bytes[at >> 3] ?? 0) >> (7 - (at & 7))) & 1)
    const characters = CHARACTERS_BY_BITS[++bits] ?? ''
    if (rank < characters.length) {
      text += characters[rank]
      bits = rank = 0
    } else rank -= characters.length
  }
  return text
}
