/**
 * A run's probe cycles in columnar form. Times are seconds since the start of the measurement; missing acks are
 * NaN. In a long run, one row may represent several cycles with the same outcome.
 */
export type ProbeTable = {
  /** Names that `agent` and `target` index into. */
  readonly addresses: readonly string[]
  readonly length: number
  readonly agent: Uint16Array | Uint32Array
  readonly target: Uint16Array | Uint32Array
  readonly intendedAtS: Float64Array
  readonly sentAtS: Float64Array
  /** Time from the ping to the first ack, direct or indirect; NaN after a timeout. See `rttOf`. */
  readonly answerS: Float64Array
  /** Index into `PROBE_OUTCOMES`. */
  readonly outcome: Uint8Array
  /** Number of cycles that the row represents. */
  readonly cycles: Uint32Array
}

/**
 * How a probe cycle can end, as records name it: the same words as in the agent contract, which analysis
 * cannot import. test/agent/protocol/event.test.ts fails when the two lists differ.
 */
export const PROBE_OUTCOMES = ['acked', 'acked-indirect', 'timed-out'] as const

export type ProbeOutcome = (typeof PROBE_OUTCOMES)[number]

/** One row of a `ProbeTable`. */
export type ProbeCycle = {
  readonly agent: string
  readonly target: string
  readonly intendedAtS: number
  readonly sentAtS: number
  /** NaN when the cycle timed out. */
  readonly answerS: number
  readonly outcome: ProbeOutcome
}

const ACKED = PROBE_OUTCOMES.indexOf('acked')

export function cycleAt(table: ProbeTable, row: number): ProbeCycle {
  return {
    agent: table.addresses[table.agent[row] as number] as string,
    target: table.addresses[table.target[row] as number] as string,
    intendedAtS: table.intendedAtS[row] as number,
    sentAtS: table.sentAtS[row] as number,
    answerS: table.answerS[row] as number,
    outcome: PROBE_OUTCOMES[table.outcome[row] as number] as ProbeOutcome,
  }
}

/** The RTT of a row; NaN without a direct ack. */
export function rttOf({ outcome, answerS }: ProbeTable, row: number): number {
  return outcome[row] === ACKED ? (answerS[row] as number) : Number.NaN
}

/** Indexes of the rows with the given outcome, in order. */
export function rowsWith({ outcome }: ProbeTable, wanted: ProbeOutcome): number[] {
  const index = PROBE_OUTCOMES.indexOf(wanted)
  const rows: number[] = []
  for (let row = 0; row < outcome.length; row += 1) if (outcome[row] === index) rows.push(row)
  return rows
}

/** Number of cycles with the given outcome. */
export function cyclesWith(table: ProbeTable, wanted: ProbeOutcome): number {
  return rowsWith(table, wanted).reduce((sum, row) => sum + (table.cycles[row] as number), 0)
}
