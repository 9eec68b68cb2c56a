/** All tools by their names. */

import type { Tool, ToolName } from '../../machine/tools/tool.ts'
import { bpftrace } from './bpftrace.ts'
import { perfTrace } from './perf-trace.ts'
import { strace } from './strace.ts'

export const TOOLS: Readonly<Record<ToolName, Tool>> = {
  bpftrace,
  perf: perfTrace,
  strace,
}
