/** Builds a commit for conformance cases: a side of `check --against`, or one that `bisect` visits. */
import { basename, dirname } from 'node:path'
import { agentEntry } from '../../agent/entry.ts'
import { CASE_MEMBERS } from '../../analysis/conformance/guarantees.ts'
import { describeRelation, relatePrograms } from '../../analysis/metrics/program-relation.ts'
import type { Executed } from '../../analysis/records/executed.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { UnmeasurableError } from '../building/checkout/build-checkout.ts'
import { readCommitFiles } from '../building/checkout/commit-files.ts'
import { type Revision, resolveRevision, workingTree } from '../building/checkout/revision.ts'
import {
  openSimulated,
  type SimulatedSubject,
} from '../cluster/simulation/library/simulated-subject.ts'
import { UserError } from '../machine/errors.ts'
import { repositoryAt } from '../machine/git.ts'
import { refuse } from '../machine/option.ts'
import type { Context } from '../measurements/experiment/engine.ts'
import { agentDefaults } from '../measurements/sides/commit-defaults.ts'
import { type Build, buildSide, libraryFacts } from '../measurements/sides/side.ts'
import { protocolOfBuild } from '../measurements/sides/side-settings.ts'
import { ADAPTER_FILE, isFolder } from '../subjects/project-folder.ts'
import type { SettingsRequest } from '../subjects/settings.ts'
import { openSubject, type Subject } from '../subjects/subject.ts'
import type { CheckPlan } from './plan.ts'

export type OpenedBase = {
  readonly name: string
  readonly sha: string
  /** Why the commit cannot be run. `built` is then undefined. */
  readonly problem?: string
  readonly built?: BuiltCommit
  /** What the working tree changes, and the cases do not show. */
  readonly findings?: readonly Finding[]
}

export type BuiltCommit = {
  readonly build: Build
  readonly subject: Subject
  readonly run: Omit<CheckPlan['run'], 'seed' | 'warmupMs'>
}

type CommitFacts = Pick<Executed, 'defaults' | 'overridden' | 'unbuilt'>

type CheckedSubject = Subject & Pick<BuiltCommit, 'run'>

export async function buildCommit(
  folder: string,
  revision: Revision,
  { simulate, ...settings }: SettingsRequest & { readonly simulate?: boolean | undefined },
  building: Parameters<typeof buildSide>[2],
): Promise<BuiltCommit> {
  let simulated: SimulatedSubject | undefined
  const open: typeof openSubject = async (subject = 'swimbench', request = {}) => {
    simulated = await openSimulated(subject, { ...request, own: {}, nodes: CASE_MEMBERS })
    return simulated
  }
  const build = await buildSide(
    folder,
    revision,
    { ...building, ...(simulate && { open }) },
    settings,
  )
  if (simulate && simulated === undefined) refuseSimulatedAgent()
  const subject = build.subject ?? (await openAgent(build, settings))
  const { preset, protocol } = subject
  return { build, subject, run: { ...simulated?.run, preset, protocol, program: build.program } }
}

/** Our agent with the defaults of its commit, and the deadlines that follow from them. */
async function openAgent(build: Build, settings: SettingsRequest): Promise<Subject> {
  const subject = await openSubject('swimbench', settings)
  const protocol = protocolOfBuild(build, subject.protocol)
  return { ...subject, protocol, guarantees: subject.program.guarantees?.(protocol) }
}

function refuseSimulatedAgent(): never {
  refuse('other commits of the built-in agent cannot be simulated', 'Leave out --simulate.')
}

export async function openBase(
  spec: string | undefined,
  ref: string,
  settings: Parameters<typeof buildCommit>[2],
  context: Context,
): Promise<OpenedBase> {
  const repository = await repositoryAt(folderOf(spec))
  const revision = await resolveRevision(repository, ref)
  const commit = { name: ref, sha: revision.commit.sha }
  if (settings.simulate && isOurAgent(spec)) refuseSimulatedAgent()
  try {
    const building = { ...buildingOf(spec, context), other: await workingTree(repository) }
    const built = await buildCommit('.', revision, settings, building)
    // If both sides ran one program, every new failure would count as known.
    const shared = sharedFile(built.build, repository)
    if (shared !== undefined)
      return { ...commit, problem: `it would run ${shared} instead of its own program` }
    return { ...commit, built }
  } catch (error) {
    if (!(error instanceof UnmeasurableError) || context.signal.aborted) throw error
    return { ...commit, problem: error.message }
  }
}

