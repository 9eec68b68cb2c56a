/** Splits the failures of one member into periods that have different causes, or lie far apart. */

import { runsOf } from '../statistics/runs-of.ts'
import { durationOf } from './history/episodes.ts'
import { byTime, during, only, REFUSALS, secondsOf, spanOf } from './history/events.ts'
import { type MemberFailures, narrowed } from './locate/member-failures.ts'
import type { Event, Span } from './model/event.ts'
import { type Cause, type Draft, isShallow } from './model/problem.ts'

export type Period = { readonly memberFailures: MemberFailures; readonly draft: Draft | undefined }
type Classify = (memberFailures: MemberFailures) => Draft | undefined

/**
 * A gap this long without failures separates two bursts. A lasting fault causes a failure at least once per state sync
 * interval, and the after-effects of an outage are mostly over within this time.
 */
const QUIET_S = 30
/** A cause that recurs within this time is the same incident. It exceeds Kubernetes' longest restart back-off. */
export const RECURRENCE_S = 600
/** A few failures this close to a fault count as its beginning or its aftermath. */
const STRAY_S = 90
/** A cause that returns more often than this is one recurring incident. */
const REPEATS_MAX = 2
/**
 * The maximum number of splits, which bounds the work for a member that fails thousands of times. The splits are made
 * at the longest gaps.
 */
const CUTS_MAX = 16
/** A period with fewer failures than this and no outage could be a random side effect of any other cause. */
const SUBSTANTIAL_MIN = 10
/** These causes cannot keep a member marked dead, because it would rejoin at the next state sync. */
const SURVIVABLE: readonly Cause[] = ['udp-blocked', 'tcp-blocked', 'mtu', 'packet-loss', 'stalled']

/** Classifies some of a member's symptoms, which are in time order. */
type PeriodOf = (symptoms: readonly Event[]) => Period

export function periodsOf(allFailures: MemberFailures, classify: Classify): Period[] {
  const periodOf: PeriodOf = (symptoms) => {
    const isAll = symptoms.length === allFailures.symptoms.length
    const memberFailures = isAll ? allFailures : narrowed(allFailures, symptoms)
    return { memberFailures, draft: classify(memberFailures) }
  }
  if (!allFailures.history.isTimed) return [periodOf(allFailures.symptoms)]
  const bursts = burstsBetweenOutages(allFailures).map(periodOf)

  // Bursts that are too small to classify alone are classified together.
  const areBothSmall = (a: Period, b: Period): boolean => !isSubstantial(a) && !isSubstantial(b)
  const pooled = runsOf(bursts, areBothSmall).map((run) => merge(run, periodOf))

  const returnCount = allFailures.outages.filter(({ end, next }) => end ?? next).length
  const runs = runsOf(pooled, (a, b) => isSameIncident(a, b, returnCount))
  const incidents = runs.map((run) => merge(run, periodOf))
  const last = incidents.pop() as Period
  return mergeRecurring([...incidents, ...splitOffFinalDeath(last, periodOf)], periodOf)
}

/** Merges all periods of a cause that keeps coming back, however far apart they are. */
function mergeRecurring(periods: readonly Period[], periodOf: PeriodOf): Period[] {
  return [...Map.groupBy(periods, ({ draft }) => draft?.cause).values()].flatMap((sameCause) => {
    const ended = sameCause.filter((period) => !endsInLastingDeath(period))
    return ended.length > REPEATS_MAX ? merge(sameCause, periodOf) : sameCause
  })
}

function merge(periods: readonly Period[], periodOf: PeriodOf): Period {
  if (periods.length === 1) return periods[0] as Period
  return periodOf(periods.flatMap(({ memberFailures }) => memberFailures.symptoms).sort(byTime))
}

