/**
 * Finds the messages of an HTTP/2 connection from its frame headers (RFC 9113). Only HEADERS, DATA and a server's reset
 * belong to one. In a gRPC stream, each of gRPC's messages counts by itself.
 */
import { getOrInsert } from '../../records/get-or-insert.ts'
import { matchesText } from '../ascii.ts'
import { concatenate, NO_BYTES, uint8, uint32 } from './bytes.ts'
import { HeaderReader } from './hpack.ts'
import { errorStatus, excerptOf, type MessagePart } from './message-part.ts'
import type { Packet } from './packet.ts'
import { RecentMap } from './recent-map.ts'

type Frame = {
  readonly type: number
  readonly flags: number
  readonly stream: number
  readonly length: number
}

/** One direction of a stream. */
type Stream = {
  readonly method: string
  /** The bytes that the current gRPC message still lacks. Undefined before the first. */
  missingBytes: number | undefined
  /** It is a gRPC response, whose status has not come yet. */
  lacksStatus?: boolean
  hasEnded?: boolean
}

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const HEADER_BYTES = 9
const [DATA, HEADERS, RST_STREAM, SETTINGS, PING, CONTINUATION] = [0, 1, 3, 4, 6, 9]
const [END_STREAM, END_HEADERS, PADDED, HAS_PRIORITY] = [1, 4, 8, 32]
const [RESET, NO_STATUS] = ['stream reset', 'no gRPC status']
const [PRIORITY_BYTES, SETTING_BYTES, PING_BYTES] = [5, 6, 8]
/** A byte that says whether the message is compressed, and its length. */
const GRPC_PREFIX_BYTES = 5
const STREAMS_MAX = 256
const HEADERS_BYTES_MAX = 65_536
/** The method of a request whose path is unknown, because the start of its connection was not seen. */
const UNKNOWN_PATH = '?'

export class Http2Framing {
  readonly #directions = new Map<string, Direction>()

  /** Whether a segment shows the protocol. Tracers see a connection only after its start, so any unmistakable frame will do. */
  static canBeginAt(payload: Uint8Array): boolean {
    const isUnmistakable = ({ type, stream, length }: Frame, at: number, all: Frame[]): boolean => {
      if (type === HEADERS) return all[at + 1]?.type === DATA && all[at + 1]?.stream === stream
      const isSettings = type === SETTINGS && length > 0 && length % SETTING_BYTES === 0
      return stream === 0 && (isSettings || (type === PING && length === PING_BYTES))
    }
    return hasPreface(payload) || wholeFramesIn(payload).some(isUnmistakable)
  }

  read(segment: Packet): readonly MessagePart[] | undefined {
    return getOrInsert(this.#directions, segment.from, () => new Direction()).read(segment)
  }
}

class Direction {
  readonly #streams = new RecentMap<number, Stream>(STREAMS_MAX)
  #headers = new HeaderReader()
  /** The start of a frame that can be read only when more of it has come. */
  #pending = NO_BYTES
  /** The frame that the last segment ended in, and the number of its bytes that are still to come. */
  #open: { readonly frame: Frame; readonly missingBytes: number } | undefined
  #nextSequence: number | undefined
  #isInStep = false

