/** memberlist's label, encryption, checksum and compression. The peers use the layers that a member's streams have. */
import { type CipherGCMTypes, createCipheriv, randomBytes } from 'node:crypto'
import { partsOf } from '../../../analysis/readers/memberlist/datagram.ts'
import {
  decompress,
  decrypt,
  ENCRYPTION_OVERHEAD_BYTES,
  labelOf,
  STREAM_HEADER_BYTES,
  withoutLabel,
} from '../../../analysis/readers/memberlist/envelope.ts'
import { TYPES } from '../../../analysis/readers/memberlist/message.ts'
import { NO_BYTES, uint32 } from '../../../analysis/readers/packets/bytes.ts'
import { unsealWith } from '../../cluster/packets/unseal.ts'
import { compressed } from '../../network/memberlist-compression.ts'
import { compound, withChecksum } from '../../network/memberlist-layers.ts'
import { UNKNOWN_KEY } from './wire-format.ts'

type Layers = {
  readonly hasChecksum: boolean
  /** Whether compression is worth trying. */
  readonly mayShrink: boolean
}

/** memberlist's own limit for a stream. */
export const STREAM_BYTES_MAX = 40 * 2 ** 20
const NONCE_BYTES = 12
const CHECKSUM_BYTES = 5
/** Members of every protocol version read this one, which has no padding. */
const ENCRYPTION_VERSION = 1
/** A checksum, compression and two levels of compound messages. */
const DEPTH_MAX = 4
/** A compound message has one byte for the number of its parts, and two for the length of each. */
const [PARTS_MAX, PART_BYTES_MAX] = [255, 65_535]

export class MemberlistEnvelope {
  readonly #candidateKeys: readonly Uint8Array[]
  #key: Uint8Array | undefined
  #label: Uint8Array = NO_BYTES
  #compresses = false

  /** `keys` are in base64. */
  constructor(keys: readonly string[]) {
    this.#candidateKeys = keys.map((key) => Buffer.from(key, 'base64'))
  }

  /** What the label and the encryption add to a datagram. */
  get overheadBytes(): number {
    return this.labelHeader.length + (this.#key === undefined ? 0 : ENCRYPTION_OVERHEAD_BYTES)
  }

  /** It begins each datagram, and what the side that opens a connection sends. */
  get labelHeader(): Uint8Array {
    const label = this.#label
    return label.length === 0 ? label : Uint8Array.of(TYPES.labelled, label.length, ...label)
  }

  /** As in Grafana's memberlist, the messages that one compound message cannot hold go into further datagrams. */
  wrapDatagrams(messages: readonly Uint8Array[], layers: Layers): Uint8Array[] {
    const parts = messages.filter(({ length }) => length <= PART_BYTES_MAX)
    const groups = Array.from({ length: Math.ceil(parts.length / PARTS_MAX) }, (_, index) =>
      parts.slice(index * PARTS_MAX, (index + 1) * PARTS_MAX),
    )
    return [
      ...groups.map((group) => (group.length === 1 ? Buffer.concat(group) : compound(group))),
      ...messages.filter(({ length }) => length > PART_BYTES_MAX),
    ].map((plain) => this.#wrapDatagram(plain, layers))
  }

  /** The messages in a datagram. */
  unwrapDatagram(bytes: Uint8Array): Uint8Array[] {
    const body = withoutLabel(bytes)
    return messagesIn(this.#decrypt(body, this.#key) ?? body, 0)
  }

  wrapStream(message: Uint8Array): Uint8Array {
    const packed = this.#compresses ? compressed(message) : message
    const header = Buffer.alloc(STREAM_HEADER_BYTES, TYPES.sealed)
    header.writeUInt32BE(packed.length + ENCRYPTION_OVERHEAD_BYTES, 1)
    return this.#encrypt(packed, header)
  }

  /** The plaintext so far. Undefined if a layer is incomplete. */
  unwrapStream(bytes: Uint8Array): Uint8Array | typeof UNKNOWN_KEY | undefined {
    let body = withoutLabel(bytes)
    if (body.length < STREAM_HEADER_BYTES) return undefined
    if (bytes[0] === TYPES.labelled) this.#label = Uint8Array.from(labelOf(bytes))
    if (body[0] === TYPES.sealed) {
      if (body.length < STREAM_HEADER_BYTES + uint32(body, 1)) return undefined
      this.#key ??= this.#candidateKeys.find((key) => this.#decrypt(body, key))
      const plain = this.#decrypt(body, this.#key)
      if (plain === undefined) return UNKNOWN_KEY
      body = plain
    }
    // A member with compression compresses every stream, even one that grows by it.
    this.#compresses = body[0] === TYPES.compressed
    return this.#compresses ? decompress(body, STREAM_BYTES_MAX) : body
  }

  #wrapDatagram(plain: Uint8Array, { hasChecksum, mayShrink }: Layers): Uint8Array {
    const packed = this.#compresses && mayShrink ? compressed(plain) : plain
    const shorter = packed.length < plain.length ? packed : plain
    const checked = hasChecksum ? withChecksum([shorter]) : shorter
    return Buffer.concat([this.labelHeader, this.#encrypt(checked, NO_BYTES)])
  }

  #decrypt(body: Uint8Array, key: Uint8Array | undefined): Uint8Array | undefined {
    return decrypt(body, this.#label, key && unsealWith([key]))
  }

  /** Without a key, returns `plain` without the header. */
  #encrypt(plain: Uint8Array, header: Uint8Array): Uint8Array {
    const key = this.#key
    if (key === undefined) return plain
    const nonce = randomBytes(NONCE_BYTES)
    const cipher = createCipheriv(`aes-${key.length * 8}-gcm` as CipherGCMTypes, key, nonce)
    cipher.setAAD(Buffer.concat([header, this.#label]))
    const sealed = [cipher.update(plain), cipher.final(), cipher.getAuthTag()]
    return Buffer.concat([header, Uint8Array.of(ENCRYPTION_VERSION), nonce, ...sealed])
  }
}

function messagesIn(bytes: Uint8Array, depth: number): Uint8Array[] {
  switch (depth < DEPTH_MAX && bytes[0]) {
    case TYPES.checked:
      return messagesIn(bytes.subarray(CHECKSUM_BYTES), depth + 1)
    case TYPES.compressed:
      return messagesIn(decompress(bytes, STREAM_BYTES_MAX) ?? NO_BYTES, depth + 1)
    case TYPES.compound:
      return partsOf(bytes).inner.flatMap((part) => messagesIn(part, depth + 1))
    default:
      return [bytes]
  }
}
