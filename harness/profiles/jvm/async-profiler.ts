/**
 * async-profiler as a profiler for JVMs. It runs inside the JVM, so unlike perf it can name interpreted and
 * inlined methods. Its library cannot be unloaded, so it is the default only for JVMs that swimbench starts.
 */

import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseJvmStacks } from '../../../analysis/profiles/readers/jvm-stacks.ts'
import { findProgram } from '../../machine/command.ts'
import { installCommand } from '../../machine/doctor/tools.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { refuseFullDisk } from '../../machine/files/writable.ts'
import { refuse } from '../../machine/option.ts'
import { readText } from '../../machine/process-info.ts'
import { unavailable } from '../../machine/tools/tool.ts'
import type { Backend, Profiled } from '../backend.ts'
import { runtimeOf } from '../process-runtime.ts'
import { askJvm, leftoverSocket } from './attach.ts'
import { downloadLibrary, libraryPath, VERSION } from './download.ts'
import { jvmLaunch } from './jvm-launch.ts'

/** The profiler stops itself after this time, in case swimbench is killed. It is longer than any capture. */
export const TIMEOUT_S = 660
const FORMAT = 'collapsed,threads,ann,lib,dot'

export const asyncProfiler: Backend = {
  name: 'async-profiler',
  attaches: true,
  supportsOffCpu: false,
  // The frequency is capped because each sample costs a signal and a stack walk inside the JVM.
  frequencyHzMax: 9973,
  launch: (_, program) => ({ ...jvmLaunch(program), leftovers: (pid) => [leftoverSocket(pid)] }),
  members: (target) =>
    target.memberPids().map((pids) => pids.filter((pid) => runtimeOf(pid) === 'jvm')),
  prepare: downloadLibrary,

  async availability(machine) {
    if (existsSync(libraryPath()) || findProgram('mvn') !== undefined)
      return { ok: true, version: VERSION }
    const reason = 'Maven is needed to download async-profiler'
    return unavailable(reason, installCommand(machine, 'maven'))
  },

  requireAttachable(pid) {
    if (runtimeOf(pid) === 'jvm') return
    refuse(`async-profiler profiles JVMs only, and process ${pid} is not one`, 'Omit --backend.')
  },

  async watch(target, { frequencyHz }) {
    const pids = asyncProfiler.members?.(target).flat() ?? []
    await using resources = new AsyncDisposableStack()
    const folder = resolve(resources.use(await temporaryFolder()).path)
    const profiledPids = new Set<number>()
    const stopAll = (options: (pid: number) => string) => {
      const stopping = [...profiledPids].map((pid) => sendCommand(pid, options(pid)))
      profiledPids.clear()
      return Promise.allSettled(stopping)
    }
    resources.defer(async () => void (await stopAll(() => 'stop')))
    const start = `start,event=cpu,interval=${Math.round(1e9 / frequencyHz)},threads,timeout=${TIMEOUT_S}`
    const starts = pids.map((pid) => sendCommand(pid, start).then(() => profiledPids.add(pid)))
    const failedStart = (await Promise.allSettled(starts)).find((one) => one.status === 'rejected')
    if (failedStart !== undefined) {
      throw new UserError(`async-profiler could not attach: ${messageOf(failedStart.reason)}`, {
        suggestion: 'Use --backend perf.',
      })
    }
    const startedMs = performance.now()
    const cleanup = resources.move()
    return {
      async stop(): Promise<Profiled> {
        const durationS = (performance.now() - startedMs) / 1000
        const fileOf = (pid: number) => join(folder, `${pid}.txt`)
        const totalsOf = (pid: number) => join(folder, `${pid}.totals.txt`)
        await stopAll((pid) => `stop,${FORMAT},file=${fileOf(pid)}`)
        await Promise.allSettled(
          pids.map((pid) => sendCommand(pid, `dump,${FORMAT},total,file=${totalsOf(pid)}`)),
        )
        await refuseFullDisk(join(folder, 'profile'))
        const stacks = pids.map((pid) => readText(fileOf(pid))).join('')
        const totals = pids.map((pid) => readText(totalsOf(pid))).join('')
        const pidsWithoutSamples = pids.filter((pid) => !existsSync(fileOf(pid)))
        return {
          profiles: [parseJvmStacks(stacks, frequencyHz, durationS, totals)],
          raw: [],
          warnings: pidsWithoutSamples.map((pid) => ({
            code: 'samples-lost',
            message: `process ${pid} did not write its samples`,
            advice: 'Use --backend perf, which keeps the samples if a process exits.',
          })),
        }
      },
      [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
    }
  },
}

export async function sendCommand(pid: number, options: string): Promise<void> {
  const answer = await askJvm(pid, 'load', [libraryPath(), 'true', `${options},loglevel=error`])
  if (!/^(?:return code: )?0$/m.test(answer)) throw new Error(answer)
}
