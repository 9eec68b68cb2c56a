/** The results of an interleaved measurement, and how they are read back from disk. */
import { join } from 'node:path'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { recordedFolders } from '../../records/store/recorded-folders.ts'
import { resolveRun } from '../../records/store/store.ts'
import type { RunObserver } from '../../run/run-options.ts'
import type { BuildObserver } from '../building/build-steps.ts'
import type { Revision } from '../building/revision.ts'
import type { SideName } from './block-order.ts'
import { differencesBetween, type StoredOptions } from './block-run-options.ts'
import { type BlockEntry, type BlockSet, holdsBlocks, readBlockSet } from './block-set.ts'

/** One run of each build, one right after the other. */
export type MeasuredBlock = {
  /** Counts from 1. */
  readonly block: number
  readonly first: SideName
  /** Undefined if the block is incomplete: no run of that side came to its end. */
  readonly base: RunRecord | undefined
  readonly candidate: RunRecord | undefined
  /** What went wrong in runs that failed, also where a second attempt succeeded. */
  readonly problems: readonly string[]
}

export type MeasuredBlocks = {
  readonly id: string
  /** `results/<id>`; the runs lie in it. */
  readonly folder: string
  /** `interrupted`: there are fewer blocks than planned, and `resumeFrom: id` goes on. */
  readonly outcome: 'complete' | 'interrupted'
  readonly seed: number
  /** How many blocks were decided on beforehand. */
  readonly planned: number
  readonly base: Revision
  readonly candidate: Revision
  /** Finished ones, in their order, incomplete ones among them. */
  readonly blocks: readonly MeasuredBlock[]
}

export interface BlocksObserver extends RunObserver, BuildObserver {
  /** A block is over, or was found finished by a measurement that goes on. */
  block(block: MeasuredBlock, standing: { readonly planned: number; readonly leftMs: number }): void
}

/** Undefined where `folder` holds no measurement. */
export async function readMeasuredBlocks(folder: string): Promise<MeasuredBlocks | undefined> {
  const set = await readBlockSet(folder)
  return set === undefined ? undefined : measuredBlocks(folder, set, await readBlocks(folder, set))
}

/**
 * The newest whole measurement of these two commits, from any earlier time. `like`: how it has to have been made; in
 * whatever way when left out.
 */
export async function findMeasuredBlocks(
  resultsDir: string,
  base: Revision,
  candidate: Revision,
  like?: { readonly options: StoredOptions; readonly blocks: number },
): Promise<MeasuredBlocks | undefined> {
  const found: { readonly folder: string; readonly startedAt: string }[] = []
  for (const name of await recordedFolders(resultsDir, holdsBlocks)) {
    const folder = join(resultsDir, name)
    // One that is broken is passed over here; whoever names it is told why.
    const set = await readBlockSet(folder).catch(() => undefined)
    const isWanted =
      set !== undefined &&
      set.blocks.length >= set.planned &&
      set.base.checkout === base.checkout &&
      set.candidate.checkout === candidate.checkout &&
      (like === undefined ||
        (set.planned >= like.blocks && differencesBetween(set.options, like.options).length === 0))
    if (isWanted) found.push({ folder, startedAt: set.startedAt })
  }
  const [newest] = found.sort((one, other) => (one.startedAt < other.startedAt ? 1 : -1))
  return newest === undefined ? undefined : readMeasuredBlocks(newest.folder)
}

export function measuredBlocks(
  folder: string,
  set: BlockSet,
  blocks: readonly MeasuredBlock[],
): MeasuredBlocks {
  const { id, seed, planned, base, candidate } = set
  const outcome = blocks.length >= planned ? 'complete' : 'interrupted'
  return { id, folder, outcome, seed, planned, base, candidate, blocks }
}

export async function readBlocks(folder: string, set: BlockSet): Promise<MeasuredBlock[]> {
  const record = async (name: string | null) =>
    name === null ? undefined : (await resolveRun(join(folder, name), folder)).record
  const blocks: MeasuredBlock[] = []
  for (const { block, first, base, candidate, problems } of set.blocks) {
    const records = { base: await record(base), candidate: await record(candidate) }
    blocks.push({ block, first, ...records, problems })
  }
  return blocks
}

export function isComplete({ base, candidate }: BlockEntry): boolean {
  return base !== null && candidate !== null
}
