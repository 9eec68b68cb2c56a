/** Fuzz targets for system call captures. Every line must be accounted for, however the input is chunked. */
import assert from 'node:assert/strict'
import { BpftraceParser } from '../../../analysis/syscalls/readers/bpftrace/bpftrace-parser.ts'
import { PerfTraceParser } from '../../../analysis/syscalls/readers/perf-trace/perf-trace-parser.ts'
import { StraceParser } from '../../../analysis/syscalls/readers/strace/strace-parser.ts'
import type { CaptureParser, SyscallSink } from '../../../analysis/syscalls/readers/syscall.ts'
import { formatOf } from '../../../harness/syscalls/files/read-capture.ts'
import { CollectedCalls } from '../../support/collected-calls.ts'
import { inPieces } from '../../support/in-pieces.ts'
import { fileText, type Target, target, withLines } from '../target.ts'

const HEAD_BYTES = 64 * 1024
const PIECE_BYTES = 61

export const strace = capture('strace.txt', StraceParser)
export const perfTrace = capture('perf-trace.txt', PerfTraceParser)
export const bpftrace = capture('bpftrace.txt', BpftraceParser)

function capture(file: string, Parser: new (sink: SyscallSink) => CaptureParser): Target {
  const parsed = (input: Buffer, pieceBytes: number) => {
    const sink = new CollectedCalls()
    const parser = new Parser(sink)
    for (const piece of inPieces(input, pieceBytes)) parser.push(piece)
    return { calls: sink.calls, outcome: parser.end() }
  }
  return target({
    samples: withLines(fileText(`test/fixtures/samples/${file}`)),
    read: (input) => {
      formatOf(input.toString('latin1', 0, HEAD_BYTES))
      return parsed(input, input.length)
    },
    holds: (whole, input) => {
      const { lines, ...kinds } = whole.outcome.counts
      assert.equal(
        Object.values(kinds).reduce((sum, count) => sum + count, 0),
        lines,
        'lines that are not accounted for',
      )
      assert.equal(whole.calls.length, kinds.calls)
      const times = whole.calls.flatMap(({ startNs, durationNs }) => [startNs, durationNs])
      assert.ok(!times.some((timeNs) => Math.abs(timeNs) === Number.POSITIVE_INFINITY))
      for (const { bytes, sizeBytes } of whole.calls.flatMap(({ messages }) => messages)) {
        assert.ok(sizeBytes >= (bytes?.length ?? 0), `${bytes?.length} bytes of ${sizeBytes}`)
      }
      assert.deepEqual(parsed(input, PIECE_BYTES), whole, 'it reads otherwise in pieces')
    },
  })
}
