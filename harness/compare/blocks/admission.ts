/** The first block of a first round starts alone. Its load decides how many others are admitted beside it. */
import { availableParallelism } from 'node:os'
import { sum } from 'simple-statistics'
import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import { FIRST_LOOK, LARGE_CHANGE } from '../../../analysis/compare/metrics/sequential.ts'
import { readCpuTime } from '../../machine/cpu-time.ts'
import { DEFAULT_TICKS_PER_SECOND, readTreeRssBytes } from '../../machine/process-sampler.ts'
import { readTreeTimes } from '../../machine/thread-times.ts'
import { waitFor } from '../../machine/wait.ts'
import { SIDES } from '../../measurements/side-names.ts'
import type { StartedMembers } from '../../run/run-options.ts'
import { blocksAtOnceFor, isOverloaded, type Load, ROUND_SIZES } from './capacity.ts'
import type { Bystander, Pairing } from './round.ts'

type Admission = {
  /** Takes a cluster whose members listen, or nothing when a run has ended. */
  watch(members?: StartedMembers): void
  admits(trial: { readonly block: number }): Promise<boolean>
  readonly admitted: Promise<Admitted>
}

/** `isStarved`: other work fills the machine, so the members may need more CPU time than they got. */
type Admitted = { readonly blocks: number; readonly isStarved: boolean }

export type Listeners = {
  /** Called when it is known how many blocks the round has. */
  readonly announce?: ((pairing: Pairing, blocks: number) => void) | undefined
  readonly bystander?: Bystander | undefined
}

/** More blocks than the first look needs pay only if each has few probes, and if they start within half of a run. */
const BEYOND_FIRST_LOOK = { packetsPerS: 80, startS: 5 }
/** If the largest round would take this long to start, the first has only the blocks of a verdict. */
const COSTLY_START_S = 20
/** Beside other work that keeps the cores this busy, clusters start slowly, so the round has only those that decide a large change. */
const FULL_MACHINE_SHARE = 0.9
/** A small program is calm at once. One that compiles its code, or is still joining, gets longer to calm down. */
const WINDOWS_MS = [250, 500, 1000, 1000]
const STEADY_RATIO = 0.8

type Totals = Record<'atS' | 'cpuS' | 'packets' | 'machineS', number>

/** `startCpuS` is the members' CPU time until they listened. `machineShare` is the share of all cores that any program uses. */
type StartLoad = Load & { readonly startCpuS: number; readonly machineShare: number }

export function admitting(
  pairing: Pairing,
  blocksMax: number,
  { announce, bystander }: Listeners,
  signal: AbortSignal,
): Admission {
  const clusters: StartedMembers[] = []
  const listening = Promise.withResolvers<readonly StartedMembers[]>()
  const wanted = Math.min(blocksMax, FIRST_LOOK)
  // A load that has stopped falling will not allow more, and a few blocks are then better than a wait.
  const isSettled = (load: Load, before: Load | undefined): boolean => {
    const isSteady = before !== undefined && load.cores > STEADY_RATIO * before.cores
    return (
      blocksAtOnceFor(pairing, load) >= Math.min(wanted, isSteady ? LARGE_CHANGE.blocks : wanted)
    )
  }
  let bystanding: Promise<void> | undefined
  const admit = async (): Promise<Admitted> => {
    const first = blocksMax > 1 ? await listening.promise : undefined
    const load = first && (await watchLoad(first, isSettled, signal))
    const blocks = load ? Math.min(blocksMax, firstBlocksFor(pairing, load)) : 1
    announce?.(pairing, blocks)
    // A second block may start without room for it, but a third does not.
    const allBlocks = blocks + (bystander?.blocks ?? 0)
    const hasRoom = blocks > 2 || (load && !isOverloaded(pairing, load, allBlocks))
    if (blocks > 1 && hasRoom) bystanding = bystander?.start(pairing)
    return { blocks, isStarved: load !== undefined && isStarved(pairing, load) }
  }
  const admitted = admit()
  return {
    admitted,
    async admits({ block }) {
      if (block === 1) return true
      const { blocks } = await admitted
      // No cluster may start while others are timed, and the window waits for the last block.
      if (block === blocks) await bystanding
      return block <= blocks
    },
    watch(members) {
      if (members === undefined) listening.resolve([])
      else if (clusters.push(members) === SIDES.length) listening.resolve([...clusters])
    },
  }
}

function isStarved({ runOptions }: Pairing, { machineShare }: StartLoad): boolean {
  return !runOptions.shield && machineShare > FULL_MACHINE_SHARE
}

export function firstBlocksFor(pairing: Pairing, load: StartLoad): number {
  const programs = Object.values(pairing.builds).map(({ program }) => program)
  const startS = (ROUND_SIZES[0] * load.startCpuS) / availableParallelism()
  const isCheap =
    load.packetsPerS < BEYOND_FIRST_LOOK.packetsPerS && startS < BEYOND_FIRST_LOOK.startS
  const isCostly = pairing.set.criteria?.bound && startS > COSTLY_START_S
  const usual = isCheap ? ROUND_SIZES[0] : isCostly ? BLOCKS_MIN : FIRST_LOOK
  const wanted = isStarved(pairing, load) ? LARGE_CHANGE.blocks : usual
  const blocks = Math.min(blocksAtOnceFor(pairing, load), wanted)
  if (programs.every(({ isOurs, isBuiltIn }) => isOurs || isBuiltIn)) return blocks
  // Later rounds may overlap once the members have calmed down. A second block shows whether a side's clusters can share a checkout.
  return Math.max(blocks, Math.min(2, blocksAtOnceFor(pairing, { ...load, cores: 0 })))
}

/** Returns the load of the first window that `isSettled` accepts, or else of the last. Undefined if a member has exited. */
async function watchLoad(
  clusters: readonly StartedMembers[],
  isSettled: (load: Load, before: Load | undefined) => boolean,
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
    const earlier = load
    load = {
      cores: Math.max(0, after.cpuS - before.cpuS) / windowS,
      bytes: readTreeRssBytes(pids),
      packetsPerS: (after.packets - before.packets) / windowS,
      startCpuS,
      machineShare: (after.machineS - before.machineS) / windowS / availableParallelism(),
    }
    if (isSettled(load, earlier)) break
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
