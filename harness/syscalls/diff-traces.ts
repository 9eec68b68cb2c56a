/** Compares two traces of system calls. Each is a recorded capture, or a file that a tracer wrote. */

import { existsSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { sum } from 'simple-statistics'
import type { SyscallReport } from '../../analysis/records/syscall-report.ts'
import { diffSummaries } from '../../analysis/syscalls/metrics/diff.ts'
import type { DiffedTraces } from '../../analysis/syscalls/report/syscall-diff.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { callsOf } from '../machine/tools/call-filter.ts'
import { CAPTURE_FILE } from '../store/recorded-folders.ts'
import { resolveCapture } from '../store/store.ts'
import { analyzeFiles } from './files/analyze-files.ts'
import { TOOLS } from './tracers/registry.ts'

export type LoadedTrace = {
  readonly name: string
  readonly tool: string
  readonly report: SyscallReport
  /** The `--filter` of a recorded capture. Unknown for a file. */
  readonly filter?: string | undefined
}

export async function diffTraces(
  first: string,
  second: string,
  resultsDir: string,
): Promise<DiffedTraces> {
  const [traceA, traceB] = [await loadTrace(first, resultsDir), await loadTrace(second, resultsDir)]
  const [a, b] = [traceA.filter, traceB.filter]
  const filters = a !== undefined && b !== undefined && a !== b ? { a, b } : undefined
  const covered = Object.values(filters ?? {}).map(callsOf)
  const isInBoth = (name: string): boolean => covered.every((calls) => calls?.has(name) ?? true)
  const [reportA, reportB] = [traceA, traceB].map(({ report }) =>
    filters ? withOnly(report, isInBoth) : report,
  ) as [SyscallReport, SyscallReport]
  const diff = diffSummaries(reportA, reportB)
  if (diff === undefined) {
    throw new UserError(
      'one of the captures has neither probe cycles nor timestamps, so rates cannot be compared',
      { suggestion: 'Run strace with -ttt.' },
    )
  }
  return {
    diff: { ...diff, ...(filters && { filters }) },
    names: { a: traceA.name, b: traceB.name },
    tools: { a: traceA.tool, b: traceB.tool },
  }
}

/** A call that one capture did not trace is neither new nor vanished. */
function withOnly(report: SyscallReport, isKept: (name: string) => boolean): SyscallReport {
  const bySyscall = report.bySyscall.filter(({ name }) => isKept(name))
  return {
    ...report,
    bySyscall,
    calls: sum(bySyscall.map(({ calls }) => calls)),
    workS: sum(bySyscall.map(({ timing, waitS }) => timing.totalS - waitS)),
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
    const filter = /^--filter (.+)/m.exec(record.tool.options.join('\n'))?.[1]
    return { name: record.id, tool: record.tool.name, report: record.syscalls, filter }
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
