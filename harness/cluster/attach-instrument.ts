/** The one way to attach an instrument, such as a tracer, a profiler or performance counters, to running members. */
import { UserError } from '../machine/errors.ts'
import { nowNs } from '../machine/now-ns.ts'
import type { TimeWindow } from './packets/probe-log.ts'

/** A tool that is watching processes. Disposing of it releases them. */
export interface Watch<Result> extends AsyncDisposable {
  /** Set when the target is the tool itself, which has started the process that it watches. */
  readonly childPid?: number
  /** Set when the tool or the target has ended by itself, so that there is nothing more to wait for. */
  readonly ended?: 'tool' | 'target' | undefined
  /** For a tool whose result takes long to read: ends the recording. `stop` then needs no answer from the processes. */
  halt?(): Promise<void>
  /** Releases the processes and returns the tool's result. */
  stop(): Promise<Result>
}

export interface Attached<Result> extends AsyncDisposable {
  readonly watch: Omit<Watch<Result>, 'stop'>
  /** The window lasts from when the tool had attached until this call. */
  detach(): Promise<{ readonly seen: Result; readonly window: TimeWindow }>
}

/** One member, or several that one tool watches together. */
export type Instrumented = {
  /** The whole process trees, with the main process first. */
  pids(): readonly number[]
  isAlive(): boolean
}

/** If the member has exited, the error says so instead of blaming the tool. */
export async function attachInstrument<Result>(
  member: Instrumented,
  instrument: (pids: readonly number[]) => Promise<Watch<Result>>,
): Promise<Attached<Result>> {
  const pids = member.pids()
  const requireAlive = (): void => {
    if (!member.isAlive()) throw endedMeanwhile(pids[0] ?? 0)
  }
  requireAlive()
  const watch = await instrument(pids).catch((error: unknown) => {
    requireAlive()
    throw error
  })
  const fromNs = nowNs()
  return {
    watch,
    async detach() {
      const window = { fromNs, toNs: nowNs() }
      return { seen: await watch.stop(), window }
    },
    [Symbol.asyncDispose]: () => watch[Symbol.asyncDispose](),
  }
}

export function endedMeanwhile(pid: number): UserError {
  return new UserError(`process ${pid} exited before the capture started`, {
    suggestion: 'Start it again, and keep it running until the capture is over.',
  })
}
