/** Turns samples whose times are known into a profile of some periods, as `perf-script.ts` does for perf's recordings. */

import type { Profile, ProfileKind, Tier } from '../../stacks/profile.ts'
import { type FrameInput, ProfileBuilder } from '../../stacks/profile-builder.ts'
import { firstWhere } from '../../statistics/first-where.ts'
import type { Period } from './perf-script.ts'

export type TimedSample = {
  /** The kernel's id of the thread. */
  readonly tid: number
  /** On the clock of the periods. */
  readonly atS: number
  /** The time that the sample stands for. It counts in full even in a shorter period, because most of those get no sample. */
  readonly weightS: number
  /** Outermost frame first. */
  readonly stack: readonly (FrameInput & { readonly tier?: Tier | undefined })[]
}

/** Replaces one thread's samples in a period, which are in order of time. `previous` is its last one before the period. */
export type Reweigh<Sample> = (
  inside: readonly Sample[],
  period: Period,
  previous: Sample | undefined,
) => readonly TimedSample[]

/**
 * Period n, counted from 1, becomes the thread with tid n, unless it has no samples. A period includes its start but not its
 * end. Periods may overlap, and neither list needs to be sorted.
 */
export function periodProfile<Sample extends TimedSample>(
  kind: ProfileKind,
  samples: Iterable<Sample>,
  periods: readonly Period[],
  reweigh: Reweigh<Sample> = (inside) => inside,
): Profile {
  const byThread = Map.groupBy(samples, ({ tid }) => tid)
  for (const ofThread of byThread.values()) ofThread.sort((a, b) => a.atS - b.atS)
  const builder = new ProfileBuilder(kind)
  for (const [index, period] of periods.entries()) {
    for (const tid of period.tids) {
      const ofThread = byThread.get(tid) ?? []
      const first = countBefore(ofThread, period.fromS)
      const inside = ofThread.slice(first, countBefore(ofThread, period.toS))
      for (const { stack, weightS } of reweigh(inside, period, ofThread[first - 1])) {
        const frames = stack.map((frame) => builder.sampledFrame({ tier: undefined, ...frame }, 1))
        const thread = builder.thread('', index + 1)
        thread.hit(thread.stack(frames), weightS, 1)
      }
    }
  }
  return builder.build({ title: '', unit: 'seconds', counts: 'samples', durationS: undefined })
}

function countBefore(sorted: readonly TimedSample[], timeS: number): number {
  return firstWhere(0, sorted.length, (at) => (sorted[at] as TimedSample).atS >= timeS)
}
