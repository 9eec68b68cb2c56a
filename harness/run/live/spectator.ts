/** Who looks at a cluster while it lives, and has a stage of their own for that. */
import type { LiveDetails, LiveState } from '../../../analysis/reports/live/live-state.ts'
import type { Stage } from '../scenarios/scenario.ts'

/** Of so many rows of probe cycles a picture is drawn in some 30 ms. */
export const LIVE_PROBES_MAX = 2 ** 14

/** A cluster that can be looked at. */
export type LiveSource = {
  /** Since it is looked at, by the cluster's own clock. */
  nowS(): number
  /** Until the planned end of the measurement; undefined if it has none. */
  remainingS?(): number | undefined
  look(): LiveState
  details(member: string): LiveDetails
}

export interface Spectator {
  /** Present in interactive runs, which the user may end at any time: aborted when they press Finish. */
  readonly finished?: AbortSignal | undefined
  /** There is something to see until `signal`. `stage`: where something can be done to it. */
  enter(source: LiveSource, signal: AbortSignal, stage?: Stage): void
}
