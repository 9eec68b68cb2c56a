/** Follows one process's output for crash reports. It sees every line, also in a flood, and keeps a bounded number. */
import { crashSignature } from '../../../analysis/judgement/signatures/signature.ts'
import { lastLinesIn } from '../../../analysis/readers/crash-report.ts'
import {
  type Describing,
  quoteFrom,
  reportFrom,
} from '../../../analysis/readers/crashes/describe.ts'
import { type ExitStatus, ReportSequence } from '../../../analysis/readers/crashes/ending.ts'
import type { Sighting } from '../../../analysis/readers/crashes/scanner.ts'
import { quotable } from '../../../analysis/readers/logs/redact.ts'
import type { CrashReport } from '../../../analysis/records/member-crash.ts'
import type { MemberExit } from '../../../analysis/records/member-exit.ts'
import { maskLog, maskReport } from '../../machine/credentials.ts'
import { shapeOf } from './log-budget.ts'

const SIGNATURES_MAX = 50
const LOG_LINES_MAX = 200
/** A process that lives this long after the report of a thread or a sanitizer has survived it. */
const SURVIVAL_NS = 2e9
/** These runtimes end the whole process with a fatal report, however long that takes. */
const ENDING_RUNTIMES: readonly CrashReport['runtime'][] = ['go', 'node']
/** Only a panic of the main thread gives this code, and unwinding may wait for other threads. */
const RUST_PANIC_CODE = 101
const RECENT_LINES_MAX = 5

/** The repetitions of a fatal report that did not end its process. */
export type SurvivedCrash = {
  readonly report: CrashReport
  readonly lines: string[]
  /** The time of the first. */
  readonly atNs: number
  /** Whether the first came after the process was told to stop. */
  readonly isOnStop: boolean
  count: number
  /** Their lines as the log has them, one of each shape. */
  readonly logLines: Map<string, string>
}

export type LastWords = Pick<MemberExit, 'lastLines' | 'report'>

export class CrashWatch {
  readonly #describing: Describing
  readonly #expectedPattern: RegExp | undefined
  readonly #streams = { stdout: this.#newSequence(), stderr: this.#newSequence() }
  /** By signature. Expected reports have their own table, so that they take no room from the others. */
  readonly #survived = new Map<string, SurvivedCrash>()
  readonly #expected = new Map<string, SurvivedCrash>()
  #ending: Sighting | undefined
  #toldToStopAtNs: number | undefined
  readonly #recent: { readonly line: string; readonly atNs: number }[] = []
  /** The output after the last fatal report, if the process outlived that report and then failed. */
  #afterSurvival: string | undefined

  /** `subject` is the name of the program or library under test, and `expectedCrashes` its adapter's pattern. */
  constructor(subject: string, expectedCrashes?: RegExp) {
    this.#expectedPattern = expectedCrashes
    this.#describing = { subject, mask: (text) => quotable(maskReport(text)) }
  }

