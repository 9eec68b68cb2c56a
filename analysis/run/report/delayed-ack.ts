/** The lead for a round trip that mostly waits for a delayed TCP acknowledgement. No function of the program has that time. */
import { type Block, textOf } from '../../documents/document.ts'
import { formatDuration } from '../../formatting/format.ts'
import type { RequestKind } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'

type DelayedAck = NonNullable<RequestKind['delayedAck']>

/** Undefined unless the wait is most of the RTT. */
export function leadingDelayedAck({ requestKinds = [] }: RunRecord): DelayedAck | undefined {
  const [{ delayedAck = undefined, p50 = 0 } = {}] = requestKinds
  return delayedAck && delayedAck.p50 > p50 / 2 ? delayedAck : undefined
}

export function delayedAckBlock({ p50, heldIn }: DelayedAck): Block | undefined {
  return textOf(
    `Nagle's algorithm holds a part of each ${heldIn} for ${formatDuration(p50)}, until TCP's delayed acknowledgement comes`,
    'set TCP_NODELAY on the sockets at both ends, or send each message in one write',
  )
}
