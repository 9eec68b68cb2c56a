/** The process that runs one member of a build. It takes a `Job` as its argument, and prints an `Outcome`. */
import { readFileSync } from 'node:fs'
import { WorkUndone } from '../../measured-phase.ts'
import type { Job, Outcome, RecordedPhase, Recording, Results } from './job.ts'
import { loadBuild } from './load-build.ts'
import { count, time, weigh } from './replay.ts'

/** See `useSteppingClock`. */
const READING_MS = 0.0005

const outcome = await perform(JSON.parse(process.argv[2] ?? '')).then(
  (result): Outcome<unknown> => ({ kind: 'done', result }),
  (error: unknown): Outcome<unknown> =>
    error instanceof WorkUndone
      ? { kind: 'undone', symptom: error.message, detail: error.failure.observed }
      : { kind: 'failed', reason: error instanceof Error ? error.message : String(error) },
)
// The build may have printed something, and may have left a timer.
process.stdout.write(`\n${JSON.stringify(outcome)}`, () => process.exit())

/** The peers and the profiler are imported only when needed, because loading is slow under Valgrind. */
async function perform(job: Job): Promise<Results[Job['kind']]> {
  if (job.kind !== 'profile') useSteppingClock()
  if (job.kind === 'cover') {
    const { cover } = await import('./cover.ts')
    return await cover(job, readRecording(job.recordingPath))
  }
  const build = await loadBuild(job.build)
  switch (job.kind) {
    case 'record': {
      const { record } = await import('./record.ts')
      const phases = await record(build, job, job, job.cpuSMax)
      return convertBytes(phases, (bytes) => Buffer.from(bytes).toString('base64'))
    }
    case 'time':
      return await time(build, job, readRecording(job.recordingPath))
    case 'weigh':
      return await weigh(build, job, readRecording(job.recordingPath))
    case 'count':
      return await count(build, job, readRecording(job.recordingPath))
    case 'profile': {
      const { sample } = await import('./sample.ts')
      return await sample(build, job, job.phase, job.cpuSMax)
    }
    case 'profile-memory': {
      const { sampleMemory } = await import('./sample.ts')
      return await sampleMemory(build, job, readRecording(job.recordingPath))
    }
  }
}

/** Each reading advances the clock by a fixed step, so that a busy wait takes the same instructions on any machine. */
function useSteppingClock(): void {
  let readings = 0
  performance.now = (): number => ++readings * READING_MS
}

function readRecording(path: string): RecordedPhase[] {
  const recording: Recording = JSON.parse(readFileSync(path, 'utf8'))
  return convertBytes(recording, (text) => Buffer.from(text, 'base64'))
}

function convertBytes<From, To>(
  phases: readonly RecordedPhase<From>[],
  convert: (bytes: From) => To,
): RecordedPhase<To>[] {
  return phases.map((phase) => ({
    ...phase,
    steps: phase.steps.map((step) => ({ ...step, bytes: convert(step.bytes) })),
  }))
}
