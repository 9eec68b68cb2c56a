/** The first block of a first round starts alone. Its load decides how many others are admitted beside it. */
import { availableParallelism } from 'node:os'
import { sum } from 'simple-statistics'
import { FIRST_LOOK } from '../../../analysis/compare/metrics/sequential.ts'
import { readCpuTime } from '../../machine/cpu-time.ts'
import { DEFAULT_TICKS_PER_SECOND, readTreeRssBytes } from '../../machine/process-sampler.ts'
import { readTreeTimes } from '../../machine/thread-times.ts'
import { waitFor } from '../../machine/wait.ts'
import { SIDES } from '../../measurements/side-names.ts'
import type { StartedMembers } from '../../run/run-options.ts'
import { blocksAtOnceFor, hasRoomForUntimed, type Load, ROUND_SIZES } from './capacity.ts'
import type { Pairing } from './round.ts'
import { runsMsOf } from './sizing.ts'

export type AdmissionHooks = {
  /** Called when it is known how many blocks the round has, and about how long they will take. */
  readonly announce?: (pairing: Pairing, blocks: number, roundMs: number) => void
  /** Starts the untimed trials, if there is room for them. They are dropped if the round is set aside. */
  readonly startBeside?: ((pairing: Pairing) => Promise<AsyncDisposable | undefined>) | undefined
}

type Admitted = {
  readonly blocks: number
  readonly machineShare: number
  readonly beside: AsyncDisposable | undefined
}

type Admission = {
  /** Takes a cluster whose members listen, or nothing when a run has ended. */
  watch(members?: StartedMembers): void
  admits(trial: { readonly block: number }): Promise<boolean>
  readonly admitted: Promise<Admitted>
}

/** Forming a cluster and storing its run, and our own CPU time for each member. To check: `npm run bench -- compare --subject fixed`. */
const OVERHEAD = { ms: 3000, cpuMsPerMember: 110 }
/** Eight interpreters start within this CPU time, and eight JVMs do not. */
const HEAVY_START_CPU_S = 5
/** More blocks than the first look needs pay only if each has few probes, and if they start within half of a run. */
const BEYOND_FIRST_LOOK = { packetsPerS: 80, startS: 5 }
/** A small program is calm at once. One that compiles its code, or is still joining, gets longer to calm down. */
const WINDOWS_MS = [250, 500, 1000, 1000]

type Totals = Record<'atS' | 'cpuS' | 'packets' | 'machineS', number>

/** `startCpuS` is the members' CPU time until they listened. */
type StartLoad = Load & { readonly startCpuS: number }

export function admitting(
  pairing: Pairing,
  blocksMax: number,
  { announce, startBeside }: AdmissionHooks,
  signal: AbortSignal,
): Admission {
  const { runOptions } = pairing
  const clusters: StartedMembers[] = []
  const listening = Promise.withResolvers<readonly StartedMembers[]>()
  const wanted = Math.min(blocksMax, FIRST_LOOK)
  const isLight = (load: Load): boolean =>
    blocksAtOnceFor(pairing, load) >= wanted && hasRoomForUntimed(pairing, load, wanted)
  const admit = async (): Promise<Admitted> => {
    const beganAtMs = performance.now()
    const first = blocksMax > 1 ? await listening.promise : undefined
    const startMs = performance.now() - beganAtMs
    const load = first && (await watchLoad(first, isLight, signal))
    const blocks = load ? Math.min(blocksMax, firstBlocksFor(pairing, load)) : 1
    const runsMs = runsMsOf(runOptions, OVERHEAD.ms + runOptions.warmupMs + runOptions.durationMs)
    announce?.(pairing, blocks, runsMs + blocks * blockStartMs(runOptions, load, startMs))
    const hasRoom = load !== undefined && blocks > 1 && hasRoomForUntimed(pairing, load, blocks)
    const beside = hasRoom ? await startBeside?.(pairing) : undefined
    return { blocks, machineShare: load?.machineShare ?? 0, beside }
  }
  const admitted = admit()
  return {
    admitted,
    admits: async ({ block }) => block === 1 || block <= (await admitted).blocks,
    watch(members) {
      if (members === undefined) listening.resolve([])
      else if (clusters.push(members) === SIDES.length) listening.resolve([...clusters])
    },
  }
}

/** The time that each block adds to its round, by starting its members. The first block took `firstMs` until they listened. */
export function blockStartMs(
  { nodes }: Pick<Pairing['runOptions'], 'nodes'>,
  load: StartLoad | undefined,
  firstMs: number,
): number {
  const cores = availableParallelism()
  const { startCpuS = 0, machineShare = 0, cores: ownCores = 0 } = load ?? {}
  // Members start at ordinary priority. They get the idle cores, and about half of those that other work keeps busy.
  const busyCores = Math.max(0, Math.min(1, machineShare) * cores - ownCores)
  const ownMs = SIDES.length * nodes * OVERHEAD.cpuMsPerMember
  const byCpuMs = (1000 * startCpuS + ownMs) / (cores - busyCores / 2)
  // A start that is mostly computation takes as long again. Any other mostly waits, which blocks do together.
  return startCpuS >= HEAVY_START_CPU_S ? Math.max(byCpuMs, firstMs) : byCpuMs
}

function firstBlocksFor(pairing: Pairing, load: StartLoad): number {
  const programs = Object.values(pairing.builds).map(({ program }) => program)
  const startS = (ROUND_SIZES[0] * load.startCpuS) / availableParallelism()
  const isCheap =
    load.packetsPerS < BEYOND_FIRST_LOOK.packetsPerS && startS < BEYOND_FIRST_LOOK.startS
  const blocks = Math.min(blocksAtOnceFor(pairing, load), isCheap ? ROUND_SIZES[0] : FIRST_LOOK)
  if (programs.every(({ isOurs, isBuiltIn }) => isOurs || isBuiltIn)) return blocks
  // Later rounds may overlap once the members have calmed down. A second block shows whether a side's clusters can share a checkout.
  return Math.max(blocks, Math.min(2, blocksAtOnceFor(pairing, { ...load, cores: 0 })))
}

/** Returns the load of the first window that `isLight` accepts, or else of the last. Undefined if a member has exited. */
async function watchLoad(
  clusters: readonly StartedMembers[],
  isLight: (load: Load) => boolean,
  signal: AbortSignal,
): Promise<StartLoad | undefined> {
  let before = await readTotals(clusters)
  const startCpuS = before?.cpuS ?? 0
  const pids = clusters.flatMap((cluster) => cluster.pids)
  let load: StartLoad | undefined
  for (const windowMs of before ? WINDOWS_MS : []) {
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
      machineShare: (after.machineS - before.machineS) / windowS / availableParallelism(),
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
  return {
    atS: performance.now() / 1000,
    cpuS: sum(times.map((one) => one?.usedS ?? 0)),
    packets: sum(traffic.flat().map(({ udp, tcp }) => udp.packets + tcp.packets)),
    machineS: readCpuTime(DEFAULT_TICKS_PER_SECOND)?.usedS ?? 0,
  }
}
