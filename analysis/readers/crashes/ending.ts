/** Decides which of the reports in a stream ended its process, and which the process survived. */
import type { MemberExit } from '../../records/member-exit.ts'
import { CrashScanner, OTHER_LINES_MAX, type Sighting } from './scanner.ts'

export type ExitStatus = Pick<MemberExit, 'code' | 'signal'>

/** A program that gives up after a caught exception says little more. */
const LINES_AFTER_CAUGHT_MAX = 5
/** A shell or a runtime that passes a signal on exits with 128 plus its number. */
const ENDED_FROM_OUTSIDE: readonly unknown[] = ['SIGINT', 'SIGKILL', 'SIGTERM', 130, 137, 143]

export class ReportSequence {
  readonly #scanner = new CrashScanner((sighting) => this.#add(sighting))
  readonly #onSurvived: (sighting: Sighting) => void
  readonly #isExpected: (sighting: Sighting) => boolean
  /** Only the last report can have ended the process. */
  #last: Sighting | undefined
  #lastCaught: Sighting | undefined
  /** A traceback of Python's main thread that another report has followed. */
  #ofMainThread: Sighting | undefined

  /**
   * `onSurvived` gets each fatal report that did not end the process. A sequel is normally part of the report before
   * it, but after one that `isExpected` it is a crash of its own.
   */
  constructor(
    onSurvived: (sighting: Sighting) => void = () => {},
    isExpected: (sighting: Sighting) => boolean = () => false,
  ) {
    this.#onSurvived = onSurvived
    this.#isExpected = isExpected
  }

  take(line: string, at?: number): void {
    this.#scanner.take(line, at)
  }

  /**
   * The report with which the process ended. If its `status` is unknown, it is assumed to have failed. A report from
   * before `notBefore` does not count as its end.
   */
  end(status?: ExitStatus, notBefore = Number.NEGATIVE_INFINITY): Sighting | undefined {
    this.#scanner.flush()
    const [last, caught] = [this.#last, this.#lastCaught]
    const ending = [last, caught].find(
      (one) => one && one.at >= notBefore && this.#explains(one, status),
    )
    // Python waits for its other threads after the main one has ended, and only its exit code then shows the crash.
    const isFatal =
      last?.severity === 'fatal' || (last?.runtime.name === 'python' && status?.code === 1)
    if (last && isFatal && last !== ending) this.#onSurvived(last)
    if (this.#ofMainThread && status?.code === 1) this.#onSurvived(this.#ofMainThread)
    this.#last = undefined
    this.#ofMainThread = undefined
    return ending
  }

  #explains({ severity, runtime, end }: Sighting, status: ExitStatus | undefined): boolean {
    const how = status?.signal ?? status?.code
    if (how === 0 || ENDED_FROM_OUTSIDE.includes(how)) return false
    const linesAfter = this.#scanner.lineCount - end
    if (severity === 'caught') return !status?.signal && linesAfter <= LINES_AFTER_CAUGHT_MAX
    // Such a report may have been logged, and a signal is then a crash of its own.
    if (severity === 'fatal-on-exit' && status?.signal)
      return runtime.exitStatuses.includes(status.signal)
    const isUsualEnd = how == null ? severity === 'fatal' : runtime.exitStatuses.includes(how)
    return isUsualEnd || linesAfter <= OTHER_LINES_MAX
  }

  #add(sighting: Sighting): void {
    const last = this.#last
    if (sighting.severity === 'caught') this.#lastCaught = sighting
    else if (sighting.severity === 'sequel' && last !== undefined && !this.#isExpected(last)) {
      const lines = [...last.lines, ...sighting.lines].slice(0, 2 * OTHER_LINES_MAX)
      this.#last = { ...last, lines, end: sighting.end, endAt: sighting.endAt }
    } else {
      if (last?.severity === 'fatal') this.#onSurvived(last)
      // The main thread ends only once, so an earlier traceback like its own was logged.
      if (isOfMainThread(sighting)) this.#ofMainThread = undefined
      else if (last && isOfMainThread(last)) this.#ofMainThread = last
      this.#last = sighting.severity === 'sequel' ? { ...sighting, severity: 'fatal' } : sighting
    }
  }
}

function isOfMainThread({ runtime, severity }: Sighting): boolean {
  return runtime.name === 'python' && severity === 'fatal-on-exit'
}
