/**
 * The disk budget for raw captures. A quarter is available at once and the rest accrues over time, so a run that
 * exceeds it keeps samples of every period. Per-probe lines leave a reserve for rare events.
 */

import { formatBytes } from '../../../analysis/formatting/format.ts'
import { type RunOptions, TRACES_BYTES_MAX } from '../run-options.ts'

const INITIAL_SHARE = 0.25
const BULK_SHARE = 0.9

/** Bytes that one probe cycle of our agent adds to the event lines and to the spans. */
const LINE_BYTES = 270
const SPAN_BYTES = 1900

export class CaptureBudget {
  readonly #bytesMax: number
  readonly #plannedMs: number | undefined
  #keptBytes = 0
  #droppedBytes = 0

  /** Without `plannedMs`, the whole budget is available at once. */
  constructor(bytesMax: number, plannedMs: number | undefined) {
    this.#bytesMax = bytesMax
    this.#plannedMs = plannedMs
  }

  /** Reserves space for a line, and returns whether it fits. */
  take(line: string, isBulk: boolean, elapsedMs: number): boolean {
    const bytes = Buffer.byteLength(line) + 1
    const elapsedShare =
      this.#plannedMs === undefined ? 1 : Math.min(1, elapsedMs / this.#plannedMs)
    const share = (INITIAL_SHARE + (1 - INITIAL_SHARE) * elapsedShare) * (isBulk ? BULK_SHARE : 1)
    const fits = this.#keptBytes + bytes <= this.#bytesMax * share
    if (fits) this.#keptBytes += bytes
    else this.#droppedBytes += bytes
    return fits
  }

  /** The share of all bytes that was dropped. */
  get leftOutShare(): number {
    const bytes = this.#keptBytes + this.#droppedBytes
    return bytes === 0 ? 0 : this.#droppedBytes / bytes
  }
}

/** The advance notice for a run that will exceed its budget. */
export function budgetNote(options: RunOptions): string | undefined {
  const { nodes, durationMs, protocol, spans, tracesBytesMax = TRACES_BYTES_MAX } = options
  const cycles = nodes * (durationMs / protocol.probeIntervalMs)
  const bytes = cycles * (LINE_BYTES + (spans ? SPAN_BYTES : 0))
  if (bytes <= tracesBytesMax) return undefined
  return `raw captures of this run would take about ${formatBytes(bytes)}: ${formatBytes(tracesBytesMax)} are kept, sampled evenly over the run (--traces-max)`
}
