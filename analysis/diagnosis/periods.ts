/** Splits the failures of one member into periods that have different causes, or lie far apart. */
import { durationOf } from './history/episodes.ts'
import { during, only, REFUSALS, spanOf } from './history/events.ts'
import { type MemberFailures, narrowed } from './locate/member-failures.ts'
import type { Event } from './model/event.ts'
import { type Cause, type Draft, isShallow } from './model/finding.ts'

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

export function periodsOf(allFailures: MemberFailures, classify: Classify): Period[] {
  const periodOf = (symptoms: readonly Event[]): Period => {
    const memberFailures =
      symptoms.length === allFailures.symptoms.length
        ? allFailures
        : narrowed(allFailures, symptoms)
    return { memberFailures, draft: classify(memberFailures) }
  }
  const combine = (periods: readonly Period[]): Period =>
    periods.length === 1
      ? (periods[0] as Period)
      : periodOf(
          periods
            .flatMap(({ memberFailures }) => memberFailures.symptoms)
            .sort((a, b) => a.atS - b.atS),
        )
  const mergeAdjacent = (
    periods: readonly Period[],
    belongTogether: (a: Period, b: Period) => boolean,
  ): Period[] => {
    const runs: Period[][] = []
    for (const [index, period] of periods.entries()) {
      if (index === 0 || !belongTogether(periods[index - 1] as Period, period)) runs.push([])
      runs.at(-1)?.push(period)
    }
    return runs.map(combine)
  }
  if (!allFailures.history.isTimed) return [periodOf(allFailures.symptoms)]
  const bursts = burstsBetweenOutages(allFailures).map(periodOf)
  const sparse = mergeAdjacent(bursts, (a, b) => !isSubstantial(a) && !isSubstantial(b))
  const returnCount = allFailures.outages.filter(({ end, next }) => end ?? next).length
  const periods = mergeAdjacent(sparse, (a, b) => isSameIncident(a, b, returnCount))
  const last = periods.pop() as Period
  const allPeriods = [...periods, ...(splitOffFinalDeath(last, periodOf) ?? [last])]
  return [...Map.groupBy(allPeriods, ({ draft }) => draft?.cause).values()].flatMap((sameCause) => {
    const endedPeriods = sameCause.filter((period) => !endsInLastingDeath(period))
    return endedPeriods.length > REPEATS_MAX ? combine(sameCause) : sameCause
  })
}

/** Splits the symptoms wherever nothing failed for a while and the member was not dead. */
function burstsBetweenOutages({
  symptoms,
  outages,
  history,
}: MemberFailures): (readonly Event[])[] {
  const spans = outages.map(durationOf)
  const cuts: { index: number; gapS: number }[] = []
  let [next, busyS] = [0, Number.NEGATIVE_INFINITY]
  for (const [index, event] of symptoms.entries()) {
    const gapS = event.atS - busyS
    const quietS = QUIET_S * Math.min(2, history.probeIntervalS(event))
    if (index > 0 && gapS > quietS) cuts.push({ index, gapS })
    busyS = Math.max(busyS, event.atS)
    for (let span = spans[next]; span && span.fromS <= event.atS; span = spans[++next]) {
      busyS = Math.max(busyS, span.toS)
    }
  }
  const longestCuts = cuts.sort((a, b) => b.gapS - a.gapS).slice(0, CUTS_MAX)
  const starts = [0, ...longestCuts.map(({ index }) => index).sort((a, b) => a - b)]
  return starts.map((from, index) => symptoms.slice(from, starts[index + 1]))
}

function isSameIncident(earlier: Period, later: Period, returnCount: number): boolean {
  const [one, other] = [earlier.draft?.cause, later.draft?.cause]
  const gapS =
    spanOf(later.memberFailures.symptoms).fromS - spanOf(earlier.memberFailures.symptoms).toS
  if (gapS > RECURRENCE_S) return false
  if (one === undefined || other === undefined) return true
  if (one === 'wrong-address' || other === 'wrong-address') return true
  if (hasOutage(earlier) && hasOutage(later)) {
    // The outages of a flapping member may be classified differently, because the evidence for each varies.
    if (isShallow(one) || isShallow(other)) return returnCount >= 2
    return one === other
  }
  // A stray suspicion belongs to the adjacent fault.
  const isStray = (period: Period, cause: Cause): boolean =>
    isShallow(cause) && !isSubstantial(period)
  if (!hasOutage(earlier) && !hasOutage(later) && gapS <= STRAY_S) {
    return one === other || !isSubstantial(earlier) || !isSubstantial(later)
  }
  return one === other || (gapS <= STRAY_S && (isStray(earlier, one) || isStray(later, other)))
}

/**
 * Splits a final, permanent death off a period. If the member had survived the fault until then, the death has a
 * separate cause.
 */
function splitOffFinalDeath(
  period: Period,
  periodOf: (symptoms: readonly Event[]) => Period,
): Period[] | undefined {
  const { symptoms, outages, outbound, inbound, history } = period.memberFailures
  const { death, fromS = 0 } = outages.at(-1) ?? {}
  if (death === undefined || !endsInLastingDeath(period)) return undefined
  const since = { fromS: death.atS, toS: history.span.toS }
  const isRefused = only(during(inbound, { ...since, fromS: fromS - 2 }), ...REFUSALS).length > 0
  if (during(outbound, since).length > 0 || (since.toS - fromS < QUIET_S && !isRefused))
    return undefined
  // The probe that led to the first suspicion began a little earlier.
  const cut = symptoms.findIndex(({ atS }) => atS >= fromS - 2 * history.probeIntervalS(death))
  if (cut < SUBSTANTIAL_MIN) return undefined
  const before = periodOf(symptoms.slice(0, cut))
  const isSurvivable = before.draft !== undefined && SURVIVABLE.includes(before.draft.cause)
  const { fromS: startS, toS: endS } = spanOf(before.memberFailures.symptoms)
  return isSurvivable && endS - startS >= QUIET_S
    ? [before, periodOf(symptoms.slice(cut))]
    : undefined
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
