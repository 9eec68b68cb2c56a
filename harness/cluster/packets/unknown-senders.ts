/**
 * Prepares inference for programs that open a socket for each message. On loopback, such a socket has closed before
 * swimbench sees who held it, so the sender is unknown. There are two kinds:
 *
 * - The reply comes back to the same socket. Request and reply then belong together, and the prober stays unknown.
 * - The reply is sent to the prober's own port. It belongs to the request that it echoes, or to one that names that port:
 *   the first member that a message names is taken for its sender. A wrong guess leaves a request without its reply, so
 *   only answered requests count.
 */

import { cyclesByKind } from '../../../analysis/metrics/inference/cycles-by-kind.ts'
import { cyclesByTime } from '../../../analysis/metrics/inference/cycles-by-time.ts'
import { inferCycles, type Transfer } from '../../../analysis/metrics/inference/infer-cycles.ts'
import {
  type Inference,
  type InferredCycle,
  PAIRS_MIN,
  type Vantage,
} from '../../../analysis/metrics/inference/inferred-cycle.ts'
import type { FrameGuess } from '../../../analysis/readers/packets/encrypted-http2.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import { LOCALHOST } from '../../network/lan.ts'

/** With an unknown end, `connection` is set for UDP too. `numbers` are those in the text of an unknown sender. */
export type LoggedTransfer = Transfer & {
  readonly numbers?: readonly string[]
  /** Set on a TLS connection whose client offered HTTP/2. */
  readonly frames?: FrameGuess | undefined
}

/** Below this share, such messages are joins and state syncs beside the probes, and are left out. */
export const UNKNOWN_SHARE_MIN = 0.2
const SENDERS_UNKNOWN =
  'members open a socket for each message, so its sender is unknown on loopback; --network virtual shows it, if they listen on {host}'
const SEARCHED_BYTES = 1024
const PORT = /(?<!\d)\d{4,5}(?!\d)/g

export function portsNamedIn(payload: Uint8Array): string[] {
  return Buffer.from(payload.subarray(0, SEARCHED_BYTES)).toString('latin1').match(PORT) ?? []
}

function hasUnknownEnd({ from, to }: Transfer): boolean {
  return from === UNKNOWN_MEMBER || to === UNKNOWN_MEMBER
}

/** The transfers between members. `hasUnknownSenders` says that some of their senders are unknown or guessed. */
export function betweenMembers(
  all: readonly LoggedTransfer[],
  memberAt: (host: string) => string | undefined,
): { readonly transfers: readonly Transfer[]; readonly hasUnknownSenders: boolean } {
  const known = all.filter(({ from, to }) => memberAt(from) && memberAt(to))
  const unknown = all.filter(hasUnknownEnd)
  if (unknown.length <= UNKNOWN_SHARE_MIN * all.length)
    return { transfers: known, hasUnknownSenders: false }
  const replies = unknown.filter(({ to }) => to === UNKNOWN_MEMBER)
  const answered = new Set(replies.map(({ connection }) => connection))
  const resolved = unknown.map((transfer) => {
    if (answered.has(transfer.connection)) return transfer
    const named = (transfer.numbers ?? []).map((port) => memberAt(`${LOCALHOST}:${port}`))
    const from = named.find((member) => member !== undefined && member !== transfer.to)
    return from === undefined ? transfer : { ...transfer, from }
  })
  const transfers = [...known, ...resolved].sort((a, b) => a.sentNs - b.sentNs)
  return { transfers, hasUnknownSenders: true }
}

export function inferBetweenMembers(transfers: readonly Transfer[], vantage: Vantage): Inference {
  if (!vantage.hasUnknownSenders) return inferCycles(transfers, vantage)
  const paired = cyclesByKind(transfers, vantage)?.inference ?? cyclesBySocket(transfers)
  if (paired !== undefined) return paired
  const named = transfers.filter((one) => !hasUnknownEnd(one))
  const inference = cyclesByTime(named)
  const lacksSenders = named.length < (1 - UNKNOWN_SHARE_MIN) * transfers.length
  return 'withheld' in inference && lacksSenders ? { withheld: SENDERS_UNKNOWN } : inference
}

/** If most messages are requests and replies on sockets of their own, they need no pairing by time and size. */
function cyclesBySocket(transfers: readonly Transfer[]): Inference | undefined {
  const requests = new Map<string | undefined, Transfer>()
  const cycles: InferredCycle[] = []
  for (const transfer of transfers) {
    const { from, to, connection } = transfer
    const request = requests.get(connection)
    if (from === UNKNOWN_MEMBER) requests.set(connection, transfer)
    if (to !== UNKNOWN_MEMBER || request === undefined) continue
    requests.delete(connection)
    cycles.push({ prober: UNKNOWN_MEMBER, target: from, request, reply: transfer, relays: [] })
  }
  if (cycles.length < Math.max(PAIRS_MIN, transfers.length / 4)) return undefined
  cycles.sort((a, b) => a.request.sentNs - b.request.sentNs)
  return { cycles, periodNs: null, undecided: [] }
}
