/**
 * What swimbench needs to know about a tool that traces system calls: whether it can be used here, and how
 * it is attached and detached.
 */
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Machine } from '../doctor/finding.ts'
import { ToolUnavailableError } from '../errors.ts'
import type { CallFilter } from './call-filter.ts'

/** These names stand in records. */
export type ToolName = Extract<RunRecord['measuredUnder']['tool'], 'strace' | 'bpftrace' | 'perf'>

export interface Tool {
  readonly name: ToolName
  /** The name of its capture among the raw data. */
  readonly captureName: string
  /** Whether it can be used here; never throws. */
  availability(machine: Machine): Promise<Availability>
  /**
   * Watches all threads of some processes, from when this resolves until `stop` is called. Rejects with a
   * `UserError` when that is not possible; then nobody is watched.
   */
  attach(options: WatchOptions): Promise<Attachment>
}

export type Availability =
  | { readonly ok: true; readonly version: string }
  | { readonly ok: false; readonly reason: string; readonly advice: string }

/** Returns the version of a tool that can be used here, and throws for one that cannot. */
export function requireAvailable(available: Availability): string {
  if (available.ok) return available.version
  throw new ToolUnavailableError(available.reason, { suggestion: available.advice })
}

export type AttachOptions = {
  readonly pids: readonly number[]
  /** The file that the tool writes. */
  readonly capturePath: string
  /** When this is aborted during attaching, the tool lets go of the processes and `attach` rejects. */
  readonly signal: AbortSignal
}

export type WatchOptions = AttachOptions & { readonly calls: CallFilter }

export interface Attachment extends AsyncDisposable {
  /** The pid of the tool. */
  readonly pid: number
  /** `tool` when it ended by itself. */
  readonly ended: 'tool' | undefined
  /**
   * Lets the processes go on without the tool. Resolves when the tool has ended, with sentences about what
   * went wrong.
   */
  stop(): Promise<readonly string[]>
}
