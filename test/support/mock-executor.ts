/** Replaces real clusters in tests of experiments. Each attempt writes a synthetic record to disk. */
import { join } from 'node:path'
import { plainText } from '../../analysis/documents/document.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { readEnvironment } from '../../harness/machine/environment.ts'
import type { Executor } from '../../harness/measurements/experiment/executors.ts'
import type {
  ExperimentObserver,
  Position,
} from '../../harness/measurements/experiment/progress.ts'
import { writeRecord } from '../../harness/store/write-run.ts'
import { sampleRun } from './sample-run.ts'

type Options = Parameters<Executor['run']>[0]
/** Returns overrides for a valid record. It may throw, to simulate a cluster that does not start. */
export type Script = (
  options: Options,
) => Partial<RunRecord> | undefined | Promise<Partial<RunRecord> | undefined>

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const environment = await readEnvironment()

export const SHORT_OF_CPU: Partial<RunRecord> = {
  cpuDelay: {
    isShort: true,
    delays: [{ source: 'steal', peakS: 2, typicalS: null }],
    limits: { peakS: 1, typicalS: 1 },
  },
}
export const NOT_CONVERGED: Partial<RunRecord> = { convergenceS: null }

/** A shortage that is not the whole machine's, so that a partner run need not share it. */
export const STARVED: Partial<RunRecord> = {
  cpuDelay: {
    isShort: true,
    delays: [{ source: 'members', peakS: 2, typicalS: null }],
    limits: { peakS: 1, typicalS: 1 },
  },
}

export const PANIC = 'panic: runtime error: integer divide by zero'

export function withExits(count: number, afterS = 1.23): Partial<RunRecord> {
  const exit = { code: 2, signal: null, afterS, lastLines: [PANIC] }
  return {
    config: { ...SAMPLE.config, nodes: 4 },
    exits: Array.from({ length: count }, (_, index) => ({ ...exit, members: [`m${index}`] })),
  }
}

/** Has values in every kind of field run. */
export const FIELD_RUN: Partial<RunRecord> = {
  faults: [],
  timeline: { lives: [], reports: [], traffic: [], isTruncated: false } as never,
  marks: [
    { name: 'slow', atS: 0, members: [] },
    { name: 'end', atS: 1, members: [] },
  ],
}

export function withRtt(p50: number): Partial<RunRecord> {
  return { rtt: SAMPLE.rtt && { ...SAMPLE.rtt, p50 } }
}

/** A context for any experiment, with lists of what it ran and reported. */
export function mockContext(script: Script = () => undefined, width = 1) {
  const stop = new AbortController()
  const [runs, notes, steps]: [Options[], string[], Position[]] = [[], [], []]
  const executor: Executor = {
    width,
    async run(options) {
      runs.push(options)
      const { name: id, seed, resultsDir } = options
      const record = { ...SAMPLE, id, seed, environment, ...(await script(options)) }
      await writeRecord(join(resultsDir, id), record)
      return record
    },
    async [Symbol.asyncDispose]() {},
  }
  const observer: ExperimentObserver = {
    progress() {},
    note: (text) => void notes.push([text].flat().map(plainText).join('')),
    step: ({ finished, planned, leftMs }) => void steps.push({ finished, planned, leftMs }),
  }
  const measured = () => [...runs]
  return { signal: stop.signal, observer, executor, stop, measured, notes, steps }
}
