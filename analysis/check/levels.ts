/** The expectation that descriptors, threads and queues return to their level from before the faults. */
import { formatCount, formatDurationShort } from '../formatting/format.ts'
import type { Expectation, History } from './verdict.ts'

const QUEUE = /queue/i
/** A member's other gauges may grow by design. */
const JUDGED = /^(?:descriptors|threads|goroutines)$|queue/i
/** Pools and connections to further members stay below this. */
const MARGIN = 64
/** Connections that a fault has broken last until their timeout. */
const DEADLINE_S_MIN = 15
/** A level that is still falling after this many deadlines is a backlog, not a leak. */
const DEADLINES_MAX = 3
/** Levels are sampled once a second, so the period need not wait for a sample of its own. */
const SAMPLE_AGE_S_MAX = 1

/** The first sample of each member is the baseline. */
export const released: Expectation = ({ levels = [] }, { fromS, toS }, { repairS }) => {
  const deadlineS = Math.max(DEADLINE_S_MIN, repairS)
  const expected = 'descriptors, threads and queues stop growing, and shrink after the faults'
  const firstS = levels[0]?.atS ?? 0
  const earliestS = Math.max(fromS - SAMPLE_AGE_S_MAX, Math.min(fromS, firstS + 0.5))
  const sampled = levels.filter(({ atS }) => atS >= earliestS && atS <= toS)
  const baseline = levels.filter(({ atS }) => atS < Math.min(fromS, firstS + 0.5))
  const latestS = sampled.at(-1)?.atS
  const latest = sampled.filter(({ atS }) => atS > (latestS ?? toS) - 0.5)
  const excesses = latest.flatMap(({ member, values, atS }) =>
    Object.entries(values).flatMap(([name, level]) => {
      const before = Math.max(...baseline.map((one) => one.values[name] ?? 0))
      if (!JUDGED.test(name) || baseline.length === 0 || level <= before + MARGIN) return []
      const earlier = sampled.findLast((one) => one.member === member && one.atS <= atS - deadlineS)
      return {
        member,
        name,
        level,
        before,
        isStuck: level >= (earlier?.values[name] ?? Infinity) - 2,
      }
    }),
  )
  const stuck = excesses.find(({ isStuck }) => isStuck)
  if (stuck !== undefined) {
    const { member, name, level, before } = stuck
    const observed = `after ${formatDurationShort(deadlineS)}, ${member} still had ${formatCount(level)} ${name}, up from ${formatCount(before)}`
    return {
      state: 'violated',
      expected: `${name} returns to its level from before the faults`,
      observed,
      atS: toS,
    }
  }
  // Members without any level leave no samples.
  const isSampled = latestS !== undefined || baseline.length === 0
  const isOver = (isSampled && excesses.length === 0) || toS - fromS > DEADLINES_MAX * deadlineS
  return { state: isOver ? 'met' : 'pending', expected, observed: 'no leak', atS: toS }
}

/** The messages that waited in the queues of each member at the last samples up to `atS`. Members without such a gauge are left out. */
export function queuedBy({ levels = [] }: History, atS: number): number[] {
  const latestS = levels.findLast((sample) => sample.atS <= atS)?.atS ?? atS
  const latest = levels.filter((sample) => sample.atS <= latestS && sample.atS > latestS - 0.5)
  return latest.flatMap(({ values }) => {
    const queues = Object.entries(values).filter(([name]) => QUEUE.test(name))
    return queues.length === 0 ? [] : queues.reduce((sum, [, level]) => sum + level, 0)
  })
}
