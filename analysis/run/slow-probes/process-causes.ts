/**
 * Finds a slow probe's cause in readings of /proc, for members that do not report on their own threads.
 *
 * The readings are much further apart than a delay is long, and add up all threads. Their totals can only rule a cause
 * out, since a process that ran for 1 ms in all was not busy for 20 ms. They never explain a probe: half a second of short
 * waits adds up to any delay. What can is the mean length of one wait. Garbage collection looks like any other work, so
 * neither is ever named.
 */
import { formatDuration } from '../../formatting/format.ts'
import {
  BLOCKED_NS_MIN,
  type Period,
  type ProcessInterval,
  unknownCause,
} from '../../metrics/latency/cause-observations.ts'
import type { TimedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { SlowCause } from '../../records/slow-cause.ts'

export type SampledMember = {
  readonly member: string
  /** The intervals that cover the time in which it may have delayed the probe. */
  readonly intervals: readonly ProcessInterval[]
}

/** A timer can wake one sleeping thread by chance. */
const WOKEN_SLEEPERS_MIN = 2

/** A pause, if a reading within `window` found the member stopped. */
export function seenStopped(
  { member, intervals }: SampledMember,
  window: Period,
  nouns: TimedNouns,
): SlowCause | undefined {
  const isSeen = intervals.some(
    ({ isStopped, toNs }) => isStopped && window.fromNs <= toNs && toNs <= window.toNs,
  )
  if (!isSeen) return undefined
  return {
    kind: 'pause',
    member,
    evidence: `/proc showed ${member} as stopped during the ${nouns.probe}`,
  }
}

/**
 * `members` are all that may have caused a delay of `delayNs` within `window`. `isNetworkRuledOut`: the delay is known
 * to have arisen in one of them.
 */
export function causeInProcesses(
  members: readonly SampledMember[],
  window: Period,
  delayNs: number,
  isNetworkRuledOut: boolean,
  nouns: TimedNouns,
): SlowCause {
  const stopped = members
    .map((one) => seenStopped(one, window, nouns))
    .find((one) => one !== undefined)
  if (stopped !== undefined) return stopped
  const uses = members.map(useOf)
  const suspects = uses.filter((use) => use.wasSignalled || use.ranNs + use.waitedNs >= delayNs / 2)
  const readings = `in the readings of /proc around the delay, which cover more than this ${nouns.probe}, ${uses.map(describe).join(', and ')}`
  // If only one member can have caused the delay, it need not have used a CPU for that.
  const [suspect, ...others] = uses.length === 1 ? uses : suspects
  if (suspect === undefined) return unknownCause(`${readings}, which is too little to explain it`)
  if (others.length > 0 || !isNetworkRuledOut) return unknownCause(readings)

  const { member, ranNs, waitedNs, slices, wasSignalled, mayHaveStopped } = suspect
  if (ranNs + waitedNs < delayNs / 2) {
    // The timers of a few threads wake them all too, and nobody stops a process so briefly.
    if (wasSignalled && delayNs >= BLOCKED_NS_MIN) {
      const evidence = `${readings}; all of its threads were woken, as by a stop signal`
      return { kind: 'pause', member, evidence }
    }
    // A stop wakes every thread. In a process with one thread, so does anything else.
    if (mayHaveStopped) return unknownCause(`${readings}, so it was blocked or stopped`, member)
    const evidence = `${readings}, so it was blocked for the rest, or its virtual CPU was not running`
    return delayNs - ranNs - waitedNs < BLOCKED_NS_MIN
      ? unknownCause(evidence, member)
      : { kind: 'blocked', member, evidence }
  }
  const meanWaitNs = waitedNs / Math.max(1, slices)
  if (!wasSignalled && ranNs < delayNs / 2 && meanWaitNs >= delayNs / 2) {
    const evidence = `${readings}, and a single wait took ${formatDuration(meanWaitNs / 1e9)} on average`
    return { kind: 'cpu-wait', member, evidence }
  }
  const isWork = ranNs >= delayNs / 2 && waitedNs < delayNs / 2
  const limit = isWork
    ? 'cannot tell a busy thread from garbage collection'
    : `does not show how much of that fell within the ${nouns.probe}`
  const evidence = `${readings}; /proc ${limit}`
  return unknownCause(evidence, uses.length === 1 ? member : undefined)
}

type CpuUse = Pick<ProcessInterval, 'ranNs' | 'waitedNs' | 'slices'> & {
  readonly member: string
  readonly wasSignalled: boolean
  readonly mayHaveStopped: boolean
}

function useOf({ member, intervals }: SampledMember): CpuUse {
  const total = (key: 'ranNs' | 'waitedNs' | 'slices'): number =>
    intervals.reduce((sum, interval) => sum + interval[key], 0)
  return {
    member,
    ranNs: total('ranNs'),
    waitedNs: total('waitedNs'),
    slices: total('slices'),
    wasSignalled: intervals.some(({ wokenSleepers }) => wokenSleepers >= WOKEN_SLEEPERS_MIN),
    mayHaveStopped: intervals.some(({ hasWokenAll, isStopped }) => hasWokenAll || isStopped),
  }
}

function describe({ member, ranNs, waitedNs }: CpuUse): string {
  const [ran, waited] = [ranNs, waitedNs].map((ns) => formatDuration(ns / 1e9))
  return `${member} ran for ${ran} and waited for a CPU for ${waited}`
}
