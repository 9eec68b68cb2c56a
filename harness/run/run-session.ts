/** The interface between `run` and its caller, which is the terminal or another program. */
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { OutFolders } from '../store/out-folders.ts'
import type { RunObserver } from './run-options.ts'

/** A function asks for an observer only after validating its options, because asking for one opens the live page. */
export interface RunSession {
  readonly signal: AbortSignal
  /** A live page will show the cluster. */
  readonly isLive: boolean
  /** The gates that will decide the exit code. */
  readonly failOn?: readonly string[] | undefined
  note(text: string): void
  runObserver(): Promise<RunObserver>
  /** Gets the outcome of a run as soon as it is stored, before its report and charts are rendered. */
  readonly onStored?: ((outcome: RunOutcome) => Promise<void>) | undefined
}

/** In each outcome, `result` is the value of `--json`. The rest serves the terminal report. */
export type RunOutcome = { readonly result: RunRecord; readonly folders: OutFolders }
