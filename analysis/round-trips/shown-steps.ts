/** The steps of a round trip as its waterfall and its trace show them. */
import { lengthOf } from '../metrics/latency/cause-observations.ts'
import type { DividedTrip, Step } from './divider.ts'

type ShownStep = Pick<Step, 'role' | 'member' | 'state' | 'fromNs' | 'toNs'>

const STEPS_MAX = 16

/** Joins neighbours that differ only in their thread. Of too many steps, the shortest are left out. */
export function shownSteps({ steps }: DividedTrip): ShownStep[] {
  const joined: ShownStep[] = []
  for (const { role, member, state, fromNs, toNs } of steps) {
    const last = joined.at(-1)
    if (last?.role === role && last.state === state) joined[joined.length - 1] = { ...last, toNs }
    else joined.push({ role, member, state, fromNs, toNs })
  }
  const longest = joined.toSorted((a, b) => lengthOf(b) - lengthOf(a)).slice(0, STEPS_MAX)
  return joined.filter((step) => longest.includes(step))
}
