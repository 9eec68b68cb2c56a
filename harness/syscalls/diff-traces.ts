/** Compares two traces of system calls. Each is a recorded capture, or a file that a tracer wrote. */

import { existsSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { SyscallReport } from '../../analysis/records/syscall-report.ts'
import { diffSummaries } from '../../analysis/syscalls/metrics/diff.ts'
import type { DiffedTraces } from '../../analysis/syscalls/report/syscall-diff.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { CAPTURE_FILE } from '../store/recorded-folders.ts'
import { resolveCapture } from '../store/store.ts'
import { analyzeFiles } from './files/analyze-files.ts'
import { TOOLS } from './tracers/registry.ts'

export type LoadedTrace = {
  readonly name: string
  readonly tool: string
  readonly report: SyscallReport
}

export async function diffTraces(a: string, b: string, resultsDir: string): Promise<DiffedTraces> {
  const [traceA, traceB] = [await loadTrace(a, resultsDir), await loadTrace(b, resultsDir)]
  const diff = diffSummaries(traceA.report, traceB.report)
  if (diff === undefined) {
    throw new UserError(
      'one of the captures has neither probe cycles nor timestamps, so rates cannot be compared',
      { suggestion: 'Run strace with -ttt.' },
    )
  }
  return {
    diff,
    names: { a: traceA.name, b: traceB.name },
    tools: { a: traceA.tool, b: traceB.tool },
  }
}

/** `argument` is an id, a prefix of an id, `latest`, a folder, or a file. */
export async function loadTrace(argument: string, resultsDir: string): Promise<LoadedTrace> {
  const file = rawFile(argument)
  if (file !== undefined) {
    const { tool, report } = await analyzeFiles([file])
    return { name: file, tool, report }
  }
  const { record } = await resolveCapture(argument, resultsDir)
  if (record.kind === 'syscalls') {
    return { name: record.id, tool: record.tool.name, report: record.syscalls }
  }
  refuse(
    `${record.id} is a ${record.kind} capture, not a system call trace`,
    'Pass swimbench trace-syscalls captures or strace files.',
  )
}

/** Undefined when the argument names a recorded capture. */
function rawFile(argument: string): string | undefined {
  const stats = statSync(argument, { throwIfNoEntry: false })
  if (stats === undefined) return undefined
  if (!stats.isDirectory()) return basename(argument) === CAPTURE_FILE ? undefined : argument
  const candidates = Object.values(TOOLS).map(({ captureName }) => join(argument, captureName))
  return candidates.find((path) => existsSync(path))
}
