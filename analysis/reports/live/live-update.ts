/** What the page of a cluster that lives is sent, again and again. */
export type LiveUpdate = {
  readonly html: string
  /** Seconds until the planned end of the measurement, if it has one. */
  readonly remainingS?: number | undefined
  readonly charts: Readonly<Record<string, unknown>>
  readonly members: readonly { readonly address: string; readonly isRunning: boolean }[]
  /** What was done and can be undone. */
  readonly underWay: readonly {
    readonly id: number
    /** What it is, and of whom: there is one of each at a time. */
    readonly what: string
    /** Of loss and delay. */
    readonly amount?: number
    readonly text: string
    readonly undo: string
  }[]
}
