/** The configurations that `overhead` compares, in the order of its report. The first is the baseline, and always runs. */
import type { ToolName } from '../machine/tools/tool.ts'

export type Arm = {
  readonly name: string
  readonly label: string
  readonly tool?: ToolName
  /** The arms that it is compared with. Tools run with spans on, so they are compared with that too. */
  readonly baselines: readonly string[]
}

const baselines = ['spans-off', 'spans-on']

export const ARMS: readonly Arm[] = [
  { name: 'spans-off', label: 'spans off', baselines: [] },
  { name: 'spans-on', label: 'spans on', baselines: ['spans-off'] },
  { name: 'context-on-wire', label: 'wire context', baselines },
  { name: 'bpftrace', label: 'under bpftrace', tool: 'bpftrace', baselines },
  { name: 'strace', label: 'under strace', tool: 'strace', baselines },
]
