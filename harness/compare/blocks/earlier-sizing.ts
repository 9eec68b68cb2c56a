/** Finds what the trial runs of an earlier comparison have shown about the same base. */
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { storedOptions } from '../../measurements/block-run-options.ts'
import { recordedFolders } from '../../store/recorded-folders.ts'
import { type BlockSet, holdsBlocks, storedPlan } from './block-set.ts'
import type { Sides } from './block-trials.ts'

export type EarlierSizing = NonNullable<BlockSet['sizing']>

const COMPARISONS_READ_MAX = 20
/** These decide how the base runs, apart from what sizing chooses. */
const OPTIONS = ['project', 'protocol', 'network', 'warmupMs', 'updates', 'peers']

/** It is only a proposal, which one short trial run of both sides has to confirm. */
export async function earlierSizing(sides: Sides): Promise<EarlierSizing | undefined> {
  const { resultsDir } = sides.runOptions
  const options = storedOptions(sides.runOptions)
  const names = await recordedFolders(resultsDir, holdsBlocks)
  for (const name of names.slice(-COMPARISONS_READ_MAX).reverse()) {
    const stored = await storedPlan(join(resultsDir, name), resultsDir).catch(() => undefined)
    if (stored?.set.sizing === undefined) continue
    const { set } = stored
    if (set.base.checkout !== sides.builds.base.revision.checkout) continue
    if (!OPTIONS.every((key) => isDeepStrictEqual(set.options[key], options[key]))) continue
    return set.blocks.every(({ base }) => base !== null) ? set.sizing : undefined
  }
  return undefined
}
