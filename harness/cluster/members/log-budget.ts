/** Limits the log lines that are kept of one process, so that a flood costs bounded CPU time, memory and disk. */

const BURST_CHARS = 1024 * 1024
/** A member may log a line or two about each scripted peer, and learns all of them at once. */
const BURST_CHARS_PER_PEER = 256
const CHARS_PER_MS = 64
/** Reading a line has a fixed cost too. */
const LINE_CHARS = { min: 64, max: 8192 }
const SHAPE_CHARS = 120
const SHAPES_MAX = 200

/** A cheap approximation of a line's signature. */
export function shapeOf(line: string): string {
  return line.replace(/\d+/g, '')
}

export class LogBudget {
  /** The number of lines that were refused. */
  cut = 0
  readonly #burstChars: number
  #chars: number
  #refilledAtMs: number | undefined
  readonly #shapes = new Set<string>()

  constructor(scriptedPeers = 0) {
    this.#burstChars = BURST_CHARS + scriptedPeers * BURST_CHARS_PER_PEER
    this.#chars = this.#burstChars
  }

  /** Returns the line, shortened if necessary, or undefined if it is over the budget. */
  admit(line: string, nowMs = performance.now()): string | undefined {
    const earned = (nowMs - (this.#refilledAtMs ?? nowMs)) * CHARS_PER_MS
    this.#chars = Math.min(this.#burstChars, this.#chars + earned)
    this.#refilledAtMs = nowMs
    const kept = line.slice(0, LINE_CHARS.max)
    const cost = Math.max(kept.length, LINE_CHARS.min)
    if (cost <= this.#chars) this.#chars -= cost
    else if (!this.#isNew(kept)) {
      this.cut += 1
      return undefined
    }
    return kept
  }

  /** One line of each shape passes even in a flood, so that a repeated message cannot hide a rare one. */
  #isNew(line: string): boolean {
    const { size } = this.#shapes
    return size < SHAPES_MAX && this.#shapes.add(shapeOf(line.slice(0, SHAPE_CHARS))).size > size
  }
}
