/**
 * Finds a slow probe's cause in the members' own reports of their stalls.
 *
 * A stall has totals, and does not say when within it the thread ran or waited. Every amount here is therefore a lower
 * bound: what remains if as much as possible happened outside the probe. A cause is named only if its bound, over
 * both ends, exceeds half of the delay, which no two causes can.
 */

import {
  BLOCKED_NS_MIN,
  lengthOf,
  type Observations,
  overlapOf,
  type Period,
  type SlowProbe,
  STALL_NS_MIN,
  type Stall,
  type ThreadHistory,
  timeWithin,
  unknownCause,
} from '../../metrics/latency/cause-observations.ts'
import { SEGMENT_NAMES, SEGMENT_SIDES } from '../../metrics/latency/segments.ts'
import type { CauseKind, SlowCause } from '../../records/slow-cause.ts'

/** `blocked`: neither running nor runnable, without a sign of a stop. `running`: busy, or collecting garbage. */
type ThreadState = Exclude<CauseKind, 'network' | 'throttled' | 'unknown'> | 'running'
type TimeInState = {
  readonly state: ThreadState | 'network'
  readonly member: string | null
  readonly atLeastNs: number
}

/** A stall explains a missing ack only if it covers nearly the whole timeout. */
const TIMEOUT_SHARE_MIN = 0.9
/** Handling datagrams and timers takes much less CPU time than this. */
const WORK_NS_MIN = 2e6
/** A collector has few helper threads, so they cannot keep a thread from its CPU for this many times its own work. */
const HELPERS_WAIT_RATIO_MAX = 10

const EVIDENCE: Readonly<Record<TimeInState['state'], (member: string | null) => string>> = {
  gc: (member) => `the runtime of ${member} reported a garbage collection`,
  'cpu-wait': (member) => `the thread of ${member} was runnable but had no CPU`,
  busy: (member) => `the thread of ${member} was doing work other than garbage collection`,
  pause: (member) => `the thread of ${member} was stopped by a signal`,
  network: () => 'the packets were in transit between the two sockets',
  blocked: (member) => `the thread of ${member} was blocked, or its virtual CPU was not running,`,
  running: (member) => `the thread of ${member} was busy or collecting garbage`,
}

/**
 * For a directly acked probe. `baselineNs` is the part of each segment that needs no explanation. Undefined if
 * neither member reported on its thread.
 */
export function causeInSegments(
  probe: SlowProbe,
  segmentsNs: readonly number[],
  baselineNs: readonly number[],
  { historyOf }: Pick<Observations, 'historyOf'>,
): SlowCause | undefined {
  const times: TimeInState[] = []
  let [fromNs, delayNs, hasHistory] = [probe.sentNs, 0, false]
  for (const [index, name] of SEGMENT_NAMES.entries()) {
    const window = { fromNs, toNs: fromNs + (segmentsNs[index] ?? 0) }
    const usualNs = baselineNs[index] ?? 0
    fromNs = window.toNs
    delayNs += Math.max(0, lengthOf(window) - usualNs)
    const member = SEGMENT_SIDES[name] === 'peer' ? probe.target : probe.prober
    const history = historyOf(member, window)
    if (history === undefined) continue
    hasHistory = true
    const isTransit = name === 'send' || name === 'reply'
    for (const time of isTransit ? inTransit(history, window) : inThread(member, history, window))
      times.push({ ...time, atLeastNs: Math.max(0, time.atLeastNs - usualNs) })
  }
  return hasHistory ? conclude(times, delayNs, 'delay') : undefined
}

/** For a probe without a direct ack during `timeout`. Undefined if the target did not report on its thread. */
export function causeOfMissingAck(
  { prober, target, outcome }: SlowProbe,
  timeout: Period,
  { historyOf }: Pick<Observations, 'historyOf'>,
): SlowCause | undefined {
  const history = historyOf(target, timeout)
  if (history === undefined) return undefined
  const timeoutNs = lengthOf(timeout)
  const stalledNs = timeWithin(history.stalls, timeout)
  if (stalledNs >= TIMEOUT_SHARE_MIN * timeoutNs)
    return conclude(inThread(target, history, timeout), timeoutNs, 'timeout')
  const proberStalls = historyOf(prober, timeout)?.stalls
  const wereResponsive =
    proberStalls !== undefined && stalledNs + timeWithin(proberStalls, timeout) < timeoutNs / 2
  if (!wereResponsive || outcome !== 'acked-indirect')
    return unknownCause('no direct ack arrived, and no stall of the target covers the timeout')
  const evidence =
    'the ping or its ack was lost or late: both threads were responsive, and the target answered on another path'
  return { kind: 'network', member: null, evidence }
}

/**
 * A packet is timed from before its send call, so a stall of the sender may have held it, or may only have followed the
 * call. That time counts for neither, and nor does the longest stall that would have gone unreported.
 */
