/**
 * Applies the rules: first those whose evidence identifies a member, then those that classify each member's failures.
 */

import { UNKNOWN_WRITER } from '../records/observation.ts'
import { candidatesOf } from './candidates.ts'
import { takeFalseDeathWaves } from './false-deaths.ts'
import { burstsOf, byTime, only, overlaps, peersIn, spanOf, widened } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Investigation } from './locate/investigation.ts'
import { AFTERMATH_S, coincide, locate } from './locate/locate.ts'
import type { MemberFailures } from './locate/member-failures.ts'
import { withListings } from './logs/listed-problems.ts'
import type { Event } from './model/event.ts'
import { type Cause, type Draft, isShallow, type Problem } from './model/problem.ts'
import { periodsOf, RECURRENCE_S } from './periods.ts'
import { recoveryOf } from './recovery.ts'
import { faintPeriods, networkCause, SCATTERED_MIN } from './rules/network.ts'
import { RULES } from './rules/registry.ts'
import type { Detection, Rule } from './rules/rule.ts'
import { withoutSecondaryReports } from './secondary-reports.ts'
import { withoutUnknownWriters } from './unknown-writers.ts'

export type Causes = {
  readonly findings: readonly Problem[]
  /** Symptoms that are too few for a problem and too serious to ignore. */
  readonly unexplained: readonly Event[]
}

/**
 * A relay sees only some of the failed probes, so it takes fewer ping-reqs than other symptoms to rule out "healthy".
 */
const PING_REQS_MIN = 5

export function findCauses(investigation: Investigation): Causes {
  const { history } = investigation
  const detected = detect(investigation, (rule) => rule.detect?.(investigation))
  const disruptions = detected.map(({ symptoms }) => spanOf(symptoms))
  const { perMember, widespread, scattered } = locate(investigation, disruptions)
  const drafts = [...detected]
  const unclassified: (readonly Event[])[] = []
  const addDraft = (draft: Draft | undefined, symptoms: readonly Event[]): void => {
    if (draft === undefined) unclassified.push(symptoms)
    else drafts.push(draft)
  }
  for (const fault of widespread) addDraft(networkCause(fault, history, true), fault.symptoms)
  const periods = perMember.flatMap((memberFailures) => periodsOf(memberFailures, classify))
  const { faint, distinct } = faintPeriods(withoutSecondaryReports(periods, drafts))
  const { waves, others } = takeFalseDeathWaves(distinct, investigation.episodes)
  drafts.push(...waves)
  for (const { memberFailures, draft } of others) addDraft(draft, memberFailures.symptoms)
  const clusterCause = (symptoms: readonly Event[], isPattern: boolean): Draft | undefined =>
    networkCause({ place: undefined, symptoms, linkShare: 1 }, history, isPattern)
  for (const symptoms of faint) addDraft(clusterCause(symptoms, true), symptoms)
  const clusterWide = clusterCause(scattered, false)
  const isCollateral =
    clusterWide?.cause === 'unknown' &&
    drafts.some(({ cause, symptoms }) => !isShallow(cause) && coincide(symptoms, scattered))
  if (clusterWide !== undefined && !isCollateral) {
    drafts.push(clusterWide)
    investigation.explain(scattered)
  }
  const earlierDrafts = [...drafts]
  drafts.unshift(
    ...detect(investigation, (rule) => rule.detectLast?.(investigation, earlierDrafts)),
  )
  const supportedDrafts = withoutUnknownWriters(drafts, history)
  const supportedSymptoms = new Set(supportedDrafts.map(({ symptoms }) => symptoms))
  for (const { symptoms } of drafts)
    if (!supportedSymptoms.has(symptoms)) unclassified.push(symptoms)
  const finalDrafts = withListings(
    markUncertain(mergeRedundantDrafts(supportedDrafts), history),
    history,
  )
  const byMember = Map.groupBy(finalDrafts, ({ member }) => member)
  const problems = finalDrafts.map((draft) =>
    toProblem(draft, byMember.get(draft.member) ?? [], history),
  )
  const inLargeBursts = new Set(
    unclassified
      .flatMap((events) => burstsOf(events, AFTERMATH_S))
      .filter(
        (burst) => burst.length >= SCATTERED_MIN || only(burst, 'ping-req').length >= PING_REQS_MIN,
      )
      .flat(),
  )
  const remainingSymptoms = unclassified.flat().concat(investigation.unexplained())
  return {
    findings: problems,
    unexplained: remainingSymptoms
      .filter((event) => isSerious(event) || inLargeBursts.has(event))
      .sort(byTime),
  }
}

