/** Finds the system calls whose number or time differs between the sides of the untimed trials. */
import { sum } from 'simple-statistics'
import { tracedMargin } from '../../judgement/margins.ts'
import type { Change } from '../../records/comparison.ts'
import type { Explanation, MemberTrial } from '../../records/explanation.ts'
import { DELAY_PART_MIN } from '../../round-trips/sites.ts'
import { purposeOfCall } from '../../round-trips/wait-purpose.ts'
import {
  allOf,
  difference,
  FAMILY_ALPHA,
  type Levels,
  levelsOf,
  mapSides,
  Rates,
  readingsOf,
  roundingVariance,
  type Sides,
  type UnjudgedChange,
} from './shift.ts'

type Syscalls = NonNullable<MemberTrial['syscalls']>

/**
 * System calls for waits, wake-ups and heap management. Their counts depend on scheduling, which a tracer disturbs, so
 * they get higher thresholds.
 */
const TIMING_DEPENDENT =
  /^(?:futex|epoll_p?wait|p?poll|p?select|(?:clock_)?nanosleep|sched_yield|restart_syscall|rt_sigreturn|tgkill|madvise|mprotect)/

/** The calls of one family do the same job, so a program can use one in place of another. */
const CALL_FAMILIES = [
  /^(?:writev?|send(?:to|m?msg)?)$/,
  /^(?:readv?|recv(?:from|m?msg)?)$/,
  /^(?:epoll_p?wait2?|p?poll|p?select6?|(?:clock_)?nanosleep)$/,
]

/** A thread that idles in a call spends most of its time there. This share allows for one that is busy. */
const IDLE_SHARE_MIN = 1 / 3
/** A send wakes the peer, which can take the sender's CPU. The call then lasts as long as the peer works. */
const SENDING = /^send/
/** strace's two stops add some tens of microseconds to each call, so a smaller change may be the tracer's. */
const TIME_CHANGE_S_MIN = 100e-6

/** The calls whose number has changed, by the time that this adds or saves. Those without a time follow, by their number. */
export function syscallChanges(explanation: Explanation): UnjudgedChange[] {
  const readings = readingsOf(explanation, 'syscalls')
  if (readings === undefined) return []
  const rates = new Rates(readings, explanation)
  // Under load the rates are per second, and the smallest change is that for ten updates.
  const scale = Math.max(1, (explanation.updateRate ?? 0) / 10)
  const names = new Set(allOf(readings).flatMap(({ counts }) => Object.keys(counts)))
  const timed = rates.per === 'cycle' ? timedCalls(readings) : []
  const changes = [...names].flatMap((name): UnjudgedChange[] => {
    const levels = rates.shift(({ counts }) => counts[name] ?? 0, {
      alpha: FAMILY_ALPHA / names.size,
      threshold: (lower) => tracedMargin(kindOfCall(name), lower, scale),
      varianceMin: () => roundingVariance(rates.exposure),
    })
    if (levels === undefined) return []
    const time = timed.includes(name) && { timeS: levelsOf(rates.of(timeIn(name))) }
    return [{ kind: 'syscall', name, ...levels, unit: 'count', per: rates.per, ...time }]
  })
  const sizeOf = (levels?: Levels): number => (levels ? Math.abs(difference(levels)) : 0)
  return changes
    .filter((change) => !isReplacement(change, changes, scale))
    .sort((a, b) => sizeOf(b.timeS) - sizeOf(a.timeS) || sizeOf(b) - sizeOf(a))
}

/**
 * The calls whose time per probe cycle accounts for a good part of a change in the RTT, whether or not their number has changed.
 * A tracer's times are too noisy to establish a regression by themselves, so they only explain one. The largest comes first.
 */
export function callTimeChanges(explanation: Explanation, rttChangeS: number): Change[] {
  const readings = readingsOf(explanation, 'syscalls')
  const rates = readings && new Rates(readings)
  if (readings === undefined || rates?.per !== 'cycle') return []
  const names = timedCalls(readings).filter((name) => !SENDING.test(name))
  const changeMinS = Math.max(TIME_CHANGE_S_MIN, DELAY_PART_MIN * Math.abs(rttChangeS))
  const verdict = rttChangeS > 0 ? 'regression' : 'improvement'
  return names
    .flatMap((name): Change[] => {
      const levels = rates.shift(timeIn(name), {
        alpha: FAMILY_ALPHA,
        threshold: (lower) => Math.max(changeMinS, lower / 2),
      })
      if (levels === undefined || difference(levels) * rttChangeS < 0) return []
      return [{ kind: 'syscall', name, ...levels, unit: 'seconds', per: 'cycle', verdict }]
    })
    .sort((a, b) => Math.abs(difference(b)) - Math.abs(difference(a)))
}

function timeIn(name: string): (reading: Syscalls) => number {
  return ({ timesS }) => timesS?.[name] ?? 0
}

/** The calls in which no thread idles. The time of the others says only how little there was to do. */
function timedCalls(readings: Sides<Syscalls>): string[] {
  const names = new Set(allOf(readings).flatMap(({ timesS = {} }) => Object.keys(timesS)))
  return [...names].filter((name) => {
    const shares = levelsOf(mapSides(readings, (one) => timeIn(name)(one) / one.durationS))
    return (
      purposeOfCall(name) === 'disk' || Math.max(shares.base, shares.candidate) < IDLE_SHARE_MIN
    )
  })
}

/** Whether the call only took the place of others of its family, or gave way to them, as `sendto` does for `write`. */
function isReplacement(
  change: UnjudgedChange,
  all: readonly UnjudgedChange[],
  scale: number,
): boolean {
  const family = CALL_FAMILIES.find((pattern) => pattern.test(change.name))
  const related = all.filter(({ name }) => family?.test(name))
  const signOf = ({ base, candidate }: Levels): number => Math.sign(candidate - base)
  if (related.every((other) => signOf(other) === signOf(change))) return false
  const base = sum(related.map((one) => one.base))
  const candidate = sum(related.map((one) => one.candidate))
  const margin = tracedMargin(kindOfCall(change.name), Math.min(base, candidate), scale)
  // The sum has the noise of all its calls, and has not been tested for significance.
  const netMin = Math.max(margin, Math.abs(change.candidate - change.base) / 4)
  return signOf(change) * (candidate - base) < netMin
}

function kindOfCall(name: string): 'waits' | 'syscalls' {
  return TIMING_DEPENDENT.test(name) ? 'waits' : 'syscalls'
}
