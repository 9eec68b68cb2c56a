/** The worker thread of a `Simulator`. */
import { parentPort, workerData } from 'node:worker_threads'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { enterHostProcess } from '../../machine/host-process.ts'
import type { RunObserver, RunOptions, RunProgress } from '../run-options.ts'
import { type Surroundings, simulateRun } from './simulate-run.ts'

/** Either the options of a run to simulate, or `end` to stop the current run gracefully. */
export type SimulationRequest =
  | (Omit<RunOptions, 'signal'> & { readonly name: string; readonly isWatched: boolean })
  | 'end'

export type SimulationAnswer =
  | { readonly progress: RunProgress }
  | { readonly record: RunRecord; readonly progress?: never }

const { surroundings, isHosted } = workerData as { surroundings: Surroundings; isHosted: boolean }
// V8 flags set in a worker apply to the whole process.
if (isHosted) enterHostProcess()
const over = new AbortController()
const post = (answer: SimulationAnswer) => parentPort?.postMessage(answer)
const watcher: RunObserver = { progress: (progress) => post({ progress }), note() {} }

parentPort?.on('message', async (request: SimulationRequest) => {
  if (request === 'end') {
    over.abort()
    return
  }
  const { isWatched, ...options } = request
  const run = { ...options, signal: over.signal }
  post({ record: await simulateRun(run, surroundings, isWatched ? watcher : undefined) })
})
