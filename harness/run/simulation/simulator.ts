/** Performs simulated runs in a worker thread, so that the caller stays responsive and several can run at once. */
import { on } from 'node:events'
import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { MemoryBudget } from '../../cluster/simulation/library/memory.ts'
import { readEnvironment } from '../../machine/environment.ts'
import { interrupted } from '../../machine/errors.ts'
import { isHostProcess } from '../../machine/host-process.ts'
import { onAbort } from '../../machine/wait.ts'
import { newRunId } from '../../store/run-id.ts'
import type { RunObserver, RunOptions } from '../run-options.ts'
import { isScenarioObject } from '../scenarios/find-scenario.ts'
import { plannedScenario } from '../scenarios/planned-scenario.ts'
import { simulateRun } from './simulate-run.ts'
import type { SimulationAnswer, SimulationRequest } from './simulation-worker.ts'

const memory = new MemoryBudget()

/** A single run, with its tables and report. */
export async function simulateOne(options: RunOptions, observer: RunObserver): Promise<RunRecord> {
  const { name: scenario } = await plannedScenario(options)
  const name = newRunId(scenario, options.nodes)
  await using simulator = new Simulator(await readEnvironment())
  return await simulator.run({ ...options, name, report: true }, observer)
}

/** One run at a time. Its thread starts with the first run. */
export class Simulator implements AsyncDisposable {
  readonly #environment: RunRecord['environment']
  #worker: Worker | undefined

  constructor(environment: RunRecord['environment']) {
    this.#environment = environment
  }

  /**
   * If a run with an observer is interrupted, it stops gracefully. Any other interrupted run throws, and leaves the
   * simulator unusable.
   */
  async run(
    requested: RunOptions & { readonly name: string },
    observer?: RunObserver,
  ): Promise<RunRecord> {
    const { simulator, scenario, nodes } = requested
    // The functions of a scenario object or a live page cannot leave this thread. A library has a process of its own.
    if (simulator || isScenarioObject(scenario) || observer?.spectator !== undefined) {
      const share = requested.updates === undefined ? 1 : 2
      using _reserved = simulator && (await memory.reserve(share * simulator.memoryBytes(nodes)))
      return await simulateRun(requested, this.#environment, observer)
    }
    const { signal, program, ...options } = requested
    const worker = this.#start()
    const post = (request: SimulationRequest): void => worker.postMessage(request)
    post({ ...options, commit: program.commit, isWatched: observer !== undefined })
    using _abort = observer && onAbort(signal, () => post('end'))
    try {
      const answers = on(worker, 'message', { close: ['exit'], ...(!observer && { signal }) })
      for await (const [answer] of answers as AsyncIterable<[SimulationAnswer]>) {
        if (answer.progress === undefined) return answer.record
        observer?.progress(answer.progress)
      }
      throw new Error('the simulation thread has exited')
    } catch (error) {
      throw signal.aborted ? interrupted('interrupted before the run was finished', error) : error
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker?.terminate()
  }

  #start(): Worker {
    const entry = new URL(`./simulation-worker${extname(import.meta.url)}`, import.meta.url)
    const isHosted = isHostProcess()
    this.#worker ??= new Worker(entry, {
      workerData: { environment: this.#environment, isHosted },
      // A host program's Node options, such as --input-type, may be invalid for a worker.
      ...(isHosted && { execArgv: [] }),
    })
    return this.#worker
  }
}
