/** The marks with which a run of the random case records what became of its schedule. */
import type { Mark } from '../../records/timeline.ts'
import type { Schedule, Step } from './schedule.ts'

export const RANDOM_MARKS = {
  /** A step has taken effect. Its kind follows. */
  step: 'step:',
  /** A step could not take effect. Its index and the reason follow, as in `skipped:2:member 1 is not running`. */
  skipped: 'skipped:',
  /** All steps have ended. */
  healed: 'healed',
} as const

type Marked = { readonly marks?: readonly Mark[] | undefined }

export type SkippedStep = {
  /** The step's position in the schedule, from 0. */
  readonly index: number
  readonly step: Step
  readonly reason: string
}

export function healedAtS({ marks }: Marked): number | undefined {
  return marks?.find(({ name }) => name === RANDOM_MARKS.healed)?.atS
}

export function skippedMark(index: number, reason: string): string {
  return `${RANDOM_MARKS.skipped}${index}:${reason}`
}

/** The steps whose time came, and which had no effect. Steps after the early end of a run are not among them. */
export function skippedSteps({ marks = [] }: Marked, { steps }: Schedule): SkippedStep[] {
  return steps.flatMap((step, index) => {
    const prefix = skippedMark(index, '')
    const mark = marks.find(({ name }) => name.startsWith(prefix))
    return mark === undefined ? [] : { index, step, reason: mark.name.slice(prefix.length) }
  })
}
