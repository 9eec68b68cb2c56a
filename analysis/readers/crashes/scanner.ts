/** Finds the crash reports in a stream of output, in bounded memory and in time proportional to its length. */
import { c } from './c.ts'
import { go } from './go.ts'
import { jvm } from './jvm.ts'
import { node } from './node.ts'
import { python, taskReportIn } from './python.ts'
import type { Reading, ReportReader, Runtime } from './runtime.ts'
import { rust } from './rust.ts'

const RUNTIMES: readonly Runtime[] = [go, rust, c, jvm, python, node]
/** One of these is in the first line of every report. Most log lines have none, and cost only this test. */
const HINT =
  /panic|[Ff]atal|FATAL|SIG|RACE|overflowed|allocation|insufficient|Sanitizer|leak of|runtime error|Assertion|terminat|\(\): |corrupt|detected|[Ee]xception|Error|Process |Traceback|File "|:\d+$/
const LINE_CHARS_MAX = 2000
const PREFIX_CHARS_MAX = 200
/** This many lines of other output show that a report is over, and that its process kept running. */
export const OTHER_LINES_MAX = 20
const KEPT_LINES_MAX = 50

export type Sighting = Reading & {
  readonly runtime: Runtime
  /** The time that was given with its first line. */
  readonly at: number
  /** The first of its lines that are not indented, as they were given. */
  readonly lines: readonly string[]
  /** The number of lines in the stream up to its last. */
  readonly end: number
  /** The time that was given with its last line. */
  readonly endAt: number
}

type OpenReport = {
  readonly runtime: Runtime
  readonly reader: ReportReader
  readonly isCertain: boolean
  readonly prefix: string
  readonly at: number
  readonly lines: string[]
  end: number
  endAt: number
}

export class CrashScanner {
  /** The lines so far, without blank ones. */
  lineCount = 0
  readonly #onReport: (sighting: Sighting) => void
  #open: OpenReport | undefined

  constructor(onReport: (sighting: Sighting) => void) {
    this.#onReport = onReport
  }

  take(line: string, at = 0): void {
    const inner = taskReportIn(line)
    for (const one of inner ?? [line]) this.#takeLine(one, at)
    // The log has this one line, and not those inside it.
    if (inner !== undefined)
      this.#open?.lines.splice(0, KEPT_LINES_MAX, line.slice(0, LINE_CHARS_MAX))
  }

  #takeLine(wholeLine: string, at: number): void {
    const line = wholeLine.slice(0, LINE_CHARS_MAX).trimEnd()
    const open = this.#open
    const text = open === undefined ? line : withoutPrefix(line, open.prefix)
    if (text === '') return
    this.lineCount += 1
    if (open?.reader.take(text)) {
      open.end = this.lineCount
      open.endAt = at
      if (open.lines.length < KEPT_LINES_MAX && /^\S/.test(line)) open.lines.push(line)
      return
    }
    const next = HINT.test(line) ? this.#reportFrom(line, at) : undefined
    if (next === undefined && this.lineCount - (open?.end ?? 0) <= OTHER_LINES_MAX) return
    this.flush()
    this.#open = next
  }

  /** Ends the report that is being read, as at the end of the stream. */
  flush(): void {
    const open = this.#open
    this.#open = undefined
    const reading = open?.reader.finish()
    if (open === undefined || reading === undefined) return
    const { runtime, at, lines, end, endAt } = open
    this.#onReport({ ...reading, runtime, at, lines, end, endAt })
  }

  #reportFrom(line: string, at: number): OpenReport | undefined {
    const open = this.#open
    for (const isCertain of [true, false]) {
      for (const runtime of RUNTIMES) {
        if (!isCertain && open?.isCertain && open.runtime !== runtime) continue
        const index = (isCertain ? runtime.start : runtime.possibleStart)?.exec(line)?.index
        if (index === undefined) continue
        const prefix = line.slice(0, Math.min(index, PREFIX_CHARS_MAX))
        const reader = runtime.open(line.slice(index), index > 0)
        const end = this.lineCount
        return { runtime, reader, isCertain, prefix, at, lines: [line], end, endAt: at }
      }
    }
    return undefined
  }
}

/** Removes the prefix that a report's first line had, if this line has it too. Its numbers, such as the time, may differ. */
function withoutPrefix(line: string, prefix: string): string {
  // Spaces after the first one are the report's own indentation.
  const expected = prefix.trimEnd()
  let [inLine, inPrefix] = [0, 0]
  while (inPrefix < expected.length) {
    if (isDigit(expected, inPrefix) && isDigit(line, inLine)) {
      while (isDigit(expected, inPrefix)) inPrefix += 1
      while (isDigit(line, inLine)) inLine += 1
    } else if (expected[inPrefix++] !== line[inLine++]) return line
  }
  const hasSpace = inLine > 0 && expected !== prefix && /[ \t]/.test(line[inLine] ?? '')
  return line.slice(hasSpace ? inLine + 1 : inLine)
}

function isDigit(text: string, index: number): boolean {
  const code = text.charCodeAt(index)
  return code >= 48 && code <= 57
}
