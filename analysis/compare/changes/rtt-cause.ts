/**
 * Explains a change in the median RTT by time. The untimed trials have the stacks of each side's typical round trips, and the cause is
 * the site that takes longer in the candidate's.
 */
import { mean, sum, variance } from 'simple-statistics'
import { isChange } from '../../judgement/rule.ts'
import { activityOfFrame } from '../../profiles/metrics/activities.ts'
import { ownTestAmong } from '../../profiles/round-trips/slow-sites.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { Explanation, ProbeActivity } from '../../records/explanation.ts'
import {
  DELAY_PART_MIN,
  innermostFirst,
  isOwn,
  type SiteTime,
  type TimeAt,
  timesBySite,
} from '../../round-trips/sites.ts'
import type { Frame } from '../../stacks/profile.ts'
import { timesOfProbe } from '../tail/tail-cause.ts'

type Time = TimeAt<Frame>
/** Both lists have an entry for each probe. */
type Side = { readonly times: readonly Time[][]; readonly sites: readonly Map<string, SiteTime>[] }

/** Of each side. With fewer, one stall of the machine could decide. */
const PROBES_MIN = 5
/** A replayed ping finds warm caches, so the same work takes less time than in a probe. A smaller growth explains too little. */
const WARM_FACTOR_MAX = 5
/** In standard errors, and as a share of the site's time in the base. Two clusters of one program can differ by a tenth. */
const GROWTH_MIN = { errors: 3, share: 0.15 }
const UNSTORED = { line: 0, isWaiting: false, tiers: {} }

/** Candidate − base. Undefined unless the median RTT has changed. */
export function rttChangeS({ metrics = [] }: Pick<Comparison, 'metrics'>): number | undefined {
  const median = metrics.find(({ metric }) => metric === 'rtt.p50')
  if (median?.unit !== 'seconds' || !isChange(median.verdict)) return undefined
  const { baseLevel, candidateLevel } = median
  return baseLevel && candidateLevel ? candidateLevel - baseLevel : undefined
}

/** `addedS` is the site's part of `delayS`. Tracing and a replay change how long work takes, so that of work is scaled. */
export function rttCauseOf(explanation: Explanation, delayS: number): Comparison['rttCause'] {
  const { base = [], candidate = [] } = explanation.typicalProbes ?? {}
  if (delayS <= 0 || Math.min(base.length, candidate.length) < PROBES_MIN) return undefined
  const frames = explanation.frames.map((one): Frame => ({ ...one, ...UNSTORED }))
  const isAuthors = ownTestAmong(frames)
  const isOwnFrame = (frame: Frame): boolean => isOwn(frame) || isAuthors(frame)
  const sideOf = (probes: readonly ProbeActivity[]): Side => {
    const times = probes.map((one) => timesOfProbe(one, { ...explanation, frames }) as Time[])
    return { times, sites: times.map((one) => timesBySite(one, isOwnFrame)) }
  }
  const [before, after] = [sideOf(base), sideOf(candidate)]
  const addedIn = (counts: (time: Time) => boolean): number =>
    meanS(after, counts) - meanS(before, counts)
  const tracedS = Math.max(
    delayS / WARM_FACTOR_MAX,
    addedIn(() => true),
  )
  const [held] = grownSites(before, after)
    .filter(({ cause: { member, activity }, timeS }) => {
      const wholeS = activity === 'waits' ? delayS : Math.min(delayS, tracedS)
      // Renaming a function moves its time to another site, but adds nothing to all the waits or work of the member.
      const inAllS = addedIn((one) => one.member === member && one.activity === activity)
      return timeS >= DELAY_PART_MIN * wholeS && inAllS >= timeS / 2
    })
    .sort((one, other) => innermostFirst(one, other) || other.timeS - one.timeS)
  if (held === undefined) return undefined
  const { cause, timeS } = held
  if (cause.activity === 'waits') return { site: cause, addedS: Math.min(delayS, timeS) }
  const loggingS = addedIn(
    ({ activity, stack }) =>
      activity === 'works' && stack.some((frame) => activityOfFrame(frame) === 'logging'),
  )
  const site = loggingS > timeS / 2 ? { ...cause, call: 'logging' } : cause
  return { site, addedS: delayS * Math.min(1, timeS / tracedS) }
}

function meanS({ times }: Side, counts: (time: Time) => boolean): number {
  return sum(times.flat().map((one) => (counts(one) ? one.timeS : 0))) / times.length
}

/** The sites that take clearly longer in the candidate's probes. `timeS` is what they add to one. */
function grownSites(before: Side, after: Side): SiteTime[] {
  const all = new Map(after.sites.flatMap((sites) => [...sites]))
  return [...all].flatMap(([key, site]) => {
    const [usual = [], now = []] = [before, after].map(({ sites }) =>
      sites.map((ofProbe) => ofProbe.get(key)?.timeS ?? 0),
    )
    const timeS = mean(now) - mean(usual)
    const errorS = Math.sqrt(variance(usual) / usual.length + variance(now) / now.length)
    const isClear = timeS > GROWTH_MIN.errors * errorS && timeS > GROWTH_MIN.share * mean(usual)
    return isClear ? { ...site, timeS } : []
  })
}
