/**
 * Profiles Python members from inside, with the files of `inside/`. That needs no tool and no right, but the members must have been
 * started for it, and are slower, so it serves only untimed clusters.
 */
import { findPackageJSON } from 'node:module'
import { basename, dirname, join } from 'node:path'
import {
  profilesOf,
  readSamples,
  type Stretch,
} from '../../../analysis/profiles/readers/python-samples.ts'
import type { FrameInput } from '../../../analysis/stacks/profile-builder.ts'
import type { Target } from '../../capture/target/target.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { overwriteFirstByte } from '../../machine/files/write.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readText } from '../../machine/process-info.ts'
import { readSchedules, readTreeSchedules } from '../../machine/thread-times.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Profiled, Sampler } from '../backend.ts'

const FILES = ['sitecustomize.py', 'swimbench_guard.py', 'swimbench_sampler.py']
/** A recording ends at this size, which a spinning member reaches in a few seconds. The file has room for two, and their stacks. */
const MEBIBYTES = { ofRecording: 3, ofFile: 7 }

/** Stand for the work that no hook sees: that of threads such as gRPC's, and that of the program's other processes. */
const NATIVE_THREADS: FrameInput = { name: 'native threads', file: '', line: 0, layer: 'library' }
const CHILDREN: FrameInput = { name: 'child processes', file: '', line: 0, layer: 'own' }

/** `folder` gets the hook and its samples. */
export async function pythonLaunch(folder: string): Promise<Pick<ToolLaunch, 'pythonPath'>> {
  const root = dirname(findPackageJSON(import.meta.url) ?? '.')
  await copyFiles(join(root, 'harness/profiles/python/inside'), folder, FILES)
  return { pythonPath: folder }
}

/** Undefined unless the process has loaded the hook. A forked child has its parent's file, and no hook. */
export function samplesFileOf(pid: number): string | undefined {
  const paths: string[] = readText(`/proc/${pid}/maps`).match(/\/.*\.samples$/gm) ?? []
  return paths.find((path) => basename(path) === `${pid}.samples`)
}

export const inProcess: Sampler = {
  name: 'the Python hook',
  availability: async () => ({ ok: true, version: '' }),
  members: membersOf,

  async watch(target, options) {
    const recordings = await Promise.all(membersOf(target).flat().map(record))
    const halt = onlyOnce(() => Promise.all(recordings.map((end) => end())))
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
  return target.memberPids().map((pids) => pids.filter(samplesFileOf))
}

/** Returns the function that ends the recording. */
async function record(pid: number): Promise<() => Promise<{ pid: number; stretches: Stretch[] }>> {
  const path = samplesFileOf(pid) ?? ''
  const lines = (): string => readText(path).slice(1).split('\0', 1).join()
  const limit = Math.ceil(lines().length / 1024 ** 2) + MEBIBYTES.ofRecording
  const [fromS, before] = [nowNs() / 1e9, readTreeSchedules([pid])]
  await overwriteFirstByte(path, Math.min(limit, MEBIBYTES.ofFile))
  return async () => {
    await overwriteFirstByte(path, 0)
    const toS = nowNs() / 1e9
    const { stretches: all, seen } = readSamples(lines())
    const stretches = all.filter((one) => one.fromS >= fromS)
    const timed = new Set(stretches.map(({ tid }) => tid))
    const own = new Map(readSchedules(pid))
    const untimed = [...readTreeSchedules([pid])].flatMap(([tid, { usedNs }]): Stretch[] => {
      const cpuS = (usedNs - (before.get(tid)?.usedNs ?? 0)) / 1e9
      const stack = own.has(tid) ? (seen.get(tid) ?? [NATIVE_THREADS]) : [CHILDREN]
      const times = { fromS, toS, cpuS, waitedS: toS - fromS - cpuS }
      return timed.has(tid) ? [] : [{ tid, stack, ...times, isUntimed: true }]
    })
    return { pid, stretches: [...stretches, ...untimed] }
  }
}
