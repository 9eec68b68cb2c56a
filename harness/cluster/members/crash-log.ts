/** Groups the fatal reports that members survived by signature, and takes the lines of all fatal reports out of the errors. */
import { crashSignature } from '../../../analysis/judgement/signatures/signature.ts'
import type { MemberCrash } from '../../../analysis/records/member-crash.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { SurvivedCrash } from './crash-watch.ts'

const SIGNATURES_MAX = 50

export type LoggedErrors = {
  /** Removes these lines from the errors. */
  forget(lines: readonly string[]): void
}

type Entry = Omit<MemberCrash, 'atS' | 'isOnStop'> & {
  readonly atNs: number
  readonly isOnStop: boolean
}

export class CrashLog {
  readonly #found = new Map<string, Entry>()
  readonly #errors: LoggedErrors

  constructor(errors: LoggedErrors) {
    this.#errors = errors
  }

  take(members: readonly string[], crash: SurvivedCrash): void {
    const { report, lines, atNs, count, logLines, isOnStop } = crash
    const signature = crashSignature(report)
    this.#errors.forget([...logLines.values()])
    const entry = { signature, members: [...members], atNs, count, report, lines, isOnStop }
    const known = this.#found.get(signature)
    if (known === undefined) {
      if (this.#found.size < SIGNATURES_MAX) this.#found.set(signature, entry)
      return
    }
    // Processes hand their reports over when they end, which is not the order in which they printed them.
    this.#found.set(signature, {
      ...(known.atNs <= atNs ? known : entry),
      count: known.count + count,
      isOnStop: known.isOnStop && isOnStop,
    })
  }

  recorded(secondsAt: (atNs: number) => number): Pick<RunRecord, 'crashes'> {
    const crashes = [...this.#found.values()]
      .sort((a, b) => a.atNs - b.atNs)
      .map(({ atNs, isOnStop, ...one }) => ({
        ...one,
        atS: secondsAt(atNs),
        ...(isOnStop && { isOnStop }),
      }))
    return crashes.length > 0 ? { crashes } : {}
  }
}
