/** Finds the messages of a TCP connection whose protocol marks them: HTTP/1, HTTP/2 with gRPC, and HTTP/2's control frames under TLS. */
import { asciiText } from '../ascii.ts'
import { uint16 } from './bytes.ts'
import { Http2Framing } from './http2.ts'
import { excerptOf, type MessagePart } from './message-part.ts'
import type { Packet } from './packet.ts'

export interface Framing {
  /**
   * Takes the new segments of both directions, in order. Returns no parts for the protocol's own control messages, and
   * undefined if it does not know the segment's messages.
   */
  read(segment: Packet, sentNs: number): readonly MessagePart[] | undefined
}

const REQUEST_LINE = /^([A-Z]{3,7} [^\s?]+)\S* HTTP\/1\.[01]\r\n/
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/
/** A body that is still being written after this time, and not for the first time, is a stream of messages. */
const STREAM = { afterNs: 1e9, parts: 3 }

/** The framing that a connection has from this segment on, if it shows one. */
export function framingOf({ payload }: Packet): Framing | undefined {
  if (Http2Framing.canBeginAt(payload)) return new Http2Framing()
  if (REQUEST_LINE.test(excerptOf(payload))) return new Http1Framing()
  return TlsFraming.offersHttp2(payload) ? new TlsFraming() : undefined
}

/** A message runs from its start line to the next one in its direction. Clients do not pipeline. */
class Http1Framing implements Framing {
  #call = 0
  #message = { beganNs: 0, parts: 0 }
  /** The connection has become a tunnel or a stream. */
  #hasEnded = false

  read({ payload, length }: Packet, sentNs: number): readonly MessagePart[] | undefined {
    if (this.#hasEnded) return undefined
    const content = excerptOf(payload)
    const [request, status] = [REQUEST_LINE.exec(content)?.[1], STATUS_LINE.exec(content)?.[1]]
    if (status === '100') return []
    if (request !== undefined) this.#call += 1
    const method = request ?? (status && '')
    if (method !== undefined) this.#message = { beganNs: sentNs, parts: 0 }
    const isStream =
      ++this.#message.parts >= STREAM.parts && sentNs - this.#message.beganNs > STREAM.afterNs
    this.#hasEnded = isStream || status === '101' || request?.startsWith('CONNECT') === true
    return this.#hasEnded ? undefined : [{ call: this.#call, method, length, content }]
  }
}

const [HANDSHAKE, APPLICATION_DATA, CLIENT_HELLO, CLIENT_KEY_EXCHANGE] = [22, 23, 1, 16]
const RECORD_HEADER_BYTES = 5
/** What AES-GCM adds to the content of a record. */
const OVERHEAD_BYTES = { tls13: 17, tls12: 24 }
/** A WINDOW_UPDATE has 13 bytes and a PING 17. Up to three of them are written together. */
const CONTROL_BYTES = new Set([13, 17, 26, 30, 34, 43, 47])

/** Encrypted frames cannot be read, but the size of a record shows that it holds only control frames. */
class TlsFraming implements Framing {
  #overheadBytes = OVERHEAD_BYTES.tls13

  /** The client's list of protocols is not encrypted. */
  static offersHttp2(payload: Uint8Array): boolean {
    const isHello = payload[0] === HANDSHAKE && payload[RECORD_HEADER_BYTES] === CLIENT_HELLO
    return isHello && asciiText(payload, 0, payload.length).includes('\x02h2')
  }

  read({ payload, length }: Packet): readonly MessagePart[] | undefined {
    if (payload[0] === HANDSHAKE && payload[RECORD_HEADER_BYTES] === CLIENT_KEY_EXCHANGE)
      this.#overheadBytes = OVERHEAD_BYTES.tls12
    let at = 0
    while (payload[at] === APPLICATION_DATA) {
      const recordBytes = uint16(payload, at + 3)
      if (!CONTROL_BYTES.has(recordBytes - this.#overheadBytes)) break
      at += RECORD_HEADER_BYTES + recordBytes
    }
    return at === length ? [] : undefined
  }
}
