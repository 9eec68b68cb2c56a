/**
 * Reads `members` lines, each of which holds an agent's view of many members. They are expanded into `member` lines,
 * so that other code handles only one form. A thousand joining agents produce a million rows, so rows are validated
 * without a schema, which would take longer than all further processing.
 */
import type { AgentEvent, MemberLine, ProbesEvent } from '../../../agent/contract.ts'
import { MEMBER_REASONS, MEMBER_STATES } from '../../../agent/protocol/event.ts'
import type { Period } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'

type MembersEvent = Extract<AgentEvent, { event: 'members' }>
export type MemberRow = MembersEvent['rows'][number]

/** Probe cycles, with their origin unless a member reported them itself. */
export type ReceivedProbes = ProbesEvent & {
  readonly source?: RttSource
  /** The source does not show probes that got no answer. */
  readonly isAnsweredOnly?: boolean
  /** The earlier cycles were of another kind of request, and no longer count. */
  readonly replacesEarlier?: true
  /** For each row, from packets: from the ping's arrival at the target until its ack left. */
  readonly turnarounds?: readonly Period[]
}

/** The events that listeners get. */
export type ReceivedEvent = Exclude<AgentEvent, MembersEvent | ProbesEvent> | ReceivedProbes

const states: ReadonlySet<unknown> = new Set(MEMBER_STATES)
const reasons: ReadonlySet<unknown> = new Set(MEMBER_REASONS)

/** Whether each row is `[timeNs, peer, state, incarnation, why]`, with or without `by` at its end. */
export function areMemberRows(value: unknown): value is readonly MemberRow[] {
  return Array.isArray(value) && value.every(isMemberRow)
}

/** Expands the event into one `member` line per row. */
export function memberLines({ agent, peers, rows }: MembersEvent): MemberLine[] {
  return rows.map(([timeNs, index, state, incarnation, why, by]) => {
    const peer = peers[index] ?? ''
    const line = { event: 'member', agent, timeNs, peer, state, incarnation, why } as const
    return by === undefined ? line : { ...line, by: peers[by] ?? '' }
  })
}

function isMemberRow(row: unknown): boolean {
  if (!Array.isArray(row) || (row.length !== 5 && row.length !== 6)) return false
  const [timeNs, peer, state, incarnation, why, by = 0] = row
  return (
    Number.isSafeInteger(timeNs) &&
    isCount(peer) &&
    isCount(incarnation) &&
    isCount(by) &&
    states.has(state) &&
    reasons.has(why)
  )
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0
}
