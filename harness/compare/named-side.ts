/** Resolves the name of a side: samples from another tool, recorded runs (an id, folder or pattern), or a commit. */

import { existsSync, statSync } from 'node:fs'
import { basename, dirname, extname, join } from 'node:path'
import { haveSameContent } from '../../analysis/records/environment.ts'
import {
  describeRevision,
  type Revision,
  revisionOfSide,
  WORKING_TREE,
} from '../building/checkout/revision.ts'
import { isInterruption, UserError } from '../machine/errors.ts'
import { DistrustedError } from '../machine/git.ts'
import { refuse } from '../machine/option.ts'
import { RUN_FILE } from '../store/recorded-folders.ts'
import { type BrokenRun, listRuns, resolveRun, type StoredRun } from '../store/store.ts'
import {
  isPlainSamples,
  matching,
  namesSampleFiles,
  openSamples,
  type SampleSource,
} from './samples/sample-source.ts'

export type RecordedSide = {
  readonly kind: 'records' | 'revision'
  readonly label: string
  readonly runs: readonly StoredRun[]
  /** Records that exist but cannot be read. */
  readonly broken: readonly BrokenRun[]
  /** The commit, if one was named. */
  readonly revision: Revision | undefined
}

type SampleSide = {
  readonly kind: 'samples'
  readonly label: string
  readonly samples: SampleSource
}

export type NamedSide = SampleSide | RecordedSide

export type CommitSide = RecordedSide & { readonly revision: Revision }

export function isCommit(side: NamedSide): side is CommitSide {
  return side.kind === 'revision'
}

export type SideLocations = {
  readonly resultsDir: string
  /** Any folder in the repository. */
  readonly repository: string
  /** Earlier releases did not record which uncommitted changes a run had. With this, such runs may stand for the working tree. */
  readonly acceptsUnknownChanges?: boolean
  /** The value of `--by`, for tables. */
  readonly by?: string | undefined
}

