/** Decides whether and when a problem ended. That takes a sign of recovery and a quiet time; neither is enough alone. */
import { showsContact } from './contact.ts'
import { burstsOf, during, gapsOf, only, spanOf } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import type { Cause, Draft, Problem } from './model/problem.ts'

/** These causes end when the member answers again. */
const SILENCES: readonly Cause[] = ['down', 'stalled', 'unreachable', 'partition']
/** Successful probes show that these causes have ended. */
const PROBE_FAULTS: readonly Cause[] = [...SILENCES, 'udp-blocked', 'packet-loss', 'flapping']
/** This many acks show recovery: under 30 % loss, ten probes in a row succeed less than once in a thousand times. */
const ACKS_MIN = 10
/** One recovery produces at most one burst in each gossip pool, which refutes a suspicion and a death. */
const [POOLS_MAX, REFUTATIONS_MAX] = [2, 4]
/** The shortest quiet time: for failed probes, and for other faults, which show only at state syncs or join retries. */
const [PROBES_QUIET_S, QUIET_S] = [60, 300]
/** A recurring problem may just be between two occurrences, so the quiet time must be this many of its longest gaps. */
const GAPS_MIN = 3
/** Peers may report failures for this long after the member is back. */
const LATE_SYMPTOM_S = 10

/** `memberDrafts` are all problems for the same member. */
export function recoveryOf(
  draft: Draft,
  memberDrafts: readonly Draft[],
  history: History,
): Pick<Problem, 'endedAtS' | 'isOngoing' | 'recovery'> {
  const { cause, member, symptoms, endedAtS } = draft
  const lastS = spanOf(symptoms).toS
  if (endedAtS !== undefined) return { endedAtS, isOngoing: false }

  // Kubernetes says whether the container runs again. A crash loop may just be between two exits.
  const exit = only(symptoms, 'terminated:oom', 'terminated:error').at(-1)?.traits
  if (exit?.kind === 'terminated' && exit.isDown) return { endedAtS, isOngoing: true }
  if (exit?.kind === 'terminated' && cause === 'down') return { endedAtS: lastS, isOngoing: false }

  const lastAlarm = only(symptoms, 'suspicion', 'membership:dead', 'membership:gone').findLast(
    ({ subject }) => subject === member,
  )
  const comeback = lastAlarm && comebackAfter(lastAlarm, history)
  const isBack = comeback !== undefined && endsSilence(comeback, draft, history)
  const isStillMissing = lastAlarm !== undefined && comeback === undefined
  const sign = isBack ? comeback : undefined
  if (isStillMissing || !hasStopped(draft, isBack, history))
    return { endedAtS, isOngoing: !hasLaterPeriod(draft, memberDrafts), recovery: sign }
  const recovery = sign ?? contactAfter(draft, history)
  return { endedAtS: recovery && (sign?.atS ?? lastS), isOngoing: false, recovery }
}

/** The first success, after the last symptom, of what had failed. A TCP connection says nothing about UDP. */
function contactAfter({ cause, member, symptoms }: Draft, history: History): Event | undefined {
  const lastS = spanOf(symptoms).toS
  const events = member === undefined ? history.events : history.of(member)
  const later = events.filter(({ atS }) => atS > lastS)
  if (cause === 'tcp-blocked') return only(later, 'stream:ok')[0]
  if (cause === 'udp-blocked' || cause === 'packet-loss') return only(later, 'probe:acked')[0]
  return later.find((one) => showsContact(one, history))
}

/** The first sign of life from a member after it was suspected or declared dead. */
function comebackAfter({ subject: member, atS }: Event, history: History): Event | undefined {
  return history
    .of(member, { fromS: atS, toS: history.span.toS })
    .find(({ signal, observer, subject }) =>
      observer === member
        ? signal === 'refutation' || (signal === 'membership:alive' && subject !== member)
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
  const own = only(history.by(member ?? '', span), 'refutation')
  return own.length <= REFUTATIONS_MAX && burstsOf(own, LATE_SYMPTOM_S).length <= POOLS_MAX
}

/** A member's periods do not overlap, so a later one ends this one. */
function hasLaterPeriod({ isPeriod, symptoms }: Draft, memberDrafts: readonly Draft[]): boolean {
  const isLater = (other: Draft): boolean =>
    other.symptoms !== symptoms && spanOf(other.symptoms).fromS >= spanOf(symptoms).toS
  return isPeriod === true && memberDrafts.some((other) => other.isPeriod && isLater(other))
}

/** Whether the inputs that showed the symptoms go on long enough without them, or have enough successful probes. */
function hasStopped(
  { cause, member, symptoms }: Draft,
  isBack: boolean,
  history: History,
): boolean {
  const lastOfEach = [...new Map(symptoms.map((event) => [event.observer, event])).values()]
  const endsS = lastOfEach.map((one) =>
    one.traits.isLogged ? history.endOfLog(one) : history.span.toS,
  )
  const afterwards = { fromS: spanOf(symptoms).toS, toS: endsS.reduce((a, b) => Math.max(a, b), 0) }
  const quietS = afterwards.toS - afterwards.fromS
  const longestGapS = gapsOf(symptoms).reduce((longest, gapS) => Math.max(longest, gapS), 0)
  if (!history.isTimed || quietS < GAPS_MIN * longestGapS) return false
  if (quietS >= QUIET_S) return true
  if (!PROBE_FAULTS.includes(cause)) return false
  // If failures came every few seconds, a shorter quiet time is enough to show that they have stopped.
  const wasFrequent = symptoms.length >= ACKS_MIN && quietS >= 10 * longestGapS
  if ((isBack || wasFrequent) && quietS >= PROBES_QUIET_S) return true
  const events = member === undefined ? history.events : history.of(member)
  return only(during(events, afterwards), 'probe:acked').length >= ACKS_MIN
}
