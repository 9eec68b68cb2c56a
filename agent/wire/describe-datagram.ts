/** Decodes captured datagrams without verifying them, so no cluster key is needed. */
import type { Address, MemberUpdate, Message, MessageKind } from '../protocol/message.ts'
import { HEADER_BYTES, MARK, readMessage, VERSION } from './codec.ts'

export type DatagramDescription = {
  readonly kind: MessageKind
  /** Absent in gossip messages. */
  readonly sequence?: number
  /** The target of an indirect probe. */
  readonly target?: Address
  /** `ping #42`, `ping-req #7 for 127.0.0.1:9002`, `gossip, 3 updates`. */
  readonly text: string
  /** Piggybacked membership updates. `member` is empty in an update about the sender. */
  readonly updates: readonly MemberUpdate[]
}

/** Returns undefined for a datagram of another protocol. `sizeBytes` is the original size of a truncated datagram. */
export function describeDatagram(
  bytes: Uint8Array,
  sizeBytes = bytes.length,
): DatagramDescription | undefined {
  if (bytes.length < HEADER_BYTES || bytes[0] !== MARK || bytes[1] !== VERSION) return undefined
  const isWhole = sizeBytes <= bytes.length
  const decoded = readMessage(bytes, '', isWhole)
  return decoded.ok ? describeMessage(decoded.value, isWhole) : undefined
}

export function describeMessage(message: Message, isWhole: boolean): DatagramDescription {
  const { kind, updates } = message
  const sequenceField = kind === 'gossip' ? {} : { sequence: message.sequence }
  const targetField = kind === 'ping-req' ? { target: message.target } : {}
  const number = kind === 'gossip' ? '' : ` #${message.sequence}`
  const targetText = kind === 'ping-req' ? ` for ${message.target}` : ''
  const atLeast = isWhole ? '' : 'at least '
  const noun = updates.length === 1 ? 'update' : 'updates'
  const updatesText = updates.length === 0 && isWhole ? '' : `, ${atLeast}${updates.length} ${noun}`
  const text = `${kind}${number}${targetText}${updatesText}`
  return { kind, ...sequenceField, ...targetField, text, updates }
}
