/** Compares two captures of system calls. */

import { diffSummaries, type SyscallDiff } from '../../../analysis/metrics/syscalls/diff.ts'
import type { DiffTools } from '../../../analysis/reports/syscalls/syscall-diff.ts'
import { UserError } from '../../machine/errors.ts'
import { loadTrace } from './load-trace.ts'

export type DiffedTraces = {
  readonly diff: SyscallDiff
  readonly names: { readonly a: string; readonly b: string }
  readonly tools: DiffTools
}

export async function diffTraces(a: string, b: string, resultsDir: string): Promise<DiffedTraces> {
  const [traceA, traceB] = [await loadTrace(a, resultsDir), await loadTrace(b, resultsDir)]
  const diff = diffSummaries(traceA.report, traceB.report)
  if (diff === undefined) {
    throw new UserError(
      'one of the captures has neither probe cycles nor timestamps, so rates cannot be compared',
      {
        suggestion: 'Run strace with -ttt.',
      },
    )
  }
  return {
    diff,
    names: { a: traceA.name, b: traceB.name },
    tools: { a: traceA.tool, b: traceB.tool },
  }
}
