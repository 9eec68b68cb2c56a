/**
 * Collects the protocol thread's garbage at moments that are unrelated to its round trips.
 *
 * V8 collects the young generation when an allocation fills it to 80 %. An agent allocates only while it sends or
 * answers, so that collection would start in the middle of a round trip, and take several times as long as one. This
 * collects a little earlier, from an alarm of its own. It meets a round trip only by coincidence: at one probe a second,
 * about once in a thousand times. Such collections are reported like any other.
 * To check: `npm run bench -- start-up --only probes`.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { Driver } from './driver.ts'

export interface Heap {
  /** How full the young generation is, from 0 to 1. */
  youngShare(): number
  collect(type: 'minor' | 'major'): void
}

/**
 * An idle agent allocates about 1 % of its young generation per second, so it stays below V8's limit until the next
 * check. If a busy one does not, V8 collects as usual.
 */
const SHARE_MAX = 0.6
/** The time between checks is random, so that they cannot keep step with a member's probes. */
const CHECK_MS = { min: 4000, max: 6000 }

/** The heap of the calling thread. */
export function ownHeap(): Heap {
  // `gc` exists only in contexts that are created after the flag is set. Without it, V8 collects as usual.
  setFlagsFromString('--expose-gc')
  const gc: ((options: { type: 'minor' | 'major' }) => void) | undefined =
    runInNewContext('globalThis.gc')
  return {
    youngShare() {
      const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')
      if (young === undefined) return 0
      return young.space_used_size / (young.space_used_size + young.space_available_size)
    },
    collect: (type) => gc?.({ type }),
  }
}

/** Begins with an empty young generation, and checks it until the returned function is called. */
export function collectBetweenProbes(
  heap: Heap,
  driver: Pick<Driver, 'alarm' | 'clock'>,
  random: () => number,
): () => void {
  const checkLater = (): void =>
    alarm.set(driver.clock.nowMs() + CHECK_MS.min + random() * (CHECK_MS.max - CHECK_MS.min))
  const alarm = driver.alarm(() => {
    if (heap.youngShare() >= SHARE_MAX) heap.collect('minor')
    checkLater()
  })
  // An object leaves the young generation when it survives its second collection.
  heap.collect('minor')
  heap.collect('minor')
  checkLater()
  return () => alarm.set(Number.POSITIVE_INFINITY)
}
