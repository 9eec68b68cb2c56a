/** The decoder for hashicorp/memberlist, over its own transport or dskit's. */
import { readPlaintext } from '../memberlist/datagram.ts'
import {
  decrypt,
  labelOf,
  mayBeCiphertext,
  STREAM_HEADER_BYTES,
  type Unseal,
  withoutLabel,
} from '../memberlist/envelope.ts'
import { type MemberlistMessage, TYPES } from '../memberlist/message.ts'
import { readStreamMessage, type StreamMessage } from '../memberlist/stream.ts'
import { TruncatedProbes } from '../memberlist/truncated-probes.ts'
import { isAddress } from '../packets/address.ts'
import { textAt, uint8, uint16, uint32 } from '../packets/bytes.ts'
import { RecentMap } from '../packets/recent-map.ts'
import type { Claim, Decoded, Decoder, Message, StreamContext } from './decoder.ts'

const NAMES_MAX = 16_384
/** `GossipToTheDeadTime` on a LAN: peers then forget a dead member and accept it at any incarnation. */
const REAP_S = 30
const TLS_HANDSHAKE = 0x1603
const STREAM_TYPES: readonly number[] = [
  TYPES.ping,
  TYPES.ack,
  TYPES.pushPull,
  TYPES.user,
  TYPES.compressed,
  TYPES.error,
]

/**
 * The TCP transport of Grafana's dskit (Loki, Mimir, Tempo; `kv/memberlist/tcp_transport.go`). It opens a connection
 * for every datagram. The first byte says whether a datagram or an ordinary memberlist stream follows.
 */
const [DSKIT_DATAGRAM, DSKIT_STREAM] = [1, 2]
const MD5_BYTES = 16

export class MemberlistDecoder implements Decoder {
  readonly product = 'memberlist'
  /** Serf and most others, Consul's LAN and WAN pools, Nomad, Alertmanager. */
  readonly defaultPorts: readonly number[] = [7946, 8301, 8302, 4648, 9094]
  readonly countsPings = true
  readonly #unseal: Unseal | undefined
  readonly #addresses = new RecentMap<string, string>(NAMES_MAX)
  /** Undefined until a datagram is truncated, so that a complete capture does not pay for it. */
  #truncatedProbes: TruncatedProbes | undefined

  constructor(unseal?: Unseal) {
    this.#unseal = unseal
  }

  datagram(payload: Uint8Array, from: string, to: string, isTruncated = false): Decoded {
    const label = labelOf(payload)
    const body = withoutLabel(payload)
    const plaintext = decrypt(body, label, this.#unseal)
    const { messages: intact, problem } = readPlaintext(plaintext ?? body)
    const messages =
      isTruncated && intact.length === 0 ? this.#readTruncated(body, from, to) : intact
    this.#truncatedProbes?.follow(messages[0], from, to)
    const isOpaque = messages.length === 0 && mayBeCiphertext(body)
    const encryption = plaintext ? 'decrypted' : isOpaque ? 'undecryptable' : undefined
    const translated = this.#translate(messages, to)
    const applicationMessages = messages.length - translated.length
    return {
      messages: translated,
      applicationMessages,
      problem,
      label: labelText(label),
      encryption,
    }
  }

  stream(bytes: Uint8Array, { request, isComplete }: StreamContext): ReturnType<Decoder['stream']> {
    // Only the client sends the label, but both sides authenticate it.
    if (request) return this.#streamBody(bytes, new TextEncoder().encode(request.label))
    if (uint16(bytes, 0) === TLS_HANDSHAKE)
      return { messages: [], problem: 'TLS', encryption: 'tls' }
    if (bytes[0] === DSKIT_DATAGRAM) {
      if (!isComplete) return 'incomplete'
      const framed = unframeDatagram(bytes)
      return framed && { ...this.datagram(framed.payload, '', ''), framedBy: framed.sender }
    }
    const stream = bytes[0] === DSKIT_STREAM ? bytes.subarray(1) : bytes
    return this.#streamBody(withoutLabel(stream), labelOf(stream))
  }

  supersedes(update: Claim, known: Claim, ageS: number): boolean {
    const isGone = known.status === 'dead' || known.status === 'left'
    if (update.incarnation > known.incarnation) return true
    // An update is gossiped for seconds. Much later, a lower incarnation belongs to a new process.
    if (update.incarnation < known.incarnation) return ageS >= REAP_S
    if (update.status === 'alive') return isGone && ageS >= REAP_S
    return !isGone && update.status !== known.status
  }

  #readTruncated(body: Uint8Array, from: string, to: string): MemberlistMessage[] {
    this.#truncatedProbes ??= new TruncatedProbes()
    const probe = this.#truncatedProbes.read(body, from, to)
    return probe === undefined ? [] : [probe]
  }