function inTransit({ stalls }: ThreadHistory, window: Period): TimeInState[] {
  const atLeastNs = lengthOf(window) - timeWithin(stalls, window) - STALL_NS_MIN
  return [{ state: 'network', member: null, atLeastNs }]
}

function inThread(member: string, history: ThreadHistory, window: Period): TimeInState[] {
  return history.stalls.flatMap((stall) =>
    boundsOf(stall, history, window).map(([state, atLeastNs]) => ({ state, member, atLeastNs })),
  )
}

/** The least time that the thread spent in each state during the part of `stall` that lies in `window`. */
function boundsOf(stall: Stall, history: ThreadHistory, window: Period): [ThreadState, number][] {
  const { waitedNs, errorNs, wasInterrupted } = stall
  const inside = {
    fromNs: Math.max(stall.fromNs, window.fromNs),
    toNs: Math.min(stall.toNs, window.toNs),
  }
  const outsideNs = lengthOf(stall) - overlapOf(stall, window)
  const collectingNs = timeWithin(history.collections, inside)
  const ranNs = stall.ranNs - errorNs
  const asleepNs = lengthOf(stall) - stall.ranNs - waitedNs
  const hasWorked = ranNs >= WORK_NS_MIN

  // A collection is timed by the clock. In a long one, the thread also sleeps and loses its CPU to the collector's
  // helper threads, and all that is part of the pause. A short one only looks long if it is preempted or stopped.
  const isLongGc = hasWorked && !wasInterrupted && waitedNs <= HELPERS_WAIT_RATIO_MAX * ranNs
  const gcNs = isLongGc ? collectingNs : Math.min(collectingNs, ranNs - outsideNs)

  // Long work uses up the thread's time slice. If a datagram had to queue behind a turn that was mostly work, the
  // waits for a CPU in that turn are part of the work. Otherwise only a wait well beyond the work is a cause of its own.
  const isQueuedBehind = stall.fromNs < window.fromNs && stall.toNs <= window.toNs
  const workNs =
    hasWorked && isQueuedBehind && ranNs > waitedNs ? stall.ranNs + waitedNs - errorNs : ranNs
  const excessWaitNs = waitedNs - errorNs - (hasWorked ? Math.max(ranNs, gcNs) : 0)
  return [
    ['gc', gcNs],
    // A stopped thread needed a CPU in order to stop, and may have waited for it long before the stall.
    ['cpu-wait', wasInterrupted ? 0 : excessWaitNs - outsideNs],
    [history.hasAllCollections ? 'busy' : 'running', workNs - outsideNs - collectingNs],
    [wasInterrupted ? 'pause' : 'blocked', asleepNs - outsideNs - (isLongGc ? gcNs : 0)],
  ]
}

/** The evidence gives shares, so that a report has only one figure for the delay. */
function conclude(times: readonly TimeInState[], delayNs: number, noun: string): SlowCause {
  const byEnd = totalsOf(times, ({ state, member }) => `${state} ${member}`)
  const delay = `the ${noun}`
  const describe = ({ state, member, atLeastNs }: TimeInState): string =>
    `${EVIDENCE[state](member)} for ${shareText(atLeastNs / delayNs)}`
  const [total] = totalsOf(byEnd, ({ state }) => state)
  if (total === undefined || total.atLeastNs <= delayNs / 2) {
    const shares = byEnd.filter(({ atLeastNs }) => atLeastNs > delayNs / 5).map(describe)
    return unknownCause([`no single cause accounts for half of ${delay}`, ...shares].join('; '))
  }
  const { state } = total
  const ends = byEnd.filter((one) => one.state === state && one.atLeastNs > 0)
  const [first = total] = ends
  const isOneEnd = first.atLeastNs > delayNs / 2
  const member = isOneEnd ? first.member : null
  const evidence = `${(isOneEnd ? [first] : ends).map(describe).join(', and ')} of ${delay}`
  if (state === 'running' || (state === 'blocked' && first.atLeastNs < BLOCKED_NS_MIN))
    return unknownCause(evidence, member ?? undefined)
  return { kind: state, member, evidence }
}

function shareText(share: number): string {
  return share >= 1 ? 'all' : `at least ${Math.floor(100 * share)} %`
}

/** Adds up the times that have the same key. The largest comes first. */
function totalsOf(
  times: readonly TimeInState[],
  keyOf: (one: TimeInState) => string,
): TimeInState[] {
  return [...Map.groupBy(times, keyOf).values()]
    .map((group) => ({
      ...(group[0] as TimeInState),
      atLeastNs: group.reduce((sum, { atLeastNs }) => sum + Math.max(0, atLeastNs), 0),
    }))
    .sort((one, other) => other.atLeastNs - one.atLeastNs)
}
