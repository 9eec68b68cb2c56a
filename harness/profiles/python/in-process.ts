/**
 * Profiles Python members from inside, with the files of `inside/`. That needs no tool and no right, but the members must have been
 * started for it, and are slower, so it serves only untimed clusters.
 */
import { findPackageJSON } from 'node:module'
import { basename, dirname, join } from 'node:path'
import {
  NATIVE_THREADS,
  profilesOf,
  readStretches,
  type Stretch,
} from '../../../analysis/profiles/readers/python-samples.ts'
import type { Target } from '../../capture/target/target.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { overwriteFirstByte } from '../../machine/files/write.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readText } from '../../machine/process-info.ts'
import { readSchedules } from '../../machine/thread-times.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Profiled, Sampler } from '../backend.ts'

const FILES = ['sitecustomize.py', 'swimbench_sampler.py']
/** A recording ends at this size, which a spinning member reaches in a few seconds. The file has room for two, and their stacks. */
const MEBIBYTES = { ofRecording: 3, ofFile: 7 }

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
    const halt = onlyOnce(async () => (await Promise.all(recordings.map((end) => end()))).flat())
    return {
      halt: async () => void (await halt()),
      async stop(): Promise<Profiled> {
        return { profiles: profilesOf(await halt(), options.periods?.()), raw: [], warnings: [] }
      },
      [Symbol.asyncDispose]: async () => void (await halt()),
    }
  },
}

function membersOf(target: Target): number[][] {
  return target.memberPids().map((pids) => pids.filter(samplesFileOf))
}

/** Returns the function that ends the recording. */
async function record(pid: number): Promise<() => Promise<Stretch[]>> {
  const path = samplesFileOf(pid) ?? ''
  const lines = (): string => readText(path).slice(1).split('\0', 1).join()
  const limit = Math.ceil(lines().length / 1024 ** 2) + MEBIBYTES.ofRecording
  const [fromS, before] = [nowNs() / 1e9, new Map(readSchedules(pid))]
  await overwriteFirstByte(path, Math.min(limit, MEBIBYTES.ofFile))
  return async () => {
    await overwriteFirstByte(path, 0)
    const toS = nowNs() / 1e9
    const stretches = readStretches(lines()).filter((one) => one.fromS >= fromS)
    const inPython = new Set([pid, ...stretches.map(({ tid }) => tid)])
    const native = readSchedules(pid).flatMap(([tid, { usedNs }]): Stretch[] => {
      const cpuS = (usedNs - (before.get(tid)?.usedNs ?? 0)) / 1e9
      const waitedS = toS - fromS - cpuS
      return inPython.has(tid) ? [] : [{ tid, fromS, toS, cpuS, waitedS, stack: [NATIVE_THREADS] }]
    })
    return [...stretches, ...native]
  }
}
