/** Attributes the authentication failures that swimbench agents count. The counters have neither sender nor time. */
import { plural } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { Span } from '../model/event.ts'

/**
 * Peers rejected `total` connections, and `member` was the only running member outside the cluster, so it is the likely
 * sender.
 */
export type CountedRejections = Span & { readonly member: string; readonly total: number }

/** A rejected member retries its join, so fewer connections than this may be stray traffic. */
const CONNECTIONS_MIN = 3

export function countedRejections(
  { perAgent, durationS }: RunRecord,
  changes: readonly ViewChange[],
): { readonly rejections?: CountedRejections; readonly doubts: readonly string[] } {
  const count = (reason: string): number =>
    perAgent.reduce((sum, { messages }) => sum + (messages?.malformed[reason] ?? 0), 0)
  // Datagrams also fail authentication if they are damaged or their address is rewritten.
  const [total, datagrams] = [count('stream-wrong-key'), count('wrong-key')]
  if (total + datagrams === 0) return { doubts: [] }
  const byMember = Map.groupBy(changes, ({ member }) => member)
  const absences = perAgent.flatMap(({ agent: member, exit }) => {
    const span = lastAbsence(byMember.get(member) ?? [], durationS)
    return span === undefined ? [] : { ...span, member, exitS: exit?.atS ?? durationS }
  })
  const ongoingAbsences = absences.filter(
    ({ toS, exitS }) => toS >= durationS && exitS >= durationS,
  )
  const endedAbsences = absences.filter(({ toS }) => toS < durationS)
  const [sender, ...otherCandidates] = ongoingAbsences.length > 0 ? ongoingAbsences : endedAbsences
  if (sender === undefined || otherCandidates.length > 0 || total < CONNECTIONS_MIN) {
    const traffic = `${plural(total, 'connection')} and ${plural(datagrams, 'datagram')}`
    return { doubts: [`${traffic} from unknown senders failed authentication`] }
  }
  const { member, fromS, toS } = sender
  return { rejections: { member, fromS, toS, total }, doubts: [] }
}

/** Returns the last period in which peers considered a member dead or left. All `changes` must be about that member. */
function lastAbsence(changes: readonly ViewChange[], endS: number): Span | undefined {
  let absence: Span | undefined
  for (const { agent, member, status, atS } of changes) {
    if (agent === member || atS >= endS || status === 'suspect') continue
    if (absence?.toS !== endS) {
      if (status !== 'alive') absence = { fromS: atS, toS: endS }
    } else if (status === 'alive') absence = { fromS: absence.fromS, toS: atS }
  }
  return absence
}