/** Splits the symptoms wherever nothing failed for a while and the member was not dead. */
function burstsBetweenOutages({
  symptoms,
  outages,
  history,
}: MemberFailures): (readonly Event[])[] {
  const outageSpans = outages.map(durationOf)
  const cuts: { index: number; gapS: number }[] = []
  let nextOutage = 0
  let failingUntilS = Number.NEGATIVE_INFINITY
  for (const [index, event] of symptoms.entries()) {
    const gapS = event.atS - failingUntilS
    // A pool that probes slowly needs a longer gap, up to twice the usual one.
    const quietS = QUIET_S * Math.min(2, history.probeIntervalS(event))
    if (index > 0 && gapS > quietS) cuts.push({ index, gapS })
    failingUntilS = Math.max(failingUntilS, event.atS)
    // An outage that has begun counts as failing until its end.
    for (; nextOutage < outageSpans.length; nextOutage++) {
      const { fromS, toS } = outageSpans[nextOutage] as Span
      if (fromS > event.atS) break
      failingUntilS = Math.max(failingUntilS, toS)
    }
  }
  const longestCuts = cuts.sort((a, b) => b.gapS - a.gapS).slice(0, CUTS_MAX)
  const starts = [0, ...longestCuts.map(({ index }) => index).sort((a, b) => a - b)]
  return starts.map((from, index) => symptoms.slice(from, starts[index + 1]))
}

/** `returnCount`: how often the member came back from an outage, in the whole input. */
function isSameIncident(earlier: Period, later: Period, returnCount: number): boolean {
  const [one, other] = [earlier.draft?.cause, later.draft?.cause]
  const gapS =
    spanOf(later.memberFailures.symptoms).fromS - spanOf(earlier.memberFailures.symptoms).toS
  if (gapS > RECURRENCE_S) return false
  // A period without a cause adds to its neighbour, and a wrong address can look like any other cause.
  if (one === undefined || other === undefined) return true
  if (one === 'wrong-address' || other === 'wrong-address') return true
  if (hasOutage(earlier) && hasOutage(later)) {
    // The outages of a flapping member may be classified differently, because the evidence for each varies.
    return isShallow(one) || isShallow(other) ? returnCount >= 2 : one === other
  }
  if (one === other) return true
  if (gapS > STRAY_S) return false
  // A few stray failures belong to the adjacent fault. Beside an outage, they must also lack a cause of their own.
  const isBesideOutage = hasOutage(earlier) || hasOutage(later)
  const isStray = (period: Period, cause: Cause): boolean =>
    !isSubstantial(period) && (!isBesideOutage || isShallow(cause))
  return isStray(earlier, one) || isStray(later, other)
}

/**
 * Splits a final, permanent death off a period. If the member had survived the fault until then, the death has a
 * separate cause.
 */
function splitOffFinalDeath(period: Period, periodOf: PeriodOf): Period[] {
  const { symptoms, outages, outbound, inbound, history } = period.memberFailures
  const { death, fromS: outageS = 0 } = outages.at(-1) ?? {}
  if (death === undefined || !endsInLastingDeath(period)) return [period]

  const endS = history.span.toS
  const isStillRunning = during(outbound, { fromS: death.atS, toS: endS }).length > 0
  const isRefused = only(during(inbound, { fromS: outageS - 2, toS: endS }), ...REFUSALS).length > 0
  const isGone = !isStillRunning && (endS - outageS >= QUIET_S || isRefused)
  if (!isGone) return [period]

  // The probe that led to the first suspicion began a little earlier.
  const cut = symptoms.findIndex(({ atS }) => atS >= outageS - 2 * history.probeIntervalS(death))
  if (cut < SUBSTANTIAL_MIN) return [period]
  const before = periodOf(symptoms.slice(0, cut))
  const lastedS = secondsOf(before.memberFailures.symptoms)
  const hadSurvived =
    before.draft !== undefined && SURVIVABLE.includes(before.draft.cause) && lastedS >= QUIET_S
  return hadSurvived ? [before, periodOf(symptoms.slice(cut))] : [period]
}

function hasOutage({ memberFailures }: Period): boolean {
  return memberFailures.outages.length > 0
}

function endsInLastingDeath({ memberFailures }: Period): boolean {
  const last = memberFailures.outages.at(-1)
  return last !== undefined && last.end === undefined && last.next === undefined
}

function isSubstantial(period: Period): boolean {
  return hasOutage(period) || period.memberFailures.symptoms.length >= SUBSTANTIAL_MIN
}
