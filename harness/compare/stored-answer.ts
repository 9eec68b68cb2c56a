/**
 * Finds the sides that are read instead of measured: stored results that the user has named, or those of two commits with
 * `--no-measure` or where nothing says how to start the program.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { isBuildable } from '../measurements/sides/side.ts'
import { implementationNamed } from '../subjects/registry.ts'
import { findMeasuredBlocks, holdsBlocks, readBlocks, storedPlan } from './blocks/block-set.ts'
import { type CommitSide, isCommit, type NamedSide, refuseSame, sideNamed } from './named-side.ts'
import type { Request } from './plan.ts'
import { recordedSides } from './recorded-sides.ts'
import { sidesOfFile } from './samples/file-sides.ts'
import { sampleSides } from './samples/sample-sides.ts'
import type { ComparedSides } from './sides.ts'
import { readSides } from './stages.ts'

const CANNOT_START =
  'Nothing says how to start the program, so stored results answer. To measure both commits, add --start.'

/** Returns undefined if the sides must be measured. */
export async function findStored(request: Request): Promise<ComparedSides | undefined> {
  const sides = await locate(request)
  return sides && { ...sides, isStored: true }
}

async function locate(request: Request): Promise<ComparedSides | undefined> {
  const { base, candidate, measure, runOptions } = request
  const { resultsDir } = runOptions
  if (base === undefined) refuse('compare needs a base')
  const isInstalled = [base, candidate ?? ''].some((name) => implementationNamed(name))
  if (measure === 'always' || (isInstalled && measure !== 'never')) return undefined
  const path = existsSync(base) ? base : join(resultsDir, base)
  if (candidate === undefined && holdsBlocks(path)) {
    const blocks = await readBlocks(await storedPlan(path, resultsDir))
    return await readSides(blocks)
  }
  const places = {
    resultsDir,
    repository: request.repositoryFolder,
    acceptsUnknownChanges: measure === 'never',
    by: request.by,
  }
  const one = await sideNamed(base, places)
  if (one.kind === 'samples' && candidate === undefined)
    return sampleSides(sidesOfFile(one.samples))
  const other = await sideNamed(candidate, places)
  if (isCommit(one) && isCommit(other)) return await findCommits(one, other, request)
  refuseSame(one, other)
  return fromRecorded(one, other, request)
}

/** Prefers an earlier measurement to recorded runs. */
async function findCommits(
  base: CommitSide,
  candidate: CommitSide,
  request: Request,
): Promise<ComparedSides | undefined> {
  const { measure, observer, runOptions, repositoryFolder } = request
  const mayMeasure = measure !== 'never'
  if (mayMeasure && (runOptions.project || isBuildable(repositoryFolder))) return undefined
  const blocks = await findMeasuredBlocks(runOptions.resultsDir, [
    base.revision,
    candidate.revision,
  ])
  if (blocks === undefined) refuseSame(base, candidate)
  const haveRuns = base.runs.length > 0 && candidate.runs.length > 0
  // The build then refuses, and explains how to give a command.
  if (mayMeasure && blocks === undefined && !haveRuns) return undefined
  if (mayMeasure) observer.note(CANNOT_START)
  if (blocks === undefined) return fromRecorded(base, candidate, request)
  observer.note(`Reading the measurement ${blocks.id}.`)
  return await readSides(blocks)
}

function fromRecorded(
  base: NamedSide,
  candidate: NamedSide,
  { measure, criteria }: Request,
): ComparedSides {
  const empty = [base, candidate].filter(isCommit).find(({ runs }) => runs.length === 0)
  if (empty === undefined) return recordedSides(base, candidate, criteria.primary)
  const edit = empty.revision.commit?.dirty ? ' as it is now' : ''
  throw new UserError(`there are no recorded runs of ${empty.label}${edit}`, {
    suggestion:
      measure === 'never'
        ? 'Omit --no-measure to measure both sides now.'
        : 'Name two commits to measure them now, or record runs first with swimbench run.',
  })
}
