/**
 * Recognizes the functions that must not be named as the cause of a change. An event loop is above nearly all that its thread does,
 * so its time moves with every edit, and most of all with one that adds or removes a thread.
 */
import { waitOf } from '../../profiles/metrics/activities.ts'
import { loopsAmong } from '../../profiles/round-trips/fixed-costs.ts'
import type { Explanation } from '../../records/explanation.ts'
import { isEntryPoint } from '../../round-trips/sites.ts'
import type { Frame } from '../../stacks/profile.ts'

type Stack = readonly Frame[]

/** Tokio's functions for timers and for waking tasks are parts of its loop, although nothing in a stack shows that. */
const EXECUTOR = /^<?(?:tokio::runtime|mio::(?:poll|waker|sys))::/
const UNSTORED = { line: 0, isWaiting: false, tiers: {} }

export function framesOf({ frames }: Pick<Explanation, 'frames'>): Frame[] {
  return frames.map((one) => ({ ...one, ...UNSTORED }))
}

/** The program's receive loop, the executor that drives it, and the functions of a library in which a thread waits for packets. */
export function eventLoopTest(
  stacks: readonly Stack[],
  isOwn: (frame: Frame) => boolean,
): (frame: Frame) => boolean {
  const { isLoop, receives } = loopsAmong(stacks, isOwn)
  const ofLibraries = new Set(
    stacks
      .filter((stack) => stack.filter(isOwn).every(isEntryPoint) && receives(stack))
      .flatMap((stack) => stack.filter(({ layer }) => layer === 'library'))
      .map(({ name }) => name),
  )
  return (frame) =>
    isEntryPoint(frame) || isLoop(frame) || EXECUTOR.test(frame.name) || ofLibraries.has(frame.name)
}

/** Whether the sample is of putting a thread to sleep or of waking one. */
export function isScheduling(stack: Stack): boolean {
  const innermost = stack.findLast(({ layer }) => layer === 'own' || layer === 'library')
  return EXECUTOR.test(innermost?.name ?? '') || stack.some((frame) => waitOf(frame) !== undefined)
}
