/** Records the stacks of JVMs inside `options.periods` with async-profiler, as an on-CPU and an off-CPU profile. */
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { profilesOfJfr, readJfrSamples } from '../../../analysis/profiles/readers/jfr-samples.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Backend, Profiled } from '../backend.ts'
import { asyncProfiler, sendCommand, TIMEOUT_S } from './async-profiler.ts'

const CPU_INTERVAL_NS = 200_000
/** Looking for waits costs CPU time even in an idle JVM, so all of them share one budget. */
const WALL_HZ = { total: 4000, max: 997 }
/** Leaves out the system's description, properties, libraries and load. */
const ONLY_SAMPLES = 'jfropts=0xf'

export const timedJvm: Pick<Backend, 'watch'> = {
  async watch(target, options) {
    const pids = asyncProfiler.members?.(target).flat() ?? []
    if (pids.length === 0) throw new UserError('No member is a JVM')
    await using resources = new AsyncDisposableStack()
    const folder = resolve(resources.use(await temporaryFolder()).path)
    const fileOf = (pid: number): string => join(folder, `${pid}.jfr`)
    const started: number[] = []
    const stopAll = onlyOnce(async () => {
      await Promise.allSettled(started.map((pid) => sendCommand(pid, 'stop')))
    })
    resources.defer(stopAll)

    const wallHz = Math.min(WALL_HZ.max, WALL_HZ.total / pids.length, options.frequencyHz)
    const wallNs = Math.round(1e9 / wallHz)
    // Without privileges, the event `cpu` would use a timer that fires only at the scheduler's ticks.
    const wall = options.skipsWaits ? '' : `,wall=${wallNs}`
    const events = `event=cpu-clock,interval=${CPU_INTERVAL_NS}${wall}`
    const start = `start,${events},jfr,${ONLY_SAMPLES},clock=monotonic,timeout=${TIMEOUT_S}`
    const starts = pids.map(async (pid) => {
      await sendCommand(pid, `${start},file=${fileOf(pid)}`)
      started.push(pid)
    })
    const failed = (await Promise.allSettled(starts)).find((one) => one.status === 'rejected')
    options.signal.throwIfAborted()
    if (failed) throw new UserError(`async-profiler could not attach: ${messageOf(failed.reason)}`)

    const cleanup = resources.move()
    return {
      stop: onlyOnce(async (): Promise<Profiled> => {
        await stopAll()
        const intervals = { cpuS: CPU_INTERVAL_NS / 1e9, wallS: wallNs / 1e9 }
        const recordings = pids.map((pid) => {
          const file = fileOf(pid)
          const samples = existsSync(file) && readJfrSamples(readFileSync(file), intervals)
          if (!samples) throw new UserError(`Process ${pid} did not write all of its samples`)
          return samples
        })
        const profiles = profilesOfJfr(recordings, options.periods?.() ?? [])
        return { profiles, raw: [], warnings: [] }
      }),
      [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
    }
  },
}