function detect(
  investigation: Investigation,
  apply: (rule: Rule) => Detection[] | undefined,
): Draft[] {
  return RULES.flatMap((rule) =>
    (apply(rule) ?? []).map((detection): Draft => {
      const { member, evidence } = detection
      const absorbed =
        detection.symptoms ??
        burstsOf(evidence, 10 * AFTERMATH_S).flatMap((burst) =>
          investigation.failuresOf(member ?? '', widened(spanOf(burst), AFTERMATH_S)),
        )
      const symptoms = [...new Set(evidence.concat(absorbed))].sort(byTime)
      investigation.explain(symptoms)
      return { ...detection, cause: rule.cause, symptoms }
    }),
  )
}

function classify(memberFailures: MemberFailures): Draft | undefined {
  const { member, symptoms } = memberFailures
  for (const rule of RULES) {
    const conclusion = rule.classify?.(memberFailures)
    if (conclusion !== undefined)
      return { ...conclusion, cause: rule.cause, member, symptoms, isPeriod: true }
  }
  return undefined
}

/** Whether `other` is only an effect of `root`, and should be merged into it. */
function absorbs(root: Draft, other: Draft): boolean {
  if (root.member === undefined || !coincide(root.symptoms, other.symptoms)) return false
  if (root.cause === 'send-failure' && ['tcp-blocked', 'udp-blocked'].includes(other.cause))
    return true
  // A member's periods were already separated by cause, so they are merged only if they overlap.
  const isSeparatePeriod = root.isPeriod && !overlaps(spanOf(root.symptoms), spanOf(other.symptoms))
  return isShallow(other.cause) && !isShallow(root.cause) && !isSeparatePeriod
}

/** Whether two drafts are the same problem, as can happen with two rules or two consecutive partitions. */
function isRepeat(root: Draft, other: Draft): boolean {
  if (root.cause !== other.cause || (root.isPeriod && other.isPeriod)) return false
  if (root.member === undefined && `${root.group}` !== `${other.group}`) return false
  return overlaps(widened(spanOf(root.symptoms), RECURRENCE_S), spanOf(other.symptoms))
}

function mergeRedundantDrafts(drafts: readonly Draft[]): Draft[] {
  return [...Map.groupBy(drafts, ({ member }) => member).values()].flatMap((memberDrafts) => {
    const merged: Draft[] = []
    for (const draft of memberDrafts) {
      const index = merged.findIndex((root) => absorbs(root, draft) || isRepeat(root, draft))
      const root = merged[index]
      if (root === undefined) merged.push(draft)
      else merged[index] = { ...root, symptoms: root.symptoms.concat(draft.symptoms).sort(byTime) }
    }
    return merged
  })
}

/**
 * Marks inferred causes as unconfirmed if the whole network or most members look faulty, because the observers may then
 * be at fault. The same applies if some clocks could not be aligned.
 */
function markUncertain(
  drafts: readonly Draft[],
  { members, writers, unalignedClocks }: History,
): readonly Draft[] {
  const silentCount = new Set(
    drafts.flatMap(({ cause, member }) => (isShallow(cause) ? member : [])),
  ).size
  const isWidespread =
    silentCount * 2 >= members.size || drafts.some(({ member }) => member === undefined)
  // A single log cannot distinguish a fault of its writer from loss on every link.
  const isOnlyObserver = ({ member = '', evidence }: Draft): boolean =>
    writers.size === 1 && writers.has(member) && evidence.every(({ traits }) => traits.isLogged)
  const isInferred = (cause: Cause): boolean =>
    isShallow(cause) || ['packet-loss', 'partition', 'stalled'].includes(cause)
  const isUncertain = (draft: Draft): boolean =>
    unalignedClocks.length > 0 ||
    (draft.member !== undefined && (isWidespread || isOnlyObserver(draft)))
  return drafts.map((draft) =>
    isInferred(draft.cause) && isUncertain(draft) ? { ...draft, isCertain: false } : draft,
  )
}

function toProblem(draft: Draft, memberDrafts: readonly Draft[], history: History): Problem {
  const { member, symptoms } = draft
  const aliases = member === undefined ? [] : history.identities.aliasesOf(member)
  return {
    ...draft,
    ...spanOf(symptoms),
    aliases,
    candidates: candidatesOf(draft, history),
    otherEnd: otherEndOf(draft),
    ...recoveryOf(draft, memberDrafts, history),
  }
}

/** Failed connections on a single link do not show which end is at fault. */
function otherEndOf({ member, symptoms, isCertain }: Draft): string | undefined {
  if (isCertain || !symptoms.every(({ traits }) => traits.kind === 'stream')) return undefined
  const [peer, ...otherPeers] = peersIn(symptoms, member)
  return member !== undefined && otherPeers.length === 0 && peer !== UNKNOWN_WRITER
    ? peer
    : undefined
}

/**
 * Whether a single unexplained event rules out "healthy". Some do not: a healthy cluster occasionally misses a direct
 * ack, and closes connections early when it shuts down.
 */
function isSerious({ signal, traits }: Event): boolean {
  if (traits.kind === 'probe') return traits.isLogged && signal === 'probe:tcp-only'
  return traits.isLogged || !['stream:closed', 'port-closed', 'ping-req'].includes(signal)
}
