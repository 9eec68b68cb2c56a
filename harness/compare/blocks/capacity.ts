/** How many blocks the machine can measure at once, without changing their timings. */
import { availableParallelism } from 'node:os'
import { mean } from 'simple-statistics'
import { BLOCKS_MIN } from '../../../analysis/compare/metrics/judge.ts'
import { FIRST_LOOK, LARGE_CHANGE } from '../../../analysis/compare/metrics/sequential.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { readAvailableBytes } from '../../machine/memory/limits.ts'
import { startsSlowly } from '../../measurements/block-run-options.ts'
import { SIDES } from '../../measurements/side-names.ts'
import type { BlockSet } from './block-set.ts'
import type { Sides } from './block-trials.ts'

/** What the two clusters of one block use together. */
export type Load = {
  readonly cores: number
  readonly bytes: number
  /** 0 where packets are not counted. */
  readonly packetsPerS: number
}

/** The share of all cores that timed clusters may use. A probe then finds two idle cores in over half of the cases, so its median stands. */
const CPU_SHARE_MAX = 0.25
/** The blocks that the first verdict needs may use more, because two rounds would double the wait for it. */
const FOR_VERDICT = {
  withMargin: { blocks: LARGE_CHANGE.blocks, cpuShare: 0.375 },
  withBound: { blocks: BLOCKS_MIN, cpuShare: 0.5 },
}
/**
 * Shielded members do not wait for background threads or the harness, so a few blocks may use more. With eight such blocks, the
 * clusters that have formed leave too little CPU for starting the others. A library's collector keeps its priority, so that four
 * blocks of memberlist have twice the slow probes of two. To check: `npm run bench -- compare --subject memberlist`.
 */
const SHIELDED = { cpuShare: 0.5, blocks: { agent: 4, library: 2, other: 1 } }
/** Half, because heaps grow after their start. */
const MEMORY_SHARE_MAX = 0.5
/** One event loop reads the output and the packets of all members. To check: `npm run bench -- compare --subject fixed`. */
const HARNESS_MAX = { members: 128, packetsPerS: 3000 }
/** Each divides the next, so that rounds end at the looks. */
export const ROUND_SIZES = [2 * FIRST_LOOK, FIRST_LOOK, 4, 2, 1] as const
/** Where every round has a look, these sizes reach the first one exactly. */
const SIZES_WITH_BOUND = [BLOCKS_MIN, BLOCKS_MIN / 2]

type Planned = Sides & { readonly set: Pick<BlockSet, 'criteria'> }

/** Idle members mostly sleep, so many blocks can measure in the same time. Each has its own processes, and so remains one observation. */
export function blocksAtOnceFor(sides: Planned, load: Load): number {
  const byMembers = HARNESS_MAX.members / (SIDES.length * sides.runOptions.nodes)
  const most = Math.min(
    blocksCarried(sides, load),
    byMembers,
    HARNESS_MAX.packetsPerS / load.packetsPerS,
  )
  const sizes = [...ROUND_SIZES, ...(sides.set.criteria?.bound ? SIZES_WITH_BOUND : [])]
  return Math.max(1, ...sizes.filter((count) => count <= most))
}

/** Whether so many blocks with this load take CPU time from each other. */
export function isOverloaded(
  sides: Sides,
  { cores }: Pick<Load, 'cores'>,
  blocks: number,
): boolean {
  const coresMax = SHIELDED.cpuShare * availableParallelism()
  return sides.runOptions.isDuet === true && blocks * cores > coresMax
}

/** The blocks for which there is CPU time and memory. */
function blocksCarried({ builds, runOptions, set }: Planned, load: Load): number {
  const forVerdict = set.criteria?.bound ? FOR_VERDICT.withBound : FOR_VERDICT.withMargin
  const blocksWithin = (share: number): number => (share * availableParallelism()) / load.cores
  const withShield = Math.min(
    ...Object.values(builds).map(shieldedBlocksMax),
    blocksWithin(SHIELDED.cpuShare),
  )
  return Math.min(
    Math.max(
      blocksWithin(CPU_SHARE_MAX),
      Math.min(forVerdict.blocks, blocksWithin(forVerdict.cpuShare)),
      runOptions.shield ? withShield : 0,
    ),
    (MEMORY_SHARE_MAX * readAvailableBytes()) / load.bytes,
  )
}

/** A cold JVM needs several times the CPU time of a warm one, and a user's program may be of that kind too. */
function shieldedBlocksMax({ program }: Sides['builds']['base']): number {
  const { agent, library, other } = SHIELDED.blocks
  if (program.isOurs) return agent
  return program.isBuiltIn && !startsSlowly(program) ? library : other
}

/** The load that these runs have had. Undefined unless each has its CPU use and memory. */
export function loadOf(records: readonly RunRecord[]): Load | undefined {
  const isKnown = ({ cpu, memory }: RunRecord): boolean =>
    cpu.perAgent !== null && memory.rssBytesPerAgent !== null
  if (records.length === 0 || !records.every(isKnown)) return undefined
  const ofBlock = (perMember: (record: RunRecord) => number | null | undefined): number =>
    SIDES.length * mean(records.map((record) => (perMember(record) ?? 0) * record.config.nodes))
  return {
    cores: ofBlock(({ cpu }) => cpu.perAgent),
    bytes: ofBlock(({ memory }) => memory.rssBytesPerAgent),
    packetsPerS: ofBlock(({ traffic }) => traffic?.packetsPerMemberPerSecond),
  }
}
