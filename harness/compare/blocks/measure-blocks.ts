/** Measures two commits or implementations against each other: builds both, then runs them in interleaved blocks. */

import { join } from 'node:path'
import { BLOCKS_MIN } from '../../../analysis/figures/comparison/judge.ts'
import { formatDurationShort, plural } from '../../../analysis/figures/format.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { BLOCKS_FILE, findMeasurement } from '../../records/store/recorded-folders.ts'
import { newId } from '../../records/store/run-id.ts'
import type { Build } from '../building/build-revision.ts'
import { checkContract } from '../building/check-contract.ts'
import { describeRevision, type Revision } from '../building/revision.ts'
import { buildSide, defaultSettings, resolveSide, type SettingsFor } from '../building/side.ts'
import type { SideName } from './block-order.ts'
import {
  type BlockRunOptions,
  differencesBetween,
  isParallel,
  storedOptions,
} from './block-run-options.ts'
import { BlockSession } from './block-session.ts'
import { type BlockSet, readBlockSet, settingsKey } from './block-set.ts'
import type { BlocksObserver, MeasuredBlocks } from './measured-blocks.ts'

export type MeasureRequest = {
  /** A git ref or an implementation each; undefined is the working tree as it is now. The same twice is an A/A measurement. */
  readonly base: string | undefined
  readonly candidate: string | undefined
  /** Where the repository is; the folder of this process by default. */
  readonly repositoryFolder?: string
  readonly blocks: number
  /** Decides the order of the blocks; a measurement that is resumed keeps its own. */
  readonly seed: number
  /** `resultsDir` and `tracesDir` are where the measurement gets its folders. */
  readonly runOptions: BlockRunOptions
  /** What implementations that are no build of ours get of it; their defaults when left out. */
  readonly settingsFor?: SettingsFor | undefined
  /** The measurement to go on with: its id or a beginning that no other id has, `latest`, or its folder. */
  readonly resumeFrom?: string
  /** Commits to measure instead of looking the names up again, which may have moved. */
  readonly pinned?: Partial<Record<SideName, Revision>>
  /** Stored with the plan. */
  readonly criteria?: BlockSet['criteria']
  readonly signal: AbortSignal
  readonly observer: BlocksObserver
}

/** Ctrl-C keeps finished blocks: the outcome then is `interrupted`. */
export async function measureBlocks(request: MeasureRequest): Promise<MeasuredBlocks> {
  const { repositoryFolder = process.cwd(), runOptions, pinned, signal, observer } = request
  const base = pinned?.base ?? (await resolveSide(repositoryFolder, request.base))
  const candidate = pinned?.candidate ?? (await resolveSide(repositoryFolder, request.candidate))
  const { set, folder } = await planned(request, base, candidate)
  const settings = { ...set.settings }
  const settingsFor: SettingsFor = (implementation) => {
    const chosen = (request.settingsFor ?? defaultSettings)(implementation)
    settings[settingsKey(implementation)] = chosen
    return chosen
  }
  const note = (text: string) => observer.note(text)
  const building = { signal, observer, project: runOptions.project }
  const builds: Record<SideName, Build> = {
    base: await buildSide(repositoryFolder, base, building, settingsFor),
    candidate: await buildSide(repositoryFolder, candidate, building, settingsFor),
  }
  await checkContract(builds.base, runOptions, signal)
  if (candidate.checkout !== base.checkout)
    await checkContract(builds.candidate, runOptions, signal)
  const tracesFolder = join(runOptions.tracesDir, set.id)
  // Members of others need hosts of their own, and then ours are to have no shorter way.
  const needsHosts = Object.values(builds).some(({ program }) => !program.isOurs)
  const parts = {
    ...{ set: { ...set, settings }, folder, tracesFolder, builds, signal, observer },
    runOptions: needsHosts ? { ...runOptions, network: 'virtual' as const } : runOptions,
  }
  const session = await BlockSession.open(parts)
  note(describePlan(set, runOptions, session.leftMs(set.planned)))
  if (set.planned < BLOCKS_MIN) {
    note(`A verdict needs at least ${BLOCKS_MIN} blocks, so the result will be inconclusive.`)
  }
  const measured = await session.measureUpTo(set.planned)
  if (measured.outcome === 'interrupted') {
    note(
      `Interrupted after ${plural(measured.blocks.length, 'block')}; to continue: swimbench compare --resume ${set.id}`,
    )
  }
  return measured
}

type Plan = { readonly set: BlockSet; readonly folder: string }

/** The plan of a new measurement, or that of the one to go on with. */
async function planned(
  { resumeFrom, runOptions, blocks, seed, criteria }: MeasureRequest,
  base: Revision,
  candidate: Revision,
): Promise<Plan> {
  const options = storedOptions(runOptions)
  if (resumeFrom !== undefined) {
    const found = await storedPlan(resumeFrom, runOptions.resultsDir)
    refuseOther(found.set, { base, candidate, options, planned: blocks })
    return found
  }
  const startedAt = new Date()
  const id = newId('compare', startedAt, Math.random)
  const set: BlockSet = {
    schemaVersion: 1,
    id,
    startedAt: startedAt.toISOString(),
    seed,
    planned: blocks,
    base: { ...base, name: maskCommand(base.name) },
    candidate: { ...candidate, name: maskCommand(candidate.name) },
    options,
    criteria,
    blocks: [],
  }
  return { set, folder: join(runOptions.resultsDir, id) }
}

export async function storedPlan(argument: string, resultsDir: string): Promise<Plan> {
  const folder = await findMeasurement(argument, resultsDir, BLOCKS_FILE)
  const set = await readBlockSet(folder)
  if (set === undefined) throw new UserError(`${join(folder, BLOCKS_FILE)} no longer exists`)
  return { set, folder }
}

/** All blocks of a measurement must have the same commits and options. */
function refuseOther(
  set: BlockSet,
  wanted: Pick<BlockSet, 'base' | 'candidate' | 'options' | 'planned'>,
): void {
  const other = (['base', 'candidate'] as const).filter(
    (side) => set[side].checkout !== wanted[side].checkout,
  )
  const differences = [
    ...other.map((side) => {
      const [then, now] = [describeRevision(set[side]), describeRevision(wanted[side])]
      return `the ${side} changed from ${then} to ${now}`
    }),
    ...differencesBetween(
      { blocks: set.planned, ...set.options },
      { blocks: wanted.planned, ...wanted.options },
    ),
  ]
  if (differences.length === 0) return
  throw new UserError(`${set.id} was started with different arguments: ${differences.join('; ')}`, {
    suggestion:
      'Use --resume alone to continue with the original arguments, or start again without it.',
    exitCode: 2,
  })
}

function describePlan(set: BlockSet, options: BlockRunOptions, leftMs: number): string {
  const { planned, blocks, seed, base, candidate, id } = set
  const names = [describeRevision(base), describeRevision(candidate)]
  const what = names[0] === names[1] ? `${names[0]} against itself` : names.join(' against ')
  const progress = blocks.length === 0 ? '' : `${blocks.length} of `
  const time = formatDurationShort(Math.round(leftMs / 1000))
  const each = formatDurationShort(options.durationMs / 1000)
  const pace = isParallel(options) ? `in parallel (about ${time} if serial)` : `about ${time}`
  return `${what}: ${progress}${plural(planned, 'block')} of two runs of ${each}, ${pace}; seed ${seed}; ${id}`
}
