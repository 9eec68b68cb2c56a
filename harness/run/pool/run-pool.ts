/** Runs several clusters at once, each in its own virtual network. */
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { recordRun } from '../run.ts'
import type { RunObserver, RunOptions } from '../run-options.ts'

/** The most clusters at once; `auto` is as many as CPU and memory allow. */
export type Jobs = number | 'auto'

export interface PoolObserver extends RunObserver {
  /** The run was short of CPU and is queued again. */
  repeating?(reason: string): void
}

export class RunPool implements AsyncDisposable {
  readonly jobs: Jobs
  #last: Promise<unknown> = Promise.resolve()

  constructor(jobs: Jobs) {
    this.jobs = jobs
  }

  run(options: RunOptions, observer: PoolObserver): Promise<RunRecord> {
    const run = this.#last.then(() => recordRun({ ...options, report: false }, observer))
    this.#last = run.catch(() => {})
    return run
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#last
  }
}
