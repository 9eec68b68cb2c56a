/** The interface of a tool that traces system calls: whether it is usable here, and how to attach and detach it. */
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Machine } from '../doctor/doctor-check.ts'
import { ToolUnavailableError } from '../errors.ts'
import type { CallFilter } from './call-filter.ts'

/** These names are stored in records. */
export type ToolName = Extract<RunRecord['measuredUnder']['tool'], 'strace' | 'bpftrace' | 'perf'>

export interface Tool {
  readonly name: ToolName
  /** The file name of its capture in a run's raw data. */
  readonly captureName: string
  /** Whether it can be used here; never throws. */
  availability(machine: Machine): Promise<Availability>
  /**
   * Traces all threads of the given processes, from when this resolves until `stop` is called. If that is not possible,
   * it rejects with a `UserError` and leaves no process traced.
   */
  attach(options: WatchOptions): Promise<Attachment>
}

export type Unavailable = { readonly ok: false; readonly reason: string; readonly advice: string }
export type Availability = { readonly ok: true; readonly version: string } | Unavailable

export function unavailable(reason: string, advice: string): Unavailable {
  return { ok: false, reason, advice }
}

/** Returns the version of a tool that can be used here, and throws for one that cannot. */
export function requireAvailable(available: Availability): string {
  if (available.ok) return available.version
  throw new ToolUnavailableError(available.reason, { suggestion: available.advice })
}

export type AttachOptions = {
  readonly pids: readonly number[]
  /** The file that the tool writes. */
  readonly capturePath: string
  /** If this is aborted while attaching, the tool detaches and `attach` rejects. */
  readonly signal: AbortSignal
}

export type WatchOptions = AttachOptions & { readonly calls: CallFilter }

export interface Attachment extends AsyncDisposable {
  /** The pid of the tool. */
  readonly pid: number
  /** `tool` when it ended by itself. */
  readonly ended: 'tool' | undefined
  /** Detaches the tool and leaves the processes running. Resolves after it has exited, with a message per problem. */
  stop(): Promise<readonly string[]>
}
