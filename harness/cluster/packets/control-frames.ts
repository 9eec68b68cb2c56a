/**
 * Leaves out HTTP/2's control frames under TLS, which would otherwise pass for requests and replies. Their sizes are also those
 * of short messages, so a write is left out only if it behaves like one too. A server's other control frames join its reply.
 */
import { BURST_GAP_NS } from './split-messages.ts'
import type { LoggedTransfer } from './unknown-senders.ts'

export function withoutControlFrames<Write extends LoggedTransfer>(
  writes: readonly Write[],
): Write[] {
  const encrypted = writes.filter(({ frames }) => frames !== undefined)
  const connections = [...Map.groupBy(encrypted, ({ connection }) => connection).values()]
  const steps = connections.flatMap((inOrder) =>
    inOrder.flatMap((write, at) => {
      const previous = inOrder[at - 1]
      if (previous === undefined || previous.from === write.from) return []
      return { previous, write, isPrompt: write.sentNs - previous.sentNs <= BURST_GAP_NS }
    }),
  )
  // A client's control frames react to what it has just read, whereas its requests come from a timer.
  const prompt = new Set(steps.flatMap(({ write, isPrompt }) => (isPrompt ? write : [])))
  const short = encrypted.filter((one) => !one.isFromServer && one.frames !== 'message')
  const control = new Set(
    [...Map.groupBy(short, ({ bytes }) => bytes).values()].flatMap((alike) =>
      2 * alike.filter((one) => prompt.has(one)).length > alike.length ? alike : [],
    ),
  )
  // Each PING has one acknowledgement. Of three such writes in a row, the first is therefore a message.
  const pings = new Set<Write>()
  for (const { previous, write, isPrompt } of steps.reverse()) {
    const isPair = previous.frames === 'ping' && write.frames === 'ping' && !pings.has(write)
    if (isPair && (isPrompt || control.has(previous))) pings.add(previous).add(write)
  }
  return writes.filter((one) => !control.has(one) && !pings.has(one))
}
