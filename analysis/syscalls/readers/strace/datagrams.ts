/**
 * Extracts the messages that a call sent or received from its arguments: the peer, the size, and as many payload bytes
 * as the capture shows.
 */

import {
  byteSet,
  CLOSE_BRACE,
  EQUALS,
  isDigit,
  LESS,
  matchesText,
  OPEN_BRACE,
  QUOTE,
  ZERO,
} from '../../../readers/ascii.ts'
import type { SyscallMessage } from '../syscall.ts'
import { ByteTable } from './byte-table.ts'
import type { Carries } from './call-name.ts'
import { closingQuote, decorationEnd, unescapedText, unescapeInto } from './quoted.ts'

const NO_MESSAGES: readonly SyscallMessage[] = []

/** The prefix of an IPv4 address, which is the most common kind. */
const IPV4 = '{sa_family=AF_INET, sin_port=htons('

/** The bytes that the scanner stops at: those that open a string, struct or decoration, and the `=` that ends a key. */
const IS_DELIMITER = byteSet('"{<=')

/** A message that is being parsed. */
class MessageDraft {
  peer = ''
  sizeBytes = Number.NaN
  /** The total capacity of the I/O vector. */
  capacityBytes = 0
  length = 0
  hasPayload = false
}

/** The keys whose values are needed, as in `iov_base="ping"`. */
type Key = 'msg_hdr' | 'msg_name' | 'iov_base' | 'iov_len' | 'msg_len'

/** The keys by their last letter, which rules out most other keys with one lookup. */
const KEYS_BY_END: ReadonlyMap<number, readonly Key[]> = new Map(
  Object.entries({
    r: ['msg_hdr'],
    e: ['msg_name', 'iov_base'],
    n: ['iov_len', 'msg_len'],
  } as const).map(([end, keys]) => [end.charCodeAt(0), keys]),
)

/** Extracts messages from arguments. Each parser has one instance, which reuses its buffers and caches. */
export class Datagrams {
  readonly #peers = new ByteTable<string>(4096, peerOf)
  /** Keyed by the text from the end of the `IPV4` prefix to the end of the host. */
  readonly #ipv4Peers = new ByteTable<string>(4096, (text) => peerOf(`${IPV4}${text}"`))
  #payloadBuffer = new Uint8Array(2048)
  /** Cleared after an unclosed `<`, because searching again from every later one would take quadratic time. */
  #hasDecorations = true

  /** Returns the messages of a call that returned `result`. `connectedPeer` is the peer of a connected socket. */
  read(
    carries: Carries,
    bytes: Uint8Array,
    from: number,
    to: number,
    result: number,
    connectedPeer: string,
  ): readonly SyscallMessage[] {
    if (!(result >= 0)) return NO_MESSAGES
    this.#hasDecorations = true
    if (carries !== 'vectors') {
      const draft = new MessageDraft()
      draft.sizeBytes = result
      this.#readMessage(draft, carries, bytes, from, to)
      return [this.#toMessage(draft, connectedPeer)]
    }
    const messages: SyscallMessage[] = []
    let at = from
    while (at < to && messages.length < result) {
      const draft = new MessageDraft()
      at = this.#readMessage(draft, 'vectors', bytes, at, to)
      // Skip an empty draft: only the closing text of the list remained, not another message.
      if (!draft.hasPayload && draft.peer === '' && Number.isNaN(draft.sizeBytes)) continue
      messages.push(this.#toMessage(draft, connectedPeer))
    }
    return messages
  }

  /** Reads one message, up to the end of the arguments or the start of the next message. Returns where it stopped. */
  #readMessage(
    draft: MessageDraft,
    carries: Carries,
    bytes: Uint8Array,
    from: number,
    to: number,
  ): number {
    let key: Key | undefined
    let hasHeader = false
    for (let at = from; at < to; at++) {
      const byte = bytes[at] ?? 0
      if (IS_DELIMITER[byte] === 0) continue
      if (byte === QUOTE) {
        const end = closingQuote(bytes, at + 1, to)
        const isFirstBuffer = carries === 'buffer' && !draft.hasPayload
        if (key === 'iov_base' || isFirstBuffer) {
          this.#append(draft, bytes, at + 1, end)
          // The message is complete, so the remaining buffers are not needed.
          if (carries === 'vector' && draft.length >= draft.sizeBytes) return to
        }
        key = undefined
        at = end
      } else if (byte === EQUALS) {
        key = keyBefore(bytes, from, at)
        if (key === 'msg_hdr') {
          if (hasHeader) return at - key.length
          hasHeader = true
        } else if (key === 'msg_len') draft.sizeBytes = numberAt(bytes, at + 1, to)
        else if (key === 'iov_len') draft.capacityBytes += numberAt(bytes, at + 1, to)
      } else if (byte === OPEN_BRACE) {
        const isPeer = key === 'msg_name' || (carries === 'buffer' && isAddress(bytes, at, to))
        if (isPeer) {
          at = this.#readPeer(draft, bytes, at, to)
          if (carries === 'buffer' && draft.hasPayload) return to
        }
        key = undefined
      } else if (byte === LESS && this.#hasDecorations) {
        const after = decorationEnd(bytes, at, to)
        this.#hasDecorations = after > at + 1
        at = after - 1
      }
    }
    return to
  }

  /** Reads the address that begins at `from`. Returns where it ends. */
  #readPeer(draft: MessageDraft, bytes: Uint8Array, from: number, to: number): number {
    const portFrom = from + IPV4.length
    if (portFrom >= to || !matchesText(bytes, from, IPV4)) {
      const end = closingBrace(bytes, from, to)
      draft.peer = this.#peers.get(bytes, from, end)
      return end
    }
    // This runs for every datagram, so only the port and host are used as the cache key.
    const hostFrom = closingQuote(bytes, portFrom, to) + 1
    const hostTo = closingQuote(bytes, hostFrom, to)
    draft.peer = this.#ipv4Peers.get(bytes, portFrom, hostTo)
    return Math.min(hostTo + 2, to)
  }

