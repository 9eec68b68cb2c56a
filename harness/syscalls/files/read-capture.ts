/**
 * Parses system call traces into a sink. It accepts the output of any supported tracer, the per-thread files of `strace
 * -ff`, gzipped files and standard input. Unreadable parts become warnings, and the rest is still read.
 */

import { basename } from 'node:path'
import type { Readable } from 'node:stream'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { unpasted } from '../../../analysis/readers/pasted-text.ts'
import { PlainText } from '../../../analysis/readers/plain-text.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { decodeText } from '../../../analysis/records/text-decoding.ts'
import { BpftraceParser } from '../../../analysis/syscalls/readers/bpftrace/bpftrace-parser.ts'
import { PerfTraceParser } from '../../../analysis/syscalls/readers/perf-trace/perf-trace-parser.ts'
import { SUMMARY_ROW } from '../../../analysis/syscalls/readers/perf-trace/summary-table.ts'
import type { CountedCall } from '../../../analysis/syscalls/readers/strace/count-table.ts'
import {
  type StraceOptions,
  StraceParser,
} from '../../../analysis/syscalls/readers/strace/strace-parser.ts'
import type {
  CaptureParser,
  LineCounts,
  ParseOutcome,
  SyscallSink,
} from '../../../analysis/syscalls/readers/syscall.ts'
import {
  type CaptureFile,
  captureBytes,
  DamagedArchive,
  firstBytes,
} from '../../capture/capture-bytes.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { captureFiles } from './capture-files.ts'

const RECOMMENDED_STRACE = 'strace -f -ttt -T -yy -x -s 1500 -o FILE'
const UNRECOGNIZED_SHOWN = 10
const HEAD_BYTES = 64 * 1024
/** The magic number of `perf record` output, which only perf can read. */
const PERF_DATA = 'PERFILE2'

export type ReadCapture = {
  readonly outcome: ParseOutcome
  readonly tool: TracingTool
  readonly warnings: readonly Finding[]
  /** The rows of `strace -c` or `perf trace -s`, if the input has no individual calls. */
  readonly counted: readonly CountedCall[]
}

export type ReadOptions = {
  /** The stream that the path `-` refers to. */
  readonly stdin?: Readable
  readonly signal?: AbortSignal
}

/**
 * Several files are read one after another, not merged by time. Rejects with a `UserError` if there is nothing to read.
 */
export async function readCapture(
  paths: readonly string[],
  sink: SyscallSink,
  { stdin = process.stdin, signal }: ReadOptions = {},
): Promise<ReadCapture> {
  const files = captureFiles(paths)
  const warnings: Finding[] = []
  const parts: ParsedFile[] = []
  const originS = files.length > 1 ? firstSecond(files) : undefined
  for (const file of files) {
    const part = await parseFile(file, sink, { stdin, signal, originS, warnings })
    if (part === undefined) continue
    const [first = part] = parts
    if (first.tool !== part.tool) {
      const message = `${nameOf(first.path)} is from ${first.tool}, but ${nameOf(part.path)} is from ${part.tool}`
      refuse(message, 'Their clocks differ, so analyze them separately.')
    }
    parts.push(part)
  }
  const [first] = parts
  if (first === undefined) throw noDataError(warnings)
  const outcome = files.length === 1 ? first.outcome : mergeOutcomes(first, parts)
  const rows = outcome.counts.calls > 0 ? [] : parts.flatMap((part) => part.counted)
  const counted = rows.filter(({ calls }) => Number.isSafeInteger(calls))
  warnings.push(
    ...(counted.length > 0 ? summaryWarnings(counted, parts) : formatWarnings(outcome, parts)),
  )
  return { outcome, tool: first.tool, warnings, counted }
}

type ParsedFile = {
  readonly path: string
  readonly tool: TracingTool
  readonly outcome: ParseOutcome
  /** The rows of the tracer's own summary, and the total that it states. */
  readonly counted: readonly CountedCall[]
  readonly statedCalls: number
}

type ParseFileOptions = {
  readonly stdin: Readable
  readonly signal: AbortSignal | undefined
  readonly originS: number | undefined
  readonly warnings: Finding[]
}

/** Undefined when the file is empty. */
async function parseFile(
  { path, tid, ...file }: CaptureFile,
  sink: SyscallSink,
  { stdin, signal, originS, warnings }: ParseFileOptions,
): Promise<ParsedFile | undefined> {
  let tool: TracingTool = 'strace'
  let parser: CaptureParser | undefined
  let isDamaged = false
  const plain = new PlainText({ countUnrecognized })
  const parse = (text: string) => {
    if (text === '') return
    if (parser === undefined) {
      const head = text.slice(0, HEAD_BYTES)
      if (head.startsWith(PERF_DATA)) {
        const advice = `For a CPU profile, use swimbench flamegraph. For perf trace record data, convert it first: perf trace -i ${shellWord(path)} -o trace.txt`
        refuse(`${nameOf(path)} is a binary perf recording`, advice)
      }
      const format = formatOf(head)
      tool = format.tool
      parser = format.parser(sink, { tid, originS })
    }
    parser.push(Buffer.from(text))
  }
  try {
    for await (const piece of captureBytes({ path, tid, ...file }, stdin)) {
      signal?.throwIfAborted()
      parse(plain.push(piece))
    }
  } catch (error) {
    if (!(error instanceof DamagedArchive)) throw error
    isDamaged = true
    warnings.push(damagedWarning(path, error))
  }
  parse(plain.end())
  if (parser === undefined) {
    if (!isDamaged)
      warnings.push({ code: 'empty-file', message: `${nameOf(path)} is empty`, advice: null })
    return undefined
  }
  const outcome = parser.end()
  const strace = parser instanceof StraceParser ? parser : undefined
  const counted =
    parser instanceof PerfTraceParser ? parser.summary.counted : (strace?.countedByStrace ?? [])
  return { path, tool, outcome, counted, statedCalls: strace?.totalByStrace ?? 0 }
}

