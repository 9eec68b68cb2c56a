/** Decides whether and when a problem ended. Silence in a log is not enough after a death. */
import { during, gapsOf, only } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import type { Cause, Finding } from './model/finding.ts'

/** These end when the member answers again. */
const SILENCES: readonly Cause[] = ['down', 'stalled', 'unreachable', 'partition']
/** Successful probes disprove these. */
const PROBE_FAULTS: readonly Cause[] = [...SILENCES, 'udp-blocked', 'packet-loss', 'flapping']
const ACKS_MIN = 10
/** Longer than several state syncs or join retries. */
const QUIET_S = 300

export function recoveryOf(
  { cause, member, symptoms }: Pick<Finding, 'cause' | 'member' | 'symptoms'>,
  history: History,
): number | undefined {
  const lastS = (symptoms.at(-1) as Event).atS
  const since = (fromS: number): Event[] =>
    during(member === undefined ? history.events : history.of(member), {
      fromS,
      toS: history.span.toS,
    })
  const alarm = only(symptoms, 'suspicion', 'membership:dead', 'membership:gone').findLast(
    ({ subject }) => subject === member,
  )
  if (alarm !== undefined) {
    const back = since(alarm.atS).find(({ signal, observer, subject }) =>
      signal === 'refutation'
        ? observer === member
        : subject === member && (signal === 'membership:alive' || signal === 'probe:acked'),
    )
    if (back === undefined) return undefined
    if (SILENCES.includes(cause) && back.atS >= lastS - 10) return back.atS
  }
  // A recurring problem may just be between two occurrences.
  const longestGapS = gapsOf(symptoms).reduce((longest, gapS) => Math.max(longest, gapS), 0)
  const quietS = history.span.toS - lastS
  if (quietS < 3 * longestGapS) return undefined
  const acks = PROBE_FAULTS.includes(cause) ? only(since(lastS), 'probe:acked').length : 0
  return acks >= ACKS_MIN || quietS >= QUIET_S ? lastS : undefined
}
