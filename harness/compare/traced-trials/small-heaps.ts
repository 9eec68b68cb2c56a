/** Reads the memory of a Go program, in clusters that collect their garbage often. */
import type { Context } from '../../measurements/experiment/engine.ts'
import { SMALL_HEAPS } from './launches.ts'
import type { MemoryWatch } from './memory-watch.ts'
import type { Tracing } from './tracing.ts'
import { runUntimedRound, type TracedSides, type UntimedRound } from './untimed-round.ts'

/** The clusters go on at least until `notBefore`, so that they do not stop while others are timed. */
type Request = Pick<UntimedRound, 'isSerial' | 'trials' | 'warnings'> & {
  readonly notBefore?: Promise<void>
}

export async function readSmallHeaps(
  tracing: Tracing,
  sides: TracedSides,
  { notBefore, ...round }: Request,
  context: Pick<Context, 'signal' | 'observer'>,
): Promise<void> {
  const watches: MemoryWatch[] = []
  let reading: Promise<void> = Promise.resolve()
  const use: UntimedRound['use'] = async (trial, window, partner) => {
    watches.push(tracing.open(trial, window).memory)
    await partner?.meet('held')
    await notBefore
    if (watches.length > 0) reading = tracing.keepMemory(watches.splice(0), window.signal)
    await reading
  }
  await runUntimedRound(sides, { ...round, suffix: '-memory', launches: SMALL_HEAPS, use }, context)
}
