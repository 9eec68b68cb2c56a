/**
 * Finds the runs of both sides of a comparison: those that were recorded or measured earlier if there are any,
 * else both commits are measured now. `--measure` always measures, `--no-measure` never does.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { implementationNamed } from '../../cluster/implementations/registry.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { comparisonFolder } from '../../records/store/recorded-folders.ts'
import { type BlockRunOptions, storedOptions } from '../blocks/block-run-options.ts'
import { holdsBlocks } from '../blocks/block-set.ts'
import { type MeasureRequest, measureBlocks } from '../blocks/measure-blocks.ts'
import {
  type BlocksObserver,
  findMeasuredBlocks,
  type MeasuredBlocks,
  readMeasuredBlocks,
} from '../blocks/measured-blocks.ts'
import type { Revision } from '../building/revision.ts'
import { resolveSide, type SettingsFor } from '../building/side.ts'
import { measuredSides } from './measured-sides.ts'
import { type NamedSide, sideNamed } from './named-side.ts'
import { type ComparedSides, recordedSides } from './recorded-sides.ts'
import { refuseSame, refuseSameCommit } from './refuse-same.ts'

export type FindRequest = {
  readonly base: string
  readonly pinned?: NonNullable<MeasureRequest['pinned']>
  readonly criteria?: MeasureRequest['criteria']
  /** Undefined is the working tree. */
  readonly candidate: string | undefined
  /** `needed`: where a commit has no runs. */
  readonly measure: 'always' | 'needed' | 'never'
  /** How to measure. */
  readonly blocks: number
  readonly seed: number
  readonly runOptions: BlockRunOptions
  /** Somebody has said how: what was measured in another way is no answer. */
  readonly isParticular?: boolean
  readonly settingsFor?: SettingsFor
  readonly resumeFrom: string | undefined
  readonly signal: AbortSignal
  readonly observer: BlocksObserver
}

export type FoundSides = {
  readonly sides: ComparedSides
  /** Where the report goes. */
  readonly folder: string
  /** There are fewer blocks than planned. */
  readonly isInterrupted: boolean
}

export async function findSides(request: FindRequest): Promise<FoundSides> {
  const { base, candidate, measure, observer, runOptions, blocks: count } = request
  const { resultsDir } = runOptions
  const isParticular = request.isParticular === true && measure !== 'never'
  const isInstalled = [base, candidate ?? ''].some((name) => implementationNamed(name))
  if (measure === 'always' || (isInstalled && measure !== 'never')) return measureNow(request)
  const blocks = candidate === undefined ? await blocksNamed(base, resultsDir) : undefined
  if (blocks !== undefined) return measuredEarlier(blocks, resultsDir)
  const places = { resultsDir, repository: process.cwd() }
  const named = [await sideNamed(base, places), await sideNamed(candidate, places)] as const
  const revisions = revisionsOf(...named)
  const like = isParticular ? { options: storedOptions(runOptions), blocks: count } : undefined
  const again = revisions && (await findMeasuredBlocks(resultsDir, ...revisions, like))
  if (again !== undefined) {
    observer.note(`Reusing the measurement ${again.id}; use --measure to measure again.`)
    return measuredEarlier(again, resultsDir)
  }
  refuseSame(...named)
  const empty = named.find((side) => side.kind !== 'samples' && side.runs.length === 0)
  if (empty === undefined && revisions !== undefined && isParticular) {
    observer.note('Measuring with the given flags; use --no-measure to compare recorded runs.')
    return measureNow(request)
  }
  if (empty === undefined) {
    const sides = recordedSides(...named)
    return { sides, folder: folderOf(sides, resultsDir), isInterrupted: false }
  }
  if (revisions === undefined || measure === 'never') throw nothingRecorded(empty, measure)
  observer.note(`No runs of ${empty.label} are recorded in ${resultsDir}: measuring.`)
  return measureNow(request)
}

async function measureNow(request: FindRequest): Promise<FoundSides> {
  const { measure: _, resumeFrom, ...rest } = request
  const { base, candidate } = rest
  // Whoever writes the same name twice wants to know what is noise; two names are taken for two commits.
  if (base !== candidate && resumeFrom === undefined) {
    const revisionOf = (name: string | undefined) => resolveSide(process.cwd(), name)
    refuseSameCommit(await revisionOf(base), await revisionOf(candidate))
  }
  const measured = await measureBlocks({ ...rest, ...(resumeFrom !== undefined && { resumeFrom }) })
  if (measured.blocks.length === 0) {
    throw interrupted('interrupted before a block was finished: there is nothing to compare yet')
  }
  return {
    sides: measuredSides(measured),
    folder: measured.folder,
    isInterrupted: measured.outcome === 'interrupted',
  }
}

/** What was measured once is only read: the report goes elsewhere. */
function measuredEarlier(measured: MeasuredBlocks, resultsDir: string): FoundSides {
  const sides = measuredSides(measured)
  const folder = folderOf(sides, resultsDir)
  return { sides, folder, isInterrupted: measured.outcome === 'interrupted' }
}

function folderOf({ base, candidate }: ComparedSides, resultsDir: string): string {
  return comparisonFolder(resultsDir, [base.side.label, candidate.side.label])
}

/** A measurement by its id or its folder. */
async function blocksNamed(
  argument: string,
  resultsDir: string,
): Promise<MeasuredBlocks | undefined> {
  const folder = existsSync(argument) ? argument : join(resultsDir, argument)
  return holdsBlocks(folder) ? readMeasuredBlocks(folder) : undefined
}

/** Undefined unless both sides are commits. */
function revisionsOf(base: NamedSide, candidate: NamedSide): [Revision, Revision] | undefined {
  const [one, other] = [base, candidate].map((side) =>
    side.kind === 'samples' ? undefined : side.revision,
  )
  return one === undefined || other === undefined ? undefined : [one, other]
}

function nothingRecorded({ label }: NamedSide, measure: FindRequest['measure']): UserError {
  return new UserError(`there are no recorded runs of ${label}`, {
    suggestion:
      measure === 'never'
        ? 'Omit --no-measure to measure both sides now.'
        : 'Name two commits to measure them now, or record runs first with swimbench run.',
  })
}
