/** On a stream, the write that was paired with a request may be only the header of its reply. */
import { type Cycles, ROUND_NS } from './inferred-cycle.ts'
import { isNamedAck } from './message-names.ts'
import { timedKind } from './other-kinds.ts'
import type { Transfer } from './pair-messages.ts'
import { unaccounted, unexplained } from './unaccounted-messages.ts'

/** The unpaired writes that follow a reply on its connection, by at least `gapNsMin`. */
export function continuations(
  inference: Cycles,
  transfers: readonly Transfer[],
  gapNsMin = 0,
): Transfer[] {
  const timed = timedKind(inference)
  if (timed.length === 0) return []
  const writes = transfers.filter(({ connection }) => connection !== undefined)
  const unpaired = new Set(unaccounted(unexplained(writes, inference), timed))
  const replies = new Set(timed.map(({ reply }) => reply))
  return [...Map.groupBy(writes, ({ connection }) => connection).values()].flatMap((inOrder) =>
    inOrder.filter((one, at) => {
      const previous = inOrder[at - 1]
      return (
        unpaired.has(one) &&
        previous?.from === one.from &&
        replies.has(previous) &&
        one.sentNs - previous.sentNs >= gapNsMin
      )
    }),
  )
}

/** Whether even the median could be that of the headers. */
export function haveLateBodies(inference: Cycles, transfers: readonly Transfer[]): boolean {
  const timed = timedKind(inference)
  if (timed.every(({ reply }) => isNamedAck({ transfer: reply }))) return false
  return continuations(inference, transfers, ROUND_NS).length > timed.length / 2
}
