/** The worker thread of a `Simulator`. */
import { parentPort, workerData } from 'node:worker_threads'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { enterHostProcess } from '../../machine/host-process.ts'
import { type RunObserver, type RunOptions, type RunProgress, soleAgent } from '../run-options.ts'
import { simulateRun } from './simulate-run.ts'

/** A run of the built-in agent. Its program has functions, which cannot be sent to a thread, so only its commit is sent. */
type Run = Omit<RunOptions, 'signal' | 'program'> &
  Pick<RunRecord, 'commit'> & { readonly name: string; readonly isWatched: boolean }

/** `end` stops the current run gracefully. */
export type SimulationRequest = Run | 'end'

export type SimulationAnswer =
  { readonly progress: RunProgress } | { readonly record: RunRecord; readonly progress?: never }

const { environment, isHosted } = workerData as {
  environment: RunRecord['environment']
  isHosted: boolean
}
// V8 flags set in a worker apply to the whole process.
if (isHosted) enterHostProcess()
const stopRequested = new AbortController()
const post = (answer: SimulationAnswer) => parentPort?.postMessage(answer)
const progressObserver: RunObserver = { progress: (progress) => post({ progress }), note() {} }

parentPort?.on('message', async (request: SimulationRequest) => {
  if (request === 'end') {
    stopRequested.abort()
    return
  }
  const { isWatched, commit, ...options } = request
  const run = { ...options, program: soleAgent(commit), signal: stopRequested.signal }
  post({ record: await simulateRun(run, environment, isWatched ? progressObserver : undefined) })
})