  #append(draft: MessageDraft, bytes: Uint8Array, from: number, to: number): void {
    const neededBytes = draft.length + (to - from)
    if (this.#payloadBuffer.length < neededBytes) {
      const larger = new Uint8Array(2 * neededBytes)
      larger.set(this.#payloadBuffer.subarray(0, draft.length))
      this.#payloadBuffer = larger
    }
    draft.length = unescapeInto(this.#payloadBuffer, draft.length, bytes, from, to)
    draft.hasPayload = true
  }

  #toMessage(draft: MessageDraft, connectedPeer: string): SyscallMessage {
    const sizeBytes = Number.isNaN(draft.sizeBytes) ? draft.capacityBytes : draft.sizeBytes
    return {
      peer: draft.peer === '' ? connectedPeer : draft.peer,
      bytes: draft.hasPayload
        ? this.#payloadBuffer.slice(0, Math.min(draft.length, sizeBytes))
        : undefined,
      sizeBytes,
    }
  }
}

/** The key that ends just before the `=` at `equals`, if it is one of the needed keys. */
function keyBefore(bytes: Uint8Array, from: number, equals: number): Key | undefined {
  const keys = KEYS_BY_END.get(bytes[equals - 1] ?? 0)
  if (keys === undefined) return undefined
  for (const key of keys) {
    const at = equals - key.length
    if (at >= from && matchesText(bytes, at, key)) return key
  }
  return undefined
}

const FAMILY = 'sa_family='

/** `{sa_family=AF_INET, …}` */
function isAddress(bytes: Uint8Array, at: number, to: number): boolean {
  return at + FAMILY.length < to && matchesText(bytes, at + 1, FAMILY)
}

function numberAt(bytes: Uint8Array, from: number, to: number): number {
  let value = 0
  for (let at = from; at < to && isDigit(bytes[at] ?? 0); at++) {
    value = value * 10 + (bytes[at] ?? 0) - ZERO
  }
  return value
}

/** The index of the brace that closes the one at `from`, or `to` if there is none. */
function closingBrace(bytes: Uint8Array, from: number, to: number): number {
  let depth = 0
  for (let at = from; at < to; at++) {
    const byte = bytes[at]
    if (byte === QUOTE) at = closingQuote(bytes, at + 1, to)
    else if (byte === OPEN_BRACE) depth++
    else if (byte === CLOSE_BRACE && --depth === 0) return at
  }
  return to
}

const PORT = /htons\((\d+)\)/
const HOST = /inet_(?:addr\(|pton\(AF_INET6, )"([^"]*)"/

/**
 * Converts a socket address as strace prints it to `127.0.0.1:9001`. Returns an empty string for an address without a
 * port.
 */
function peerOf(text: string): string {
  const port = PORT.exec(text)?.[1]
  const host = HOST.exec(text)?.[1]
  if (port === undefined || host === undefined) return ''
  const plain = unescapedText(host)
  return plain.includes(':') ? `[${plain}]:${port}` : `${plain}:${port}`
}

const SOCKET = /^(?:TCP|UDP)(?:v6)?(?:-\w+)?:\[/

/** The peer of a TCP or UDP socket, or an empty string if it is not connected. Undefined for any other descriptor. */
export function internetPeer(descriptor: string): string | undefined {
  if (!SOCKET.test(descriptor) || !descriptor.endsWith(']')) return undefined
  const arrow = descriptor.lastIndexOf('->')
  return arrow < 0 ? '' : descriptor.slice(arrow + 2, -1)
}
