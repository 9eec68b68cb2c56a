/** Decides whether and when a problem ended. After a member was declared dead, a quiet log does not prove recovery. */
import { during, gapsOf, only, spanOf } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import type { Cause, Draft } from './model/finding.ts'

/** These causes end when the member answers again. */
const SILENCES: readonly Cause[] = ['down', 'stalled', 'unreachable', 'partition']
/** Successful probes show that these causes have ended. */
const PROBE_FAULTS: readonly Cause[] = [...SILENCES, 'udp-blocked', 'packet-loss', 'flapping']
/** This many acks show recovery: under 30 % loss, ten probes in a row succeed less than once in a thousand times. */
const ACKS_MIN = 10
/** The most refutations that one recovery produces: of a suspicion and of a death, in each of two gossip pools. */
const REFUTATIONS_MAX = 4
/** This long without symptoms counts as recovery. It spans several state syncs or join retries. */
const QUIET_S = 300

/**
 * Returns when the problem ended, or undefined if the input does not show it. `memberDrafts` are all findings for the
 * same member.
 */
export function recoveryOf(
  { cause, member, symptoms, isPeriod }: Draft,
  memberDrafts: readonly Draft[],
  history: History,
): number | undefined {
  const lastS = (symptoms.at(-1) as Event).atS
  const eventsSince = (fromS: number): Event[] =>
    during(member === undefined ? history.events : history.of(member), {
      fromS,
      toS: history.span.toS,
    })
  const exit = only(symptoms, 'terminated:oom', 'terminated:error').at(-1)?.traits
  // Kubernetes says whether the container runs again. A crash loop may just be between two exits.
  if (exit?.kind === 'terminated' && (exit.isDown || cause === 'down'))
    return exit.isDown ? undefined : lastS
  const hasLaterPeriod =
    isPeriod &&
    memberDrafts.some(
      (other) =>
        other.isPeriod && (other.symptoms[0] as Event).atS >= lastS && other.symptoms !== symptoms,
    )
  const lastAlarm = only(symptoms, 'suspicion', 'membership:dead', 'membership:gone').findLast(
    ({ subject }) => subject === member,
  )
  if (lastAlarm !== undefined) {
    const comeback = eventsSince(lastAlarm.atS).find(({ signal, observer, subject }) =>
      signal === 'refutation'
        ? observer === member
        : subject === member && (signal === 'membership:alive' || signal === 'probe:acked'),
    )
    if (comeback === undefined) return hasLaterPeriod ? lastS : undefined
    const refutations = only(history.of(member ?? '', spanOf(symptoms)), 'refutation')
    // A member that keeps refuting suspicions has not recovered just because it refuted the latest one.
    const isRecurring =
      refutations.filter(({ observer }) => observer === member).length > REFUTATIONS_MAX
    if (SILENCES.includes(cause) && comeback.atS >= lastS - 10 && !isRecurring) return comeback.atS
  }
  if (hasLaterPeriod) return lastS
  // A recurring problem may just be between two occurrences.
  const longestGapS = gapsOf(symptoms).reduce((longest, gapS) => Math.max(longest, gapS), 0)
  const quietS = history.span.toS - lastS
  if (quietS < 3 * longestGapS) return undefined
  const acks = PROBE_FAULTS.includes(cause) ? only(eventsSince(lastS), 'probe:acked').length : 0
  // If failures came every few seconds, a shorter quiet time is enough to show that they have stopped.
  const wasSteady = symptoms.length >= ACKS_MIN && quietS >= Math.max(QUIET_S / 5, 10 * longestGapS)
  return acks >= ACKS_MIN || quietS >= QUIET_S || (wasSteady && PROBE_FAULTS.includes(cause))
    ? lastS
    : undefined
}