/**
 * The other side of `check --against`, once `inPlace` has been opened as for any check. A build in the working tree may
 * keep an earlier commit's output, and a built-in name means an installed release, so the working tree is built in a
 * view, as the base is. Throws if the two sides would not each run their own code.
 */
export async function openWorkingTree(
  spec: string | undefined,
  inPlace: CheckedSubject,
  { built: base, name }: OpenedBase,
  settings: Parameters<typeof buildCommit>[2],
  context: Context,
): Promise<{ readonly subject: CheckedSubject; readonly own: CommitFacts | undefined }> {
  const repository = await repositoryAt(folderOf(spec))
  const own = isBuiltFromContent(inPlace, repository)
    ? undefined
    : await buildWorkingTree(
        repository,
        settings,
        { ...buildingOf(spec, context), other: base?.build.revision },
        base,
      )
  // Either build may have replaced a file that the base runs.
  await base?.build.confirm?.()
  if (own === undefined)
    return { subject: inPlace, own: await factsInPlace(inPlace, repository, settings, context) }
  const { message, advice } =
    describeRelation(relatePrograms(base?.build.executed, own.build.executed)) ?? {}
  if (advice)
    throw new UserError(`the working tree cannot be checked against ${name}: ${message}`, {
      suggestion: advice,
    })
  const subject = {
    ...own.subject,
    program: own.build.program,
    run: { ...inPlace.run, ...own.run },
  }
  return { subject, own: own.build.executed }
}

async function factsInPlace(
  subject: Subject,
  repository: string,
  settings: SettingsRequest,
  { signal }: Context,
): Promise<CommitFacts | undefined> {
  if (subject.program.isOurs) return agentDefaults(agentEntry(), settings)
  if (!subject.program.isBuiltIn) return undefined
  const { checkout } = await workingTree(repository)
  const files = await readCommitFiles({ repository, checkout, tree: repository })
  return await libraryFacts(subject, files, signal)
}

/** swimbench itself keeps these builds up to date with the files in the repository. */
function isBuiltFromContent({ program, run }: CheckedSubject, repository: string): boolean {
  if (program.isOurs) return import.meta.dirname.startsWith(`${repository}/`)
  const isLibrary = program.isBuiltIn === true || run.simulator !== undefined
  return isLibrary && program.checkout !== undefined
}

/** Undefined if neither side can be built from a checkout, as in a project whose program is built by hand. */
async function buildWorkingTree(
  repository: string,
  settings: Parameters<typeof buildCommit>[2],
  building: Parameters<typeof buildCommit>[3],
  base: BuiltCommit | undefined,
): Promise<BuiltCommit | undefined> {
  try {
    return await buildCommit('.', await workingTree(repository), settings, building)
  } catch (error) {
    if (!(error instanceof UnmeasurableError) || building.signal.aborted || base) throw error
    return undefined
  }
}

function isOurAgent(spec: string | undefined): spec is undefined | 'swimbench' {
  return spec === undefined || spec === 'swimbench'
}

function buildingOf(spec: string | undefined, context: Context): Parameters<typeof buildCommit>[3] {
  return { ...context, ...(!isOurAgent(spec) && { project: { start: spec } }) }
}

/** A file that is run in place of the commit's own version, or from the working tree although nothing of the commit is. */
function sharedFile({ executed }: Build, repository: string): string | undefined {
  const files = executed?.files ?? []
  const hasOwn = files.some(({ origin }) => origin !== 'outside')
  return files.find(
    ({ path, digest, unused = digest }) =>
      unused !== digest || (!hasOwn && path.startsWith(`${repository}/`)),
  )?.path
}

function folderOf(spec = '.'): string {
  if (basename(spec) === ADAPTER_FILE) return dirname(spec)
  return isFolder(spec) ? spec : '.'
}
