/** Computes a message's encoded size without encoding it, for the simulator. */
import type { Address, Message } from '../protocol/message.ts'
import { HEADER_BYTES } from './codec.ts'
import { formedAddressSizeBytes, updateSizeBytes } from './update-codec.ts'

/** Trace id, span id and flags. */
const CONTEXT_BYTES = 25

export function messageSizeBytes(message: Message, self: Address): number {
  const context = message.context === undefined ? 0 : CONTEXT_BYTES
  const target = message.kind === 'ping-req' ? formedAddressSizeBytes(message.target) : 0
  let sizeBytes = HEADER_BYTES + context + target
  for (const update of message.updates) sizeBytes += updateSizeBytes(update, self)
  return sizeBytes
}
