/**
 * What raw captures may take on disk. A run that makes more keeps a part of it from every stretch of its time:
 * at first there is some room at once, then more as time goes by. What is written for every probe cycle leaves
 * some of it to what agents say rarely.
 */

import { formatBytes } from '../../../analysis/figures/format.ts'
import { type RunOptions, TRACES_BYTES_MAX } from '../run-options.ts'

const AT_ONCE_SHARE = 0.25
const BULK_SHARE = 0.9

/** What a probe cycle of our agents makes: its rows in lines, and its spans. */
const LINE_BYTES = 270
const SPAN_BYTES = 1900

export class CaptureRoom {
  readonly #bytesMax: number
  readonly #plannedMs: number | undefined
  #takenBytes = 0
  #leftOutBytes = 0

  /** `isPlanned`: it is known how long the run takes. */
  static of(
    { tracesBytesMax = TRACES_BYTES_MAX, ...options }: RunOptions,
    isPlanned: boolean,
  ): CaptureRoom {
    const plannedMs = options.warmupMs + options.durationMs
    return new CaptureRoom(tracesBytesMax, isPlanned ? plannedMs : undefined)
  }

  /** Without `plannedMs`, because nobody knows how long it takes, all of the room is there at once. */
  constructor(bytesMax: number, plannedMs: number | undefined) {
    this.#bytesMax = bytesMax
    this.#plannedMs = plannedMs
  }

  /** Whether there is room for a line; then it is taken. */
  take(line: string, isBulk: boolean, elapsedMs: number): boolean {
    const bytes = Buffer.byteLength(line) + 1
    const passed = this.#plannedMs === undefined ? 1 : Math.min(1, elapsedMs / this.#plannedMs)
    const share = (AT_ONCE_SHARE + (1 - AT_ONCE_SHARE) * passed) * (isBulk ? BULK_SHARE : 1)
    const fits = this.#takenBytes + bytes <= this.#bytesMax * share
    if (fits) this.#takenBytes += bytes
    else this.#leftOutBytes += bytes
    return fits
  }

  /** Of everything, the share that was left out. */
  get leftOutShare(): number {
    const bytes = this.#takenBytes + this.#leftOutBytes
    return bytes === 0 ? 0 : this.#leftOutBytes / bytes
  }
}

/** What to tell beforehand of a run that will make more than it may keep. */
export function roomNote(options: RunOptions): string | undefined {
  const { nodes, durationMs, protocol, spans, tracesBytesMax = TRACES_BYTES_MAX } = options
  const cycles = nodes * (durationMs / protocol.probeIntervalMs)
  const bytes = cycles * (LINE_BYTES + (spans ? SPAN_BYTES : 0))
  if (bytes <= tracesBytesMax) return undefined
  return `raw captures of this run would take about ${formatBytes(bytes)}: ${formatBytes(tracesBytesMax)} are kept, sampled evenly over the run (--traces-max)`
}