/** Resolves one argument of `compare`. An undefined argument stands for the working tree. */
export async function sideNamed(
  argument: string | undefined,
  locations: SideLocations,
): Promise<NamedSide> {
  if (argument === undefined) return commitNamed(undefined, locations)
  if (isPlainSamples(argument)) return samplesNamed(argument, locations)
  // A run or a commit keeps its name if a file has the same one.
  const isFile = await namesSampleFiles(argument)
  const recorded =
    (isFile ? undefined : await recordedAt(argument)) ??
    (await runWithId(argument, locations.resultsDir))
  if (recorded !== undefined) return recorded
  try {
    return await commitNamed(argument, locations)
  } catch (error) {
    if (!(error instanceof UserError) || isInterruption(error)) throw error
    // An id prefix is tried last, because an abbreviated commit looks the same.
    const prefixMatches = (await listRuns(locations.resultsDir)).runs.filter(({ id }) =>
      id.startsWith(argument),
    )
    if (prefixMatches.length > 0) return records(argument, prefixMatches)
    if (isFile) return samplesNamed(argument, locations)
    if (error instanceof DistrustedError) throw error
    const suggestion = `${error.message}. See \`swimbench report\` and \`git log --oneline\`.`
    if (/^\.[a-z]{2,}(?:#|$)/i.test(extname(argument)))
      refuse(
        `${argument}: no such file, and no run or commit has that name`,
        `Check the path. If you meant a commit: ${suggestion}`,
      )
    return refuse(
      `${argument} is neither recorded in ${locations.resultsDir} nor a commit`,
      suggestion,
    )
  }
}

async function samplesNamed(argument: string, { by }: SideLocations): Promise<SampleSide> {
  const samples = await openSamples(argument, { by })
  return { kind: 'samples', label: samples.label, samples }
}

/** Runs by path or by pattern; undefined if the argument is neither. */
async function recordedAt(argument: string): Promise<RecordedSide | undefined> {
  if (existsSync(argument)) return runsAt(argument, [argument])
  if (/[*?[{]/.test(argument)) {
    const paths = await matching(argument)
    if (paths.length > 0) return runsAt(argument, paths.sort())
    refuse(
      `nothing matches ${argument}`,
      "Check `ls results`, and quote the pattern: 'results/reference-*'.",
    )
  }
  return undefined
}

async function runWithId(argument: string, resultsDir: string): Promise<RecordedSide | undefined> {
  if (argument === 'latest' || existsSync(join(resultsDir, argument, RUN_FILE))) {
    const run = await resolveRun(argument, resultsDir)
    return records(run.id, [run])
  }
  return undefined
}

async function runsAt(argument: string, paths: readonly string[]): Promise<RecordedSide> {
  const runs: StoredRun[] = []
  const broken: BrokenRun[] = []
  for (const path of paths) {
    const folder = basename(path) === RUN_FILE ? dirname(path) : path
    if (!statSync(folder).isDirectory()) continue
    const listing = existsSync(join(folder, RUN_FILE))
      ? { runs: [await resolveRun(folder, dirname(folder))], broken: [] }
      : await listRuns(folder)
    runs.push(...listing.runs)
    broken.push(...listing.broken.filter((one) => existsSync(join(one.folder, RUN_FILE))))
  }
  if (runs.length > 0) return records(argument, runs, broken)
  refuse(
    `no run record found in ${argument}`,
    `Name a ${RUN_FILE}, a run folder, or a folder or glob pattern that contains runs.`,
  )
}

function records(
  label: string,
  runs: readonly StoredRun[],
  broken: BrokenRun[] = [],
): RecordedSide {
  return { kind: 'records', label, runs, broken, revision: undefined }
}

/** Runs with uncommitted changes match only a working tree that has the same changes. */
async function commitNamed(
  ref: string | undefined,
  { resultsDir, repository, acceptsUnknownChanges }: SideLocations,
): Promise<RecordedSide> {
  const revision = await revisionOfSide(repository, ref)
  const { runs, broken } = await listRuns(resultsDir)
  const { sha, dirty } = revision.commit
  const known = runs.filter(({ record }) => haveSameContent(record.commit, revision.commit))
  const unknown = runs.filter(
    ({ record: { commit } }) => dirty && commit?.dirty && commit.sha === sha && !commit.changes,
  )
  return {
    kind: 'revision',
    label: describeRevision(revision),
    runs: known.length === 0 && acceptsUnknownChanges ? unknown : known,
    broken: broken.filter(({ folder }) => existsSync(join(folder, RUN_FILE))),
    revision,
  }
}

/** Refuses two names for the same commit or runs: a report of zero differences would look like a real result. */
export function refuseSame(base: NamedSide, candidate: NamedSide): void {
  if (base.kind === 'samples' || candidate.kind === 'samples') return
  if (base.revision && candidate.revision) refuseSameCommit(base.revision, candidate.revision)
  const folders = [base, candidate].map(({ runs }) => runs.map(({ folder }) => folder).sort())
  const [one, other] = folders.map(String)
  if (one !== '' && one === other) {
    const runsText = base.runs.length === 1 ? `run ${base.runs[0]?.id}` : 'the same runs'
    throw nothingToCompare(`${base.label} and ${candidate.label} are both ${runsText}`)
  }
}

export function refuseSameCommit(base: Revision, candidate: Revision): void {
  if (base.checkout !== candidate.checkout) return
  const [one, other] = [base, candidate].map(({ name }) =>
    name === WORKING_TREE ? 'the working tree' : name,
  )
  throw nothingToCompare(
    `${one} and ${other} are both ${base.commit?.sha.slice(0, 8) ?? base.checkout}`,
  )
}

function nothingToCompare(message: string): UserError {
  return new UserError(`${message}: there is nothing to compare`, {
    suggestion:
      'Name an older commit, such as HEAD~1. To measure the noise floor, use `swimbench compare HEAD --aa`.',
  })
}
