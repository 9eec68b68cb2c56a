/** The one progress stream of all experiments. The terminal and the library's `onProgress` both consume it. */

import type { Block, Text } from '../../../analysis/documents/document.ts'
import { formatDurationShort } from '../../../analysis/formatting/format.ts'
import type { RunObserver } from '../../run/run-options.ts'

/** Counts groups of trials: the blocks of a comparison, and otherwise single runs. */
export type Position = {
  readonly finished: number
  readonly planned: number
  readonly leftMs: number
}

export type StepView = {
  /** A line that stays on the screen. If a step has no line, only the status is redrawn. */
  readonly line?: Text | ((columns: number) => { readonly heading: string; readonly row: Text })
  /** Interim results for the status. They may be expensive, so the display chooses when to compute them. */
  readonly figures?: (() => readonly Block[]) | undefined
}

export interface ExperimentObserver extends RunObserver {
  note(text: Text): void
  /** The current activity, repeated while it lasts; undefined when it has ended. */
  busy?(text: string | undefined): void
  step(step: Position & StepView): void
}

export function roughly(ms: number): string {
  return formatDurationShort(Math.round(ms / 1000))
}

/** `; about 2m left`, or nothing at the end. */
export function timeLeft({ leftMs }: Position): string {
  return leftMs > 0 ? `; about ${roughly(leftMs)} left` : ''
}
