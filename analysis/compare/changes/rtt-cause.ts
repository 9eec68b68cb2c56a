/**
 * Explains a change in the median RTT by time. The untimed trials have the stacks of each side's typical round trips, and the cause is
 * the site that takes longer in the candidate's.
 */
import { mean, median, sum, variance } from 'simple-statistics'
import { isChange } from '../../judgement/rule.ts'
import { activityOfFrame, WAITS } from '../../profiles/metrics/activities.ts'
import { ownTestAmong } from '../../profiles/round-trips/slow-sites.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { Explanation, ProbeActivity } from '../../records/explanation.ts'
import {
  DELAY_PART_MIN,
  innermostFirst,
  isEntryPoint,
  isOwn,
  type SiteTime,
  type TimeAt,
  timesBySite,
} from '../../round-trips/sites.ts'
import type { Frame } from '../../stacks/profile.ts'
import { timesOfProbe } from '../tail/tail-cause.ts'
import { eventLoopTest, framesOf, isScheduling } from './event-loops.ts'

type Time = TimeAt<Frame>
/** Both lists have an entry for each probe. */
type Side = { readonly times: readonly Time[][]; readonly sites: readonly Map<string, SiteTime>[] }

/** Of each side. With fewer, one stall of the machine could decide. */
const PROBES_MIN = 5
/** The same work can take less time in a trace, as in one of release 0.14.0, whose replay found warm caches. A smaller growth explains too little. */
const WARM_FACTOR_MAX = 5
/** In standard errors, and as a share of the site's time in the base. Two clusters of one program can differ by a tenth. */
const GROWTH_MIN = { errors: 3, share: 0.15 }
/** The probes are typical ones. Samples that add up to so much more than the median include a stall of the profiler. */
const STALL = { minS: 0.01, factor: 3 }

/** Candidate − base. Undefined unless the median RTT has changed. */
export function rttChangeS({ metrics = [] }: Pick<Comparison, 'metrics'>): number | undefined {
  const median = metrics.find(({ metric }) => metric === 'rtt.p50')
  if (median?.unit !== 'seconds' || !isChange(median.verdict)) return undefined
  const { baseLevel, candidateLevel } = median
  return baseLevel && candidateLevel ? candidateLevel - baseLevel : undefined
}

/** `addedS` is the site's part of `delayS`. Tracing changes how long work takes, so that of work is scaled. */
export function rttCauseOf(explanation: Explanation, delayS: number): Comparison['rttCause'] {
  const { base = [], candidate = [] } = explanation.typicalProbes ?? {}
  if (delayS <= 0 || Math.min(base.length, candidate.length) < PROBES_MIN) return undefined
  const frames = framesOf(explanation)
  const isAuthors = ownTestAmong(frames)
  const isOwnFrame = (frame: Frame): boolean => isOwn(frame) || isAuthors(frame)
  const sideOf = (probes: readonly ProbeActivity[]): Side => {
    const all = probes.map((one) => timesOfProbe(one, { ...explanation, frames }) as Time[])
    const times = withoutStalls(all)
    return { times, sites: times.map((one) => timesBySite(one, isOwnFrame)) }
  }
  const [before, after] = [sideOf(base), sideOf(candidate)]
  const addedIn = (counts: (time: Time) => boolean): number =>
    meanS(after, counts) - meanS(before, counts)
  const tracedS = Math.max(
    delayS / WARM_FACTOR_MAX,
    addedIn(() => true),
  )
  const addedWork = (fits: (stack: Time['stack']) => boolean): number =>
    addedIn(({ activity, stack }) => activity === 'works' && fits(stack))
  const loggingS = addedWork((stack) => stack.some((frame) => activityOfFrame(frame) === 'logging'))
  const isIncidental = incidentalTest(before, after, isOwnFrame)
  const [held] = grownSites(before, after)
    .filter(({ cause: { member, activity }, timeS }) => {
      const wholeS = activity === 'waits' ? delayS : Math.min(delayS, tracedS)
      // Renaming a function moves its time to another site, but adds nothing to all the waits or work of the member.
      const inAllS = addedIn((one) => one.member === member && one.activity === activity)
      return timeS >= DELAY_PART_MIN * wholeS && inAllS >= timeS / 2
    })
    // Even an event loop is worth naming as the place of a log line.
    .filter((site) => loggingS > site.timeS / 2 || !isIncidental(site))
    .sort((one, other) => innermostFirst(one, other) || other.timeS - one.timeS)
  if (held === undefined) return undefined
  const { cause, timeS } = held
  if (cause.activity === 'waits') return { site: cause, addedS: Math.min(delayS, timeS) }
  const addedS = delayS * Math.min(1, timeS / tracedS)
  if (loggingS > timeS / 2) return { site: { ...cause, call: 'logging' }, addedS }
  const isOfThreads =
    cause.function === undefined && addedWork(isScheduling) >= DELAY_PART_MIN * timeS
  return { site: isOfThreads ? { ...cause, call: WAITS.other } : cause, addedS }
}

/** Tells whether a site's function is an event loop, a library's way to wake a thread, or a new caller of unchanged work. */
function incidentalTest(
  before: Side,
  after: Side,
  isOwnFrame: (frame: Frame) => boolean,
): (site: SiteTime) => boolean {
  const stacks = [before, after].flatMap(({ times }) => times.flat().map(({ stack }) => stack))
  const isLoop = eventLoopTest(stacks, isOwnFrame)
  const innermostOf = ({ stack }: Time): string | undefined =>
    stack.findLast((frame) => isOwnFrame(frame) && !isEntryPoint(frame))?.name
  return ({ cause: { member, activity, function: name }, timeS }) => {
    const isNamed = (frame: Frame): boolean => frame.name === name
    const isWork = (time: Time): boolean => time.member === member && time.activity === 'works'
    const within = after.times.flat().filter((time) => isWork(time) && time.stack.some(isNamed))
    const frame = within[0]?.stack.find(isNamed)
    if (activity === 'waits' || frame === undefined) return false
    if (isLoop(frame)) return true
    const callees = new Set(within.map(innermostOf))
    const counts = (time: Time): boolean =>
      isWork(time) &&
      (isOwnFrame(frame) ? callees.has(innermostOf(time)) : !isScheduling(time.stack))
    return meanS(after, counts) - meanS(before, counts) < timeS / 2
  }
}

function withoutStalls(probes: readonly Time[][]): Time[][] {
  const totalOf = (times: readonly Time[]): number => sum(times.map(({ timeS }) => timeS))
  const limitS = Math.max(STALL.minS, STALL.factor * median(probes.map(totalOf)))
  return probes.filter((times) => totalOf(times) <= limitS)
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
