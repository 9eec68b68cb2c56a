/** Performs the runs of a comparison: one at a time, or side by side with `--jobs`. */
import { plural } from '../../../analysis/figures/format.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { type Jobs, RunPool } from '../../run/pool/run-pool.ts'
import type { RunObserver, RunOptions } from '../../run/run-options.ts'
import type { BuildObserver } from '../building/build-steps.ts'
import { attempt } from './attempt.ts'

export class Runner implements AsyncDisposable {
  readonly #pool: RunPool | undefined
  readonly #observer: RunObserver & BuildObserver
  #finished = 0

  constructor(jobs: Jobs | undefined, observer: RunObserver & BuildObserver) {
    this.#pool = jobs === undefined || jobs === 1 ? undefined : new RunPool(jobs)
    this.#observer = observer
  }

  /** The most runs that can be under way at once. */
  get width(): number {
    return this.#pool?.clustersMax ?? 1
  }

  /** The record of a usable run, or the reason why there is none. */
  async attempt(options: RunOptions): Promise<RunRecord | string> {
    const [pool, observer] = [this.#pool, this.#observer]
    if (pool === undefined) return attempt(options, observer)
    const result = await attempt(options, observer, () =>
      pool.run(options, {
        progress: () =>
          observer.busy?.(
            `${plural(pool.running, 'cluster')} running, ${plural(this.#finished, 'run')} finished`,
          ),
        note() {},
        repeating: (reason) =>
          observer.note(`Repeating ${options.name}, which was short of CPU: ${reason}.`),
      }),
    )
    this.#finished++
    return result
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#pool === undefined) return
    await this.#pool[Symbol.asyncDispose]()
    this.#observer.busy?.(undefined)
  }
}
