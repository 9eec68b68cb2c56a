/** Reads the load of a block whose members have just started, so that its round can admit as many others as fit. */
import { cpus } from 'node:os'
import { sum } from 'simple-statistics'
import { readTreeRssBytes } from '../../machine/process-sampler.ts'
import { readTreeTimes } from '../../machine/thread-times.ts'
import { waitFor } from '../../machine/wait.ts'
import type { StartedMembers } from '../../run/run-options.ts'
import type { Load } from './capacity.ts'

/** A small program is calm at once. One that compiles its code, or is still joining, gets longer to calm down. */
const WINDOWS_MS = [250, 500, 1000, 1000]

type Totals = Record<'atS' | 'cpuS' | 'packets' | 'machineBusyMs' | 'machineMs', number>

/** `startCpuS` is the members' CPU time until they listened. */
export type StartLoad = Load & { readonly startCpuS: number }

/** Returns the load of the first window that `isLight` accepts, or else of the last. Undefined if a member has exited. */
export async function watchLoad(
  clusters: readonly StartedMembers[],
  isLight: (load: Load) => boolean,
  signal: AbortSignal,
): Promise<StartLoad | undefined> {
  let before = await readTotals(clusters)
  const startCpuS = before?.cpuS ?? 0
  const pids = clusters.flatMap((cluster) => cluster.pids)
  let load: StartLoad | undefined
  for (const windowMs of WINDOWS_MS) {
    await waitFor(windowMs, signal)
    const after = await readTotals(clusters)
    if (!before || !after || clusters.some((one) => one.brokenBy) || signal.aborted)
      return undefined
    const windowS = after.atS - before.atS
    load = {
      cores: Math.max(0, after.cpuS - before.cpuS) / windowS,
      bytes: readTreeRssBytes(pids),
      packetsPerS: (after.packets - before.packets) / windowS,
      startCpuS,
      machineShare:
        (after.machineBusyMs - before.machineBusyMs) / (after.machineMs - before.machineMs),
    }
    if (isLight(load)) break
    before = after
  }
  return load
}

async function readTotals(clusters: readonly StartedMembers[]): Promise<Totals | undefined> {
  // The run itself reports a network that has failed.
  const traffic = await Promise.all(clusters.map((one) => one.traffic?.().catch(() => []) ?? []))
  const times = clusters.flatMap(({ pids }) => pids.map(readTreeTimes))
  if (times.length === 0 || times.includes(undefined)) return undefined
  const machine = cpus().map((cpu) => cpu.times)
  const machineMs = sum(machine.flatMap((ofCore) => Object.values(ofCore)))
  return {
    atS: performance.now() / 1000,
    cpuS: sum(times.map((one) => one?.usedS ?? 0)),
    packets: sum(traffic.flat().map(({ udp, tcp }) => udp.packets + tcp.packets)),
    machineBusyMs: machineMs - sum(machine.map(({ idle }) => idle)),
    machineMs,
  }
}
