/** Separates the reports of Go's race detector from a member's log. The member keeps running after a report. */

/** The code of the `error` event that holds a whole report. */
export const RACE_CODE = 'swimbench.race'

const START = 'WARNING: DATA RACE'
const RULE = '='.repeat(18)
/** Other goroutines may log in the middle of a report. */
const REPORT_LINE = /^(?:$| {2}|Goroutine \d|(?:Previous )?(?:atomic )?(?:read|write) at 0x)/i
const SUMMARY = /^Found \d+ data race\(s\)$/
/** The detector may print thousands of frames for one access. */
const STACK_LINES_MAX = 60
const LINES_MAX = 500

export class RaceReader {
  readonly #onReport: (report: string) => void
  #lines: string[] | undefined
  #stackLines = 0

  constructor(onReport: (report: string) => void) {
    this.#onReport = onReport
  }

  /** Returns whether the line is the race detector's. */
  take(line: string): boolean {
    if (line === START) this.#lines = []
    else if (this.#lines === undefined) return line === RULE || SUMMARY.test(line)
    else if (line !== RULE && !REPORT_LINE.test(line)) return false
    this.#stackLines = line.startsWith(' ') ? this.#stackLines + 1 : 0
    if (line === RULE) {
      this.#onReport(this.#lines.join('\n'))
      this.#lines = undefined
    } else if (this.#stackLines <= STACK_LINES_MAX && this.#lines.length < LINES_MAX) {
      this.#lines.push(line)
    }
    return true
  }
}

export function withoutRaces(output: string): string {
  const reader = new RaceReader(() => {})
  return output
    .split('\n')
    .filter((line) => !reader.take(line))
    .join('\n')
}
