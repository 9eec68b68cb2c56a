/** Limits problems to those that still hold if the log lines come from several unidentified members. */

import { UNKNOWN_WRITER } from '../records/observation.ts'
import { hasPurpose, only, peersIn } from './history/events.ts'
import type { History } from './history/history.ts'
import { isDeath, isFailure } from './locate/investigation.ts'
import type { Event } from './model/event.ts'
import type { Cause, Draft } from './model/problem.ts'

/** Log messages name these causes directly, so the member that logged them need not be known. */
const EXPLICIT_CAUSES: readonly Cause[] = [
  'name-conflict',
  'key-mismatch',
  'foreign-cluster',
  'send-failure',
  'overload',
  'stale-member',
  'merged-clusters',
  'proxy',
  'stray-traffic',
  'alone',
  'address-change',
  'bad-seed',
  'bind-failure',
]
/** These causes break only UDP or only TCP. The other transport still works, so no suspicions arise. */
const SINGLE_TRANSPORT_CAUSES: readonly Cause[] = ['udp-blocked', 'tcp-blocked', 'mtu']
/** Up to this many refuted deaths can each have a different reporter by chance. More suggest a rolling restart. */
const REPORTERS_MAX = 3

export function withoutUnknownWriters(
  drafts: readonly Draft[],
  history: History,
): readonly Draft[] {
  if (history.writers.has(UNKNOWN_WRITER)) return limitForMixedLines(drafts)
  if (history.writers.size !== 1) return drafts
  return drafts.flatMap((draft) =>
    history.namesakeFile(draft.member) === undefined ? draft : limitForAssumedWriter(draft),
  )
}

/** Weakens a problem about a file's assumed writer, because the file may hold lines of several members. */
function limitForAssumedWriter(draft: Draft): Draft | [] {
  const { cause, evidence, member } = draft
  if (EXPLICIT_CAUSES.includes(cause) || draft.variant === 'no-advertise') return draft
  // In a rolling restart, each member refutes its own leave once, and may find a seed down.
  const symptoms = draft.symptoms.filter((event) => !hasPurpose(event, 'join'))
  const mayBeRestarts =
    symptoms.length > REPORTERS_MAX &&
    symptoms.every(({ traits }) => traits.kind === 'refutation' && traits.of === 'dead') &&
    peersIn(symptoms, member).size === symptoms.length
  if (mayBeRestarts) return []
  // A fault of the writer would affect all its peers alike.
  const outboundFailures = evidence.filter(
    ({ observer, subject }) => observer === member && subject !== '',
  )
  const [target, ...otherTargets] = peersIn(outboundFailures, member)
  if (target !== undefined && otherTargets.length === 0) {
    if (draft.variant === 'hang-up') return { ...draft, member: target }
    if (draft.variant === 'outbound')
      return { ...draft, member: target, variant: undefined, isCertain: false }
  }
  const isSpread = SINGLE_TRANSPORT_CAUSES.includes(cause) && peersIn(evidence, member).size > 1
  const peer = isSpread ? mostMentioned(evidence) : undefined
  return { ...draft, member: peer ?? member, isCertain: false }
}

function limitForMixedLines(drafts: readonly Draft[]): Draft[] {
  const failures = drafts.flatMap(({ symptoms }) =>
    symptoms.filter((one) => isFailure(one) || isDeath(one)),
  )
  const suspect = mostMentioned(failures)
  const isSuspectNamed = drafts.some(({ member }) => member === suspect)
  const hasSuspicions = only(failures, 'suspicion').length > 0
  return drafts.flatMap((draft): Draft | [] => {
    const { member, cause, variant, evidence } = draft
    const isWriter = member === UNKNOWN_WRITER
    const fromUnknownWriters = evidence.filter(({ observer, subject }) =>
      [observer, subject].includes(UNKNOWN_WRITER),
    )
    if (!isWriter && (cause === 'name-conflict' || fromUnknownWriters.length * 2 < evidence.length))
      return draft
    const unconfirmed = { ...draft, isCertain: false, group: undefined }
    if (EXPLICIT_CAUSES.includes(cause) || variant === 'reused' || variant === 'no-advertise') {
      // A rejected join names the seed, not the member that tried to join.
      const isSeed = evidence.every(
        ({ traits }) => traits.kind === 'rejection' && traits.isOutbound,
      )
      return isWriter || isSeed
        ? { ...unconfirmed, member: undefined, isUnattributed: true }
        : unconfirmed
    }
    const isAboutSuspect = isWriter
      ? !isSuspectNamed && mostMentioned(evidence) === suspect
      : member === suspect
    if (suspect === undefined || !isAboutSuspect) return []
    // Telling the other causes apart needs counts and timing per writer, which mixed log lines do not provide.
    const hasEnoughEvidence = SINGLE_TRANSPORT_CAUSES.includes(cause)
      ? !hasSuspicions
      : cause === 'down'
    return {
      ...unconfirmed,
      member: suspect,
      cause: hasEnoughEvidence ? cause : 'unreachable',
      variant: undefined,
    }
  })
}

/**
 * Returns the subject that clearly dominates the events, if any. That is likely the faulty member: all peers report it,
 * while its own reports are spread over many peers.
 */
function mostMentioned(events: readonly Event[]): string | undefined {
  const withSubject = events.filter(({ subject }) => subject !== '' && subject !== UNKNOWN_WRITER)
  const [first = [], second] = [
    ...Map.groupBy(withSubject, ({ subject }) => subject).values(),
  ].sort((one, other) => other.length - one.length)
  const isDominant = second === undefined || first.length >= 2 * (second.length + 1)
  return isDominant ? first[0]?.subject : undefined
}
