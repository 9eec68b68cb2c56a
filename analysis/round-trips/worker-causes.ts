/**
 * Gives the work of a thread pool or a child process to the function that asked for it. Such work has none of the program's
 * functions in its stack, or no stack at all: Node's profiler sees only the threads that run JavaScript.
 */
import { sum } from 'simple-statistics'
import type { Frame } from '../stacks/profile.ts'
import { UNSEEN_THREADS } from './handing-stack.ts'
import { isOwn } from './sites.ts'
import type { StackTime, TracedTrip } from './trip-stacks.ts'

/** A script, a shared object or a class. The functions of a child have another executable's name in its place. */
const NOT_AN_EXECUTABLE = /\.\w+$/
/** A profiler that sees a thread misses some of its short steps, but not nearly all of them. */
const SEEN_SHARE_MIN = 0.1
/** In less time, it may have missed all by chance. */
const UNSEEN_S_MIN = 0.01

/** Few round trips have a sample at the moment of the hand-over, so the others get the caller that most of those show. */
export function withWorkersCharged(trips: readonly TracedTrip[]): TracedTrip[] {
  const handed = trips.flatMap(({ times }) => times.filter((time) => time.handedBy !== undefined))
  const known = handed.flatMap(({ handedBy = [] }) => (handedBy.length > 0 ? [handedBy] : []))
  const callers = Map.groupBy(known, (stack) => stack.findLast(isOwn)?.name)
  const [usual = []] = [...callers.values()].find(({ length }) => length > known.length / 2) ?? []
  const timeOf = (times: readonly StackTime[]): number => sum(times.map(({ timeS }) => timeS))
  const unseenS = timeOf(handed.filter(isUnseen))
  const isBlind = unseenS >= Math.max(UNSEEN_S_MIN, (1 - SEEN_SHARE_MIN) * timeOf(handed))
  const charged = (time: StackTime): StackTime | [] => {
    if (time.handedBy === undefined) return time
    if (isUnseen(time) && !isBlind) return []
    const cause = time.handedBy.length > 0 ? time.handedBy : usual
    const { file } = cause.findLast(isOwn) ?? {}
    const isOfProgram = (frame: Frame): boolean =>
      isOwn(frame) && (frame.file === file || NOT_AN_EXECUTABLE.test(frame.file))
    return file === undefined || time.stack.some(isOfProgram) ? time : { ...time, stack: cause }
  }
  return trips.map((trip) => ({ ...trip, times: trip.times.flatMap(charged) }))
}

function isUnseen({ stack }: StackTime): boolean {
  return stack[0] === UNSEEN_THREADS
}
