/**
 * The protocol's messages, as values. `agent/wire` encodes and decodes them.
 *
 *     prober              relay              target
 *       | ── ping(7) ───────────────────────▶ |
 *       |        (probe timeout)              |
 *       | ── ping-req(7, target) ▶ |          |
 *       |                          | ping(3) ▶|
 *       |                          | ◀ ack(3) |
 *       | ◀──────── ack(7) ─────── |               or nack(7) if the target is silent
 *
 * A ping-req whose target is its own recipient is a status query: see `status-queries.ts`.
 */

/** The address a member listens on, such as `127.0.0.1:9000` or `[::1]:9000`. It is the member's identity. */
export type Address = string

/** W3C trace context of the probe cycle a message belongs to (hex, as in `traceparent`). */
export type TraceContext = {
  /** 32 lowercase hex digits. */
  readonly traceId: string
  /** 16 lowercase hex digits: the span that the receiver's work is a child of. */
  readonly spanId: string
  readonly sampled: boolean
}

/** `left` follows a graceful leave; `dead` follows an unrefuted suspicion. */
export type Status = 'alive' | 'suspect' | 'dead' | 'left'

/** A membership update. Updates are piggybacked on other messages. */
export type MemberUpdate = {
  readonly member: Address
  readonly status: Status
  /** Incremented only by the member itself, to refute an update about it. 0 … 2⁵³−1, see `precedence.ts`. */
  readonly incarnation: number
  /** The reporter, for `suspect` and `dead`. Distinct reporters count as confirmations of a suspicion. */
  readonly by?: Address
  /** Text published by the member, at most 512 bytes of UTF-8. Sent only with `alive`. */
  readonly metadata?: string
}

/** A message without updates. Each sender has its own sequence numbers: 0 … 2³²−1, wrapping. */
export type BareMessage = { readonly context?: TraceContext } & (
  | { readonly kind: 'ping'; readonly sequence: number }
  | { readonly kind: 'ack'; readonly sequence: number }
  | { readonly kind: 'nack'; readonly sequence: number }
  | { readonly kind: 'ping-req'; readonly sequence: number; readonly target: Address }
  | { readonly kind: 'gossip' }
)

export type Message = BareMessage & { readonly updates: readonly MemberUpdate[] }

export type MessageKind = Message['kind']

/** The largest size of a message without updates: header, trace context and target address. */
export const MESSAGE_BYTES_MAX_BARE = 15 + 25 + 19

/** Small on purpose: metadata is sent whenever a member is announced. */
export const METADATA_BYTES_MAX = 512