function countUnrecognized(head: string): number {
  const parser = formatOf(head).parser({ call() {} }, {})
  parser.push(Buffer.from(head))
  return parser.end().counts.unrecognized
}

/** The earliest Unix time in the files, as a common origin. Undefined if they have no absolute timestamps. */
function firstSecond(files: readonly CaptureFile[]): number | undefined {
  const seconds = files.map((file) => {
    const head = unpasted(decodeText(firstBytes(file, HEAD_BYTES)), { countUnrecognized })
    return Number(/^(?:\d{1,7} +)?(?<second>\d{9,12})(?:[.,]\d+)? /m.exec(head)?.groups?.['second'])
  })
  const validSeconds = seconds.filter((second) => !Number.isNaN(second))
  return validSeconds.length === 0 ? undefined : Math.min(...validSeconds)
}

function mergeOutcomes(first: ParsedFile, parts: readonly ParsedFile[]): ParseOutcome {
  const outcomes = parts.map(({ outcome }) => outcome)
  const sum = (of: (outcome: ParseOutcome) => number) =>
    outcomes.reduce((total, outcome) => total + of(outcome), 0)
  const counts = { ...first.outcome.counts }
  for (const kind of Object.keys(counts) as (keyof LineCounts)[])
    counts[kind] = sum((outcome) => outcome.counts[kind])
  const hasLost = outcomes.some(({ lost }) => lost !== undefined)
  return {
    counts,
    unrecognized: parts
      .flatMap(({ path, outcome }) =>
        outcome.unrecognized.map(({ line, text }) => ({
          line,
          text: `${basename(path)}: ${text}`,
        })),
      )
      .slice(0, UNRECOGNIZED_SHOWN),
    unfinished: sum(({ unfinished }) => unfinished),
    ...(hasLost ? { lost: sum(({ lost = 0 }) => lost) } : {}),
    originS: outcomes.find(({ originS }) => originS > 0)?.originS ?? 0,
  }
}

/** Warns if the input does not look like a trace of individual calls. */
function formatWarnings({ counts }: ParseOutcome, parts: readonly ParsedFile[]): Finding[] {
  if (counts.calls > 0) return []
  const code = 'not-a-capture'
  if (parts.some(({ counted }) => counted.length > 0)) {
    const message = 'this strace -c summary has no column with the number of calls'
    return [{ code, message, advice: 'Record again without -U, or add calls to its columns.' }]
  }
  if (counts.unrecognized === 0) return []
  const message = `no system calls found in ${plural(counts.lines, 'line')}`
  const advice = `Pass output from strace, perf trace or bpftrace. Recommended: ${RECOMMENDED_STRACE}`
  return [{ code, message, advice }]
}

function summaryWarnings(counted: readonly CountedCall[], parts: readonly ParsedFile[]): Finding[] {
  const summary: Finding = {
    code: 'summary-only',
    message: 'a summary has no individual calls, so rates, peers and RTTs are unknown',
    advice: `For those, record each call: ${RECOMMENDED_STRACE}`,
  }
  const found = counted.reduce((sum, { calls }) => sum + calls, 0)
  const stated = parts.reduce((sum, { statedCalls }) => sum + statedCalls, 0)
  if (stated <= found) return [summary]
  const message = `the summary states a total of ${plural(stated, 'call')}, but its rows have only ${formatCount(found)}`
  return [summary, { code: 'rows-missing', message, advice: 'Copy the whole table.' }]
}

function damagedWarning(path: string, { cause }: DamagedArchive): Finding {
  const message = `${nameOf(path)} is damaged or truncated (${messageOf(cause)}); only the part before the damage was read`
  return { code: 'damaged-archive', message, advice: `Check it with gzip -t ${shellWord(path)}` }
}

function noDataError(warnings: readonly Finding[]): UserError {
  const [first, ...others] = warnings
  const message = first?.message ?? 'there is nothing to read'
  return new UserError(
    others.length === 0 ? message : `${message}, and the other files have no data either`,
    {
      suggestion: first?.advice ?? 'Check that the process made system calls while it was traced.',
    },
  )
}

function nameOf(path: string): string {
  return path === '-' ? 'standard input' : path
}

export type TracingTool = 'strace' | 'perf' | 'bpftrace'

const PERF_LINE = /^ *(?:\d+[.,]\d+|\?) \( *(?:(?:\d+[.,]\d+ ms|\.\.\.) *)?\): /m

/** `head` is the start of a capture. strace does not identify itself, so it is the default. */
export function formatOf(head: string): {
  readonly tool: TracingTool
  parser(sink: SyscallSink, options: StraceOptions): CaptureParser
} {
  if (head.includes('# swimbench bpftrace'))
    return { tool: 'bpftrace', parser: (sink) => new BpftraceParser(sink) }
  if (head.includes('# swimbench perf-trace') || PERF_LINE.test(head) || SUMMARY_ROW.test(head))
    return { tool: 'perf', parser: (sink) => new PerfTraceParser(sink) }
  return { tool: 'strace', parser: (sink, options) => new StraceParser(sink, options) }
}