  #streamBody(body: Uint8Array, labelBytes: Uint8Array): ReturnType<Decoder['stream']> {
    if (body.length <= STREAM_HEADER_BYTES) return 'incomplete'
    const label = labelText(labelBytes)
    if (body[0] !== TYPES.sealed) {
      const isMap = uint8(body, 1) >> 4 === 8
      if (!isMap || !STREAM_TYPES.includes(uint8(body, 0))) return undefined
      const message = readStreamMessage(body)
      return message ? { messages: this.#translate([message], ''), label } : 'incomplete'
    }
    if (uint8(body, 1) > 1 || uint8(body, STREAM_HEADER_BYTES) > 1) return undefined
    const end = STREAM_HEADER_BYTES + uint32(body, 1)
    if (body.length < end) return 'incomplete'
    const plaintext = decrypt(body.subarray(0, end), labelBytes, this.#unseal)
    if (!plaintext)
      return { messages: [], problem: 'encrypted', label, encryption: 'undecryptable' }
    const message = readStreamMessage(plaintext)
    return message && { messages: this.#translate([message], ''), label, encryption: 'decrypted' }
  }

  #translate(wireMessages: readonly (MemberlistMessage | StreamMessage)[], to: string): Message[] {
    for (const message of wireMessages) this.#learnNames(message, to)
    const soleMessage = wireMessages.length === 1 ? wireMessages[0] : undefined
    if (soleMessage?.kind === 'ping' || soleMessage?.kind === 'ack') return [soleMessage]
    const messages: Message[] = []
    for (const message of wireMessages) {
      switch (message.kind) {
        case 'user':
          break
        case 'alive': {
          const { name, address, incarnation } = message
          messages.push({ kind: 'update', member: address, status: 'alive', incarnation, name })
          break
        }
        case 'suspect':
        case 'dead':
          messages.push(this.#failureUpdate(message))
          break
        default:
          messages.push(message)
      }
    }
    return messages
  }

  #failureUpdate(message: Extract<MemberlistMessage, { by: string }>): Message {
    const { kind: status, name, incarnation, by: byName } = message
    const member = this.#addresses.get(name) ?? name
    if (status === 'dead' && name === byName) {
      return { kind: 'update', member, status: 'left', incarnation, name }
    }
    const by = this.#addresses.get(byName) ?? byName
    return { kind: 'update', member, status, incarnation, name, by, byName }
  }

  #learnNames(message: MemberlistMessage | StreamMessage, to: string): void {
    if (message.kind === 'alive') this.#rememberAddress(message)
    if (message.kind === 'state-sync')
      for (const member of message.members) this.#rememberAddress(member)
    if (message.kind !== 'ping') return
    if (message.name !== '' && to !== '') this.#rememberAddress({ name: message.name, address: to })
    if (message.source !== undefined) this.#rememberAddress(message.source)
  }

  #rememberAddress({ name, address }: { readonly name: string; readonly address: string }): void {
    if (this.#addresses.get(name) !== address) this.#addresses.set(name, address)
  }
}

function labelText(label: Uint8Array): string | undefined {
  return label.length === 0 ? undefined : textAt(label, 0, label.length)
}

/** Takes all bytes of a connection: type, address length, advertised address, datagram, MD5 digest. */
function unframeDatagram(
  bytes: Uint8Array,
): { readonly sender: string; readonly payload: Uint8Array } | undefined {
  const start = 2 + uint8(bytes, 1)
  if (bytes.length <= start + MD5_BYTES) return undefined
  const sender = textAt(bytes, 2, start)
  return isAddress(sender) ? { sender, payload: bytes.subarray(start, -MD5_BYTES) } : undefined
}
