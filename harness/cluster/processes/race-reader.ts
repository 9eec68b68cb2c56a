/** Separates the reports of Go's race detector from a member's log. The member keeps running after a report. */

/** The code of the `error` event that holds a whole report. */
export const RACE_CODE = 'swimbench.race'

const START = 'WARNING: DATA RACE'
const RULE = '='.repeat(18)
/** Other goroutines may log in the middle of a report. */
const REPORT_LINE = /^(?:$| {2}|Goroutine \d|(?:Previous )?(?:atomic )?(?:read|write) at 0x)/i
const SUMMARY = /^Found \d+ data race\(s\)$/
const LINES_MAX = 500

export class RaceReader {
  readonly #onReport: (report: string) => void
  #lines: string[] | undefined

  constructor(onReport: (report: string) => void) {
    this.#onReport = onReport
  }

  /** Returns whether the line is the race detector's. */
  take(line: string): boolean {
    if (line === START) this.#lines = []
    else if (this.#lines === undefined) return line === RULE || SUMMARY.test(line)
    else if (line !== RULE && !REPORT_LINE.test(line)) return false
    if (line === RULE || this.#lines.push(line) >= LINES_MAX) {
      this.#onReport(this.#lines.join('\n'))
      this.#lines = undefined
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