  take(line: string, stream: 'stdout' | 'stderr', atNs: number): void {
    this.#streams[stream].take(line, atNs)
    if (this.#recent.push({ line, atNs }) > RECENT_LINES_MAX) this.#recent.shift()
  }

  /** A process that is told to stop does not end with a report from before that. */
  noteStop(atNs: number): void {
    this.#toldToStopAtNs ??= atNs
  }

  /** Call it once all output has been read. `atNs` is the time of the exit, if that is known. */
  end(status: ExitStatus, atNs?: number): void {
    const endings = Object.values(this.#streams).flatMap(
      (one) => one.end(status, this.#toldToStopAtNs) ?? [],
    )
    const fatal = endings
      .filter(({ severity }) => severity !== 'caught')
      .sort((a, b) => a.at - b.at)
    const last = fatal.at(-1)
    // Otherwise a known crash of a thread would give its signature to every later exit, and hide it.
    if (last && atNs !== undefined && isOutlived(last, status, atNs))
      this.#afterSurvival = this.#recent
        .flatMap((one) => (one.atNs > last.endAt ? one.line : []))
        .join('\n')
    else this.#ending = fatal.pop() ?? endings.at(-1)
    for (const sighting of fatal) this.#addSurvived(sighting)
  }

  /** Without those that the adapter expects. */
  get survived(): SurvivedCrash[] {
    return [...this.#survived.values()]
  }

  /** The reports that the process survived and the adapter expects. They are no failures. */
  get expected(): SurvivedCrash[] {
    return [...this.#expected.values()]
  }

  get hasFatalEnding(): boolean {
    return this.#ending !== undefined && this.#ending.severity !== 'caught'
  }

  /** The lines of the fatal report that ended the process, as the log has them. */
  get endingLogLines(): string[] {
    return this.hasFatalEnding ? (this.#ending?.lines.map(maskLog) ?? []) : []
  }

  /** `tail` is the masked end of the output. */
  lastWords(status: ExitStatus, tail: string): LastWords {
    const ending = this.#ending
    const lastOutput = this.#afterSurvival === undefined ? tail : maskReport(this.#afterSurvival)
    return ending
      ? {
          lastLines: quoteFrom(ending, this.#describing),
          report: reportFrom(ending, this.#describing),
        }
      : { lastLines: lastLinesIn(lastOutput, status) }
  }

  #newSequence(): ReportSequence {
    return new ReportSequence(
      (sighting) => this.#addSurvived(sighting),
      (sighting) => this.#isExpected(sighting),
    )
  }

  /** Masking is slow, so it is done only for the first of a flood of reports. This signature must not be stored. */
  #unmaskedSignatureOf(sighting: Sighting): string {
    const mask = (text: string): string => text.slice(0, 400)
    return crashSignature(reportFrom(sighting, { ...this.#describing, mask }))
  }

  /** No program survives a data race or the end of Python's main thread by design. */
  #isExpected(sighting: Sighting): boolean {
    if (sighting.severity !== 'fatal' || sighting.otherFrames !== undefined) return false
    return this.#expectedPattern?.test(this.#unmaskedSignatureOf(sighting)) ?? false
  }

  #addSurvived(sighting: Sighting): void {
    const key = this.#unmaskedSignatureOf(sighting)
    const table = this.#isExpected(sighting) ? this.#expected : this.#survived
    if (!table.has(key) && table.size < SIGNATURES_MAX) {
      const report = reportFrom(sighting, this.#describing)
      const lines = quoteFrom(sighting, this.#describing)
      const isOnStop = sighting.at >= (this.#toldToStopAtNs ?? Number.POSITIVE_INFINITY)
      table.set(key, {
        report,
        lines,
        atNs: sighting.at,
        isOnStop,
        count: 0,
        logLines: new Map(),
      })
    }
    const crash = table.get(key)
    if (crash === undefined) return
    crash.count += 1
    for (const line of sighting.lines) {
      const shape = shapeOf(line)
      if (!crash.logLines.has(shape) && crash.logLines.size < LOG_LINES_MAX)
        crash.logLines.set(shape, maskLog(line))
    }
  }
}

function isOutlived(
  { severity, runtime, endAt }: Sighting,
  { code }: ExitStatus,
  exitAtNs: number,
): boolean {
  const isEnding =
    ENDING_RUNTIMES.includes(runtime.name) || (runtime.name === 'rust' && code === RUST_PANIC_CODE)
  return severity === 'fatal' && !isEnding && exitAtNs - endAt > SURVIVAL_NS
}

/** The same for masked output that is already complete. */
export function lastWordsIn(output: string, status: ExitStatus, subject: string): LastWords {
  const watch = new CrashWatch(subject)
  for (const line of output.split('\n')) watch.take(line, 'stderr', 0)
  watch.end(status)
  return watch.lastWords(status, output)
}