  read({ payload, length, sequence }: Packet): readonly MessagePart[] | undefined {
    if (sequence !== (this.#nextSequence ?? sequence)) this.#loseStep()
    this.#nextSequence = (sequence + length) >>> 0
    this.#isInStep ||= hasPreface(payload) || wholeFramesIn(payload).length > 0
    if (!this.#isInStep) return undefined
    const bytes = concatenate([this.#pending, payload])
    const end = this.#pending.length + length
    const parts: MessagePart[] = []
    let at = 0
    if (hasPreface(bytes)) at = PREFACE.length
    else if (this.#open !== undefined) {
      const { frame, missingBytes } = this.#open
      const rest = {
        length: Math.min(missingBytes, end),
        content: excerptOf(bytes.subarray(0, missingBytes)),
      }
      if (frame.type === DATA) parts.push({ call: frame.stream, ...rest })
      at = missingBytes
    }
    let frame = this.#open?.frame
    while (canRead(bytes, at)) {
      frame = frameAt(bytes, at)
      const frameEnd = at + HEADER_BYTES + frame.length
      const part = this.#partOf(frame, bytes.subarray(at + HEADER_BYTES, frameEnd))
      if (part) parts.push({ ...part, call: frame.stream, length: Math.min(frameEnd, end) - at })
      at = frameEnd
    }
    this.#open = frame && at > end ? { frame, missingBytes: at - end } : undefined
    this.#pending = bytes.slice(at)
    const isCutOff = at < end && bytes.length < end
    if (isCutOff || this.#pending.length > HEADERS_BYTES_MAX) this.#loseStep()
    return parts
  }

  #loseStep(): void {
    this.#isInStep = false
    this.#pending = NO_BYTES
    this.#open = undefined
    this.#headers = new HeaderReader()
  }

  #partOf(frame: Frame, body: Uint8Array): Omit<MessagePart, 'call' | 'length'> | undefined {
    const known = this.#streams.get(frame.stream)
    if (frame.type === DATA) return this.#dataPart(frame, body)
    if (frame.type === RST_STREAM) {
      // A client may cancel its request, and a server may reset a stream after its whole response.
      if (known?.method || known?.hasEnded) return undefined
      return {
        ...(known ? { content: '' } : beginning(this.#openStream(frame, ''))),
        status: RESET,
      }
    }
    if (frame.type !== HEADERS && frame.type !== CONTINUATION) return undefined
    const isWhole = frame.type === HEADERS && frame.flags & END_HEADERS
    if (!isWhole) this.#headers = new HeaderReader()
    const headers = isWhole ? this.#headers.read(headerBlock(frame, body)) : {}
    const stream = known ?? this.#openStream(frame, headers[':status'] ? '' : headers[':path'])
    const error = errorStatus(headers[':status'], headers['grpc-status'])
    const isGrpc = stream.method === '' && headers['content-type']?.startsWith('application/grpc')
    const owesStatus = isWhole && !this.#headers.hasGaps && !error && (stream.lacksStatus || isGrpc)
    const wasMarked = stream.lacksStatus ? '' : undefined
    stream.lacksStatus = Boolean(owesStatus) && headers['grpc-status'] === undefined
    stream.hasEnded ||= (frame.flags & END_STREAM) !== 0
    // Headers alone are an error, until a message or the status follows them.
    const status = error ?? (stream.lacksStatus ? NO_STATUS : wasMarked)
    // A second block has the trailers.
    return { ...(known ? { content: '' } : beginning(stream)), status }
  }

  #dataPart(frame: Frame, body: Uint8Array): Omit<MessagePart, 'call' | 'length'> {
    const known = this.#streams.get(frame.stream)
    const stream = known ?? this.#openStream(frame)
    const isGrpcStart =
      !stream.missingBytes && body.length >= GRPC_PREFIX_BYTES && uint8(body, 0) <= 1
    const begins = known === undefined || (isGrpcStart && stream.missingBytes === 0)
    if (isGrpcStart) stream.missingBytes = GRPC_PREFIX_BYTES + uint32(body, 1)
    if (stream.missingBytes) stream.missingBytes = Math.max(0, stream.missingBytes - frame.length)
    const content = excerptOf(body.subarray(isGrpcStart ? GRPC_PREFIX_BYTES : 0))
    stream.hasEnded = (frame.flags & END_STREAM) !== 0
    const part = begins ? beginning(stream, content) : { content }
    if (stream.lacksStatus && stream.hasEnded) return { ...part, status: NO_STATUS }
    return stream.lacksStatus && !begins ? { ...part, status: '' } : part
  }

  #openStream({ stream }: Frame, path = UNKNOWN_PATH): Stream {
    const method = path.replace(/(?<=.)\?.*/s, '')
    return this.#streams.set(stream, { method, missingBytes: undefined })
  }
}

/** As in HTTP/1, a request's content begins with its path, which may call it a ping. */
function beginning({ method }: Stream, body = ''): Pick<MessagePart, 'method' | 'content'> {
  return { method, content: `${method}\n${body}` }
}

function hasPreface(bytes: Uint8Array): boolean {
  return matchesText(bytes, 0, PREFACE)
}

/** A header block is needed whole, and of a DATA frame gRPC's prefix. */
function canRead(bytes: Uint8Array, at: number): boolean {
  const { type, length } = frameAt(bytes, at)
  const neededBytes = type === HEADERS ? length : Math.min(length, GRPC_PREFIX_BYTES)
  return at + HEADER_BYTES + neededBytes <= bytes.length
}

/** Empty unless the bytes are frames from end to end. */
function wholeFramesIn(bytes: Uint8Array): Frame[] {
  const frames: Frame[] = []
  let at = 0
  while (at + HEADER_BYTES <= bytes.length) {
    const frame = frameAt(bytes, at)
    if (frame.type > CONTINUATION) break
    frames.push(frame)
    at += HEADER_BYTES + frame.length
  }
  return at === bytes.length ? frames : []
}

function frameAt(bytes: Uint8Array, at: number): Frame {
  return {
    length: uint32(bytes, at) >>> 8,
    type: uint8(bytes, at + 3),
    flags: uint8(bytes, at + 4),
    stream: uint32(bytes, at + 5),
  }
}

function headerBlock({ flags }: Frame, body: Uint8Array): Uint8Array {
  const start = (flags & PADDED ? 1 : 0) + (flags & HAS_PRIORITY ? PRIORITY_BYTES : 0)
  return body.subarray(start, body.length - (flags & PADDED ? uint8(body, 0) : 0))
}
