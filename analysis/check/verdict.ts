/** The input and the result of judging one expectation. */
import type { Pair } from '../metrics/detection/member-lists.ts'
import type { Mark, Timeline } from '../records/timeline.ts'
import type { Limits } from './limits.ts'

/** A case up to `endS`, either stored or still running. */
export type History = Timeline & { readonly marks: readonly Mark[]; readonly endS: number }

/** The names of marks other than expectations. */
export const MARKS = {
  /** Ends the period of the preceding expectation. */
  end: 'end',
  /** From now on, these members may declare others dead and be declared dead. */
  affected: 'affected',
  /** The scenario ran to its end. */
  finished: 'finished',
} as const

/** The time during which an expectation applies, and the members that it is about. */
export type Period = {
  readonly members: readonly string[]
  readonly fromS: number
  readonly toS: number
}

export type ExpectationResult = {
  /** `pending`: the period is too short to decide. */
  readonly state: 'met' | 'violated' | 'pending'
  readonly expected: string
  readonly observed: string
  /** When it was decided. */
  readonly atS: number
  /** The views that show a violation. */
  readonly pairs?: readonly Pair[]
}

export type Expectation = (history: History, period: Period, limits: Limits) => ExpectationResult
