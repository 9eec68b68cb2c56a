/** Decides whether and when a problem ended. After a member was declared dead, a quiet log does not prove recovery. */
import { burstsOf, during, gapsOf, only, spanOf } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import type { Cause, Draft } from './model/finding.ts'

/** These causes end when the member answers again. */
const SILENCES: readonly Cause[] = ['down', 'stalled', 'unreachable', 'partition']
/** Successful probes show that these causes have ended. */
const PROBE_FAULTS: readonly Cause[] = [...SILENCES, 'udp-blocked', 'packet-loss', 'flapping']
/** This many acks show recovery: under 30 % loss, ten probes in a row succeed less than once in a thousand times. */
const ACKS_MIN = 10
/** One recovery produces at most one burst in each gossip pool, which refutes a suspicion and a death. */
const [POOLS_MAX, REFUTATIONS_MAX] = [2, 4]
/** This long without symptoms counts as recovery. It spans several state syncs or join retries. */
const QUIET_S = 300
/** Peers may report failures for this long after the member is back. */
const LATE_SYMPTOM_S = 10

/**
 * Returns when the problem ended, or undefined if the input does not show it. `memberDrafts` are all findings for the
 * same member.
 */
export function recoveryOf(
  draft: Draft,
  memberDrafts: readonly Draft[],
  history: History,
): number | undefined {
  const { cause, member, symptoms } = draft
  const lastS = spanOf(symptoms).toS

  // Kubernetes says whether the container runs again. A crash loop may just be between two exits.
  const exit = only(symptoms, 'terminated:oom', 'terminated:error').at(-1)?.traits
  if (exit?.kind === 'terminated' && exit.isDown) return undefined
  if (exit?.kind === 'terminated' && cause === 'down') return lastS

  const lastAlarm = only(symptoms, 'suspicion', 'membership:dead', 'membership:gone').findLast(
    ({ subject }) => subject === member,
  )
  const comeback = lastAlarm && comebackAfter(lastAlarm, history)
  if (comeback !== undefined && endsSilence(comeback, draft, history)) return comeback.atS
  if (hasLaterPeriod(draft, memberDrafts)) return lastS
  const isStillMissing = lastAlarm !== undefined && comeback === undefined
  return !isStillMissing && hasStopped(draft, history) ? lastS : undefined
}

/** The first sign of life from a member after it was suspected or declared dead. */
function comebackAfter({ subject: member, atS }: Event, history: History): Event | undefined {
  return history
    .of(member, { fromS: atS, toS: history.span.toS })
    .find(({ signal, observer, subject }) =>
      signal === 'refutation'
        ? observer === member
        : subject === member && (signal === 'membership:alive' || signal === 'probe:acked'),
    )
}

/** A member that keeps refuting suspicions has not recovered just because it refuted the latest one. */
function endsSilence(
  comeback: Event,
  { cause, member, symptoms }: Draft,
  history: History,
): boolean {
  const span = spanOf(symptoms)
  if (!SILENCES.includes(cause) || comeback.atS < span.toS - LATE_SYMPTOM_S) return false
  const refutations = only(history.of(member ?? '', span), 'refutation')
  const own = refutations.filter(({ observer }) => observer === member)
  return own.length <= REFUTATIONS_MAX && burstsOf(own, LATE_SYMPTOM_S).length <= POOLS_MAX
}

/** A member's periods do not overlap, so a later one ends this one. */
function hasLaterPeriod({ isPeriod, symptoms }: Draft, memberDrafts: readonly Draft[]): boolean {
  const isLater = (other: Draft): boolean =>
    other.symptoms !== symptoms && spanOf(other.symptoms).fromS >= spanOf(symptoms).toS
  return isPeriod === true && memberDrafts.some((other) => other.isPeriod && isLater(other))
}

/** Whether the input goes on long enough after the last symptom, or has enough successful probes after it. */
function hasStopped({ cause, member, symptoms }: Draft, history: History): boolean {
  const afterwards = { fromS: spanOf(symptoms).toS, toS: history.span.toS }
  const quietS = afterwards.toS - afterwards.fromS
  // A recurring problem may just be between two occurrences.
  const longestGapS = gapsOf(symptoms).reduce((longest, gapS) => Math.max(longest, gapS), 0)
  if (quietS < 3 * longestGapS) return false
  if (quietS >= QUIET_S) return true
  if (!PROBE_FAULTS.includes(cause)) return false
  // If failures came every few seconds, a shorter quiet time is enough to show that they have stopped.
  if (symptoms.length >= ACKS_MIN && quietS >= Math.max(QUIET_S / 5, 10 * longestGapS)) return true
  const events = member === undefined ? history.events : history.of(member)
  return only(during(events, afterwards), 'probe:acked').length >= ACKS_MIN
}
