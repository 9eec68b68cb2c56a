/**
 * Finds a removal of a running member that no step of the schedule explains. The deadlines after healing miss a member
 * that freezes by itself and recovers, and one whose wrong list is cured by its restart.
 *
 * Gossip carries the effect of a fault to members that it never touched, and long after its end. Only the time before
 * the first step that could cause a removal therefore counts.
 */
import { firstRemoval } from '../../metrics/detection/member-lists.ts'
import { type History, MARKS } from '../verdict.ts'
import type { Schedule, Step } from './schedule.ts'

/** Below these, no failure detector has a reason to give up on a peer. */
const HARMLESS_MAX = { delayMs: 20, updatesPerS: 50, updateBytesPerS: 10_000 }
const QUIET_PACES = 2

export function unexplainedRemoval(history: History, { steps }: Schedule): string | undefined {
  const markedS = (name: string) => history.marks.find((mark) => mark.name === name)?.atS
  const [formedS, begunS] = [markedS(MARKS.end), markedS(MARKS.affected)]
  if (formedS === undefined || begunS === undefined) return undefined
  const harmfulMs = steps.filter((step) => !isHarmless(step)).map(({ atMs }) => atMs)
  const removal = firstRemoval(history, formedS, begunS + Math.min(...harmfulMs) / 1000)
  return removal && `${removal.agent} removed ${removal.member}`
}

/** The schedule with time before its first step, in which a frozen member would be declared dead. */
export function withQuietStart(schedule: Schedule, paceMs: number): Schedule {
  const quietMs = Math.round(QUIET_PACES * paceMs)
  return { ...schedule, steps: schedule.steps.map((one) => ({ ...one, atMs: one.atMs + quietMs })) }
}

function isHarmless({ kind, amount = 0, bytes = 0, forMs }: Step): boolean {
  if (kind === 'delay') return amount <= HARMLESS_MAX.delayMs
  if (kind !== 'updates') return kind === 'duplicates'
  const perS = (1000 * amount) / forMs
  return perS <= HARMLESS_MAX.updatesPerS && perS * bytes <= HARMLESS_MAX.updateBytesPerS
}
