/** What the readers of HTTP find in a TCP segment. */

/** A message's share of one segment. */
export type MessagePart = {
  /** Numbers the calls of the connection. A request and its response have the same number. */
  readonly call: number
  /** Set if the part begins a message: what a request asks for, such as a path. It is empty for a response. */
  readonly method?: string | undefined
  /** Set if the part makes its response an error, such as `HTTP 500`. An empty one withdraws that of an earlier part. */
  readonly status?: string | undefined
  readonly length: number
  /** An excerpt. */
  readonly content: string
}

/** The `status` of a part that has these codes. Anything but a number could be a payload, which must not reach a record. */
export function errorStatus(http = '', grpc = ''): string | undefined {
  if (/^[45]\d\d$/.test(http)) return `HTTP ${http}`
  return /^[1-9]\d?$/.test(grpc) ? `gRPC status ${grpc}` : undefined
}

/** A message's type and sequence number are near one of its ends. */
const [HEAD_BYTES, TAIL_BYTES] = [512, 256]

/** The two ends of a payload, with one character for each byte. */
export function excerptOf(payload: Uint8Array): string {
  const tail = payload.subarray(Math.max(HEAD_BYTES, payload.length - TAIL_BYTES))
  return textOf(payload.subarray(0, HEAD_BYTES)) + textOf(tail)
}

function textOf(bytes: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, undefined, bytes)
}

/** The excerpt of two payloads in a row. */
export function joinExcerpts(first = '', second = ''): string {
  const whole = first + second
  return whole.slice(0, HEAD_BYTES) + whole.slice(HEAD_BYTES).slice(-TAIL_BYTES)
}
