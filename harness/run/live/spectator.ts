/** The interface between a running cluster and a live display of it. */
import type { LiveDetails, LiveState } from '../../../analysis/run/live/live-state.ts'
import type { Stage } from '../scenarios/scenario.ts'

/** A chart of this many probe cycles takes about 30 ms to draw. */
export const LIVE_PROBES_MAX = 2 ** 14

/** Gives the current state of a running cluster. */
export type LiveSource = {
  /** The time since the display began, by the cluster's clock. */
  nowS(): number
  /** Until the planned end of the measurement; undefined if it has none. */
  remainingS?(): number | undefined
  look(): LiveState
  details(member: string): LiveDetails
}

export interface Spectator {
  /** Present in interactive runs, which the user may end at any time: aborted when they press Finish. */
  readonly finished?: AbortSignal | undefined
  /** Displays `source` until `signal` is aborted. Faults can be injected through `stage`. */
  enter(source: LiveSource, signal: AbortSignal, stage?: Stage): void
}
