/** A thread that simulates one run after the other. */
import { on, once } from 'node:events'
import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { isHostProcess } from '../../machine/host-process.ts'
import type { RunObserver, RunOptions } from '../run-options.ts'
import type { Surroundings } from './simulate-run.ts'
import type { SimulationAnswer, SimulationRequest } from './simulation-worker.ts'

export class SimulationThread implements AsyncDisposable {
  readonly #worker: Worker

  constructor(surroundings: Surroundings) {
    const entry = new URL(`./simulation-worker${extname(import.meta.url)}`, import.meta.url)
    const isHosted = isHostProcess()
    this.#worker = new Worker(entry, {
      workerData: { surroundings, isHosted },
      // A host program's Node options, such as --input-type, may be invalid for a worker.
      ...(isHosted && { execArgv: [] }),
    })
  }

  /**
   * When it is interrupted, a run that somebody watches ends in order. Of another there is nothing: undefined, and the
   * thread is of no more use.
   */
  async run(
    { signal, ...options }: RunOptions & { readonly name: string },
    watcher?: RunObserver,
  ): Promise<RunRecord | undefined> {
    const over = new AbortController()
    const isWatched = watcher !== undefined
    const until = isWatched ? over.signal : AbortSignal.any([signal, over.signal])
    const ended = once(this.#worker, 'exit', { signal: until }).then(([code]) => {
      throw new Error(`the simulation thread exited with code ${code}`)
    })
    const told = this.#record(until, watcher)
    const end = () => this.#ask('end')
    if (isWatched) signal.addEventListener('abort', end)
    this.#ask({ ...options, isWatched })
    try {
      return await Promise.race([told, ended])
    } catch (error) {
      if (signal.aborted) return undefined
      throw error
    } finally {
      signal.removeEventListener('abort', end)
      over.abort()
      // Nobody waits for the other one any more.
      await Promise.allSettled([told, ended])
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate()
  }

  #ask(request: SimulationRequest): void {
    this.#worker.postMessage(request)
  }

  async #record(signal: AbortSignal, watcher: RunObserver | undefined): Promise<RunRecord> {
    const answers = on(this.#worker, 'message', { signal, close: ['exit'] })
    for await (const [answer] of answers as AsyncIterable<[SimulationAnswer]>) {
      if (answer.progress === undefined) return answer.record
      watcher?.progress(answer.progress)
    }
    throw new Error('the simulation thread has exited')
  }
}
