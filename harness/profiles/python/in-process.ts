/**
 * Profiles Python members from inside, which needs no tool and no right. They must have been started with `pythonLaunch`, and are
 * slower only during a recording.
 */
import { basename } from 'node:path'
import {
  profilesOf,
  readSamples,
  type Stretch,
} from '../../../analysis/profiles/readers/python-samples.ts'
import type { FrameInput } from '../../../analysis/stacks/profile-builder.ts'
import type { Target } from '../../capture/target/target.ts'
import { UserError } from '../../machine/errors.ts'
import { headOf } from '../../machine/files/read.ts'
import { overwriteFirstByte } from '../../machine/files/write.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readText, readThreads } from '../../machine/process-info.ts'
import { readSchedules, readTreeSchedules } from '../../machine/thread-times.ts'
import { allEnded, NEVER, onlyOnce, waitFor } from '../../machine/wait.ts'
import type { Profiled, Sampler } from '../backend.ts'
import { runtimeOf } from '../process-runtime.ts'

/** A call into an extension may hold the GIL for long. */
const WAKING_MS = { step: 20, max: 5000 }

/** Stand for the work that no hook sees: that of threads such as gRPC's, and that of the program's other processes. */
const NATIVE_THREADS: FrameInput = { name: 'native threads', file: '', line: 0, layer: 'library' }
const CHILDREN: FrameInput = { name: 'child processes', file: '', line: 0, layer: 'own' }

/** The thread that waits for our signal. A forked child has none. */
function sleeperOf(pid: number): number | undefined {
  return readThreads(pid).find(({ name }) => name === 'swimbench')?.tid
}

export function hasHook(pid: number): boolean {
  return runtimeOf(pid) === 'python' && sleeperOf(pid) !== undefined
}

function samplesFileOf(pid: number): string | undefined {
  const paths: string[] = readText(`/proc/${pid}/maps`).match(/\/.*\.samples$/gm) ?? []
  return paths.find((path) => basename(path) === `${pid}.samples`)
}

export const inProcess: Sampler = {
  name: 'the Python hook',
  availability: async () => ({ ok: true, version: '' }),
  members: membersOf,

  async watch(target, options) {
    const starts = membersOf(target).flat().map(record)
    const halt = onlyOnce(() => allEnded(starts.map(async (start) => (await start)())))
    // If one fails, the others must not stay slow.
    await allEnded(starts).catch(halt)
    return {
      halt: async () => void (await halt()),
      async stop(): Promise<Profiled> {
        const periods = options.periods?.()
        // A caller without periods looks its members up by thread, and some threads have ended by now.
        const stretches = (await halt()).flatMap(({ pid, stretches }) =>
          periods ? stretches : stretches.map((one) => ({ ...one, tid: pid })),
        )
        return { profiles: profilesOf(stretches, periods), raw: [], warnings: [] }
      },
      [Symbol.asyncDispose]: async () => void (await halt()),
    }
  },
}

function membersOf(target: Target): number[][] {
  return target.memberPids().map((pids) => pids.filter(hasHook))
}

/** Has the hook installed in every thread, and returns the file of its samples. */
async function wake(pid: number): Promise<string> {
  const sleeper = sleeperOf(pid)
  // Linux gives a signal to the thread whose id it is sent to, if that thread waits for it.
  if (sleeper !== undefined) process.kill(sleeper, 'SIGURG')
  for (let waitedMs = 0; waitedMs < WAKING_MS.max && hasHook(pid); waitedMs += WAKING_MS.step) {
    await waitFor(WAKING_MS.step, NEVER)
    const path = samplesFileOf(pid)
    if (path !== undefined && (await headOf(path, 1)).charCodeAt(0) > 0) return path
  }
  throw new UserError("swimbench's profiler did not start inside Python", {
    suggestion: 'Use flamegraph with py-spy.',
  })
}

/** Returns the function that ends the recording. */
async function record(pid: number): Promise<() => Promise<{ pid: number; stretches: Stretch[] }>> {
  const path = await wake(pid)
  const lines = (): string => readText(path).slice(1).split('\0', 1).join()
  const [fromS, before] = [nowNs() / 1e9, readTreeSchedules([pid])]
  return async () => {
    await overwriteFirstByte(path, 0)
    const toS = nowNs() / 1e9
    const { stretches: all, seen } = readSamples(lines())
    const stretches = all.filter((one) => one.fromS >= fromS)
    const timed = new Set(stretches.map(({ tid }) => tid))
    const sleeper = sleeperOf(pid)
    const own = new Map(readSchedules(pid))
    const untimed = [...readTreeSchedules([pid])].flatMap(([tid, { usedNs }]): Stretch[] => {
      const cpuS = (usedNs - (before.get(tid)?.usedNs ?? 0)) / 1e9
      const stack = own.has(tid) ? (seen.get(tid) ?? [NATIVE_THREADS]) : [CHILDREN]
      const times = { fromS, toS, cpuS, waitedS: toS - fromS - cpuS }
      return timed.has(tid) || tid === sleeper ? [] : [{ tid, stack, ...times, isUntimed: true }]
    })
    return { pid, stretches: [...stretches, ...untimed] }
  }
}
