/** Finds the messages of a TCP connection whose protocol marks them: HTTP/1, and HTTP/2 with gRPC. */
import { Http2Framing } from './http2.ts'
import { errorStatus, excerptOf, type MessagePart } from './message-part.ts'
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
  return REQUEST_LINE.test(excerptOf(payload)) ? new Http1Framing() : undefined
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
    if (this.#hasEnded) return undefined
    return [{ call: this.#call, method, status: errorStatus(status), length, content }]
  }
}
