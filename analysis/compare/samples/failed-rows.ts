/** What the failed rows of a benchmark mean for its series. */
import { plural } from '../../formatting/format.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { Failure } from './row-faults.ts'
import type { Series } from './series.ts'
import { isMost } from './table-column.ts'

/** After so many successes in a row, the failures of a history are over. */
const RECOVERY_RUNS = 5

/** Takes the rows of one benchmark in the order of their runs. */
export class FailedRows {
  readonly #omitsFailures: boolean
  readonly #lines: number[] = []
  #first: Failure | undefined
  #rows = 0
  #aborted = 0
  #successesSince = 0

  constructor(omitsFailures: boolean) {
    this.#omitsFailures = omitsFailures
  }

  /** Undefined for a run that succeeded. */
  add(failure: Failure | undefined): void {
    this.#rows += 1
    this.#successesSince = failure ? 0 : this.#successesSince + 1
    if (failure === undefined) return
    this.#first ??= failure
    this.#lines.push(failure.line)
    if (failure.isCertain && !failure.isPartial) this.#aborted += 1
  }

  /** Undefined if there is nothing for the user to correct. */
  problem(): string | undefined {
    if (this.#first === undefined || this.#hasRecovered()) return undefined
    const { line, text, isCertain } = this.#first
    const where = `in ${plural(this.#lines.length, 'row')}, first in line ${line} (${text})`
    return isCertain
      ? `a failure is reported ${where}`
      : `the outcome is unknown ${where}. Write ok for a success`
  }

  marks(): Pick<Series, 'pastFailureLines' | 'hasMostlyFailed'> {
    if (this.#aborted === 0) return {}
    if (this.#hasRecovered()) return { pastFailureLines: this.#lines }
    return this.#aborted > this.#rows / 2 ? { hasMostlyFailed: true } : {}
  }

  #hasRecovered(): boolean {
    const wereLeftOut = this.#omitsFailures && this.#aborted === this.#lines.length
    return wereLeftOut && this.#successesSince >= RECOVERY_RUNS
  }
}

/** For a benchmark's series from files that are one run each. */
export function haveMostlyFailed(runs: readonly Series[]): true | undefined {
  return isMost(runs, (one) => one.hasMostlyFailed) || undefined
}

export function pastFailureNotes(series: readonly Series[]): Finding[] {
  const lines = new Set(series.flatMap(({ pastFailureLines = [] }) => pastFailureLines))
  const [first] = [...lines].sort((a, b) => a - b)
  return when(
    lines.size > 0,
    'past-failures',
    `the history leaves out ${plural(lines.size, 'earlier run')} that failed (${lines.size > 1 ? 'first in ' : ''}line ${first})`,
    null,
  )
}
