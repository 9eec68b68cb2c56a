/** The periodic update sent to the live page. */
export type LiveUpdate = {
  readonly html: string
  /** Seconds until the planned end of the measurement, if it has one. */
  readonly remainingS?: number | undefined
  readonly charts: Readonly<Record<string, unknown>>
  readonly members: readonly { readonly address: string; readonly isRunning: boolean }[]
  /** Active faults that can be reverted. */
  readonly underWay: readonly {
    readonly id: number
    /** Identifies the fault by kind and target; unique among active faults. */
    readonly what: string
    /** The amount of loss or delay. */
    readonly amount?: number
    readonly text: string
    readonly undo: string
  }[]
}
