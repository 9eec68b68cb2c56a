/**
 * Checks before any timing that the two sides are the author's program. A build that we derived may lack a flag of theirs, and a
 * plain checkout lacks their ignored files. Either can leave an edit out, which a measurement would call "No regression".
 */
import { isAbsolute, join, relative } from 'node:path'
import { findingsOfLastRun } from '../../../analysis/metrics/commit-settings.ts'
import { CODE_FILE, type ExecutedFile } from '../../../analysis/records/executed.ts'
import type { BuildOptions } from '../../building/checkout/build-checkout.ts'
import type { Project } from '../../building/checkout/build-project.ts'
import {
  type AuthorsProgram,
  changedVariables,
  currentProgram,
  describeProgram,
  isSameProgram,
  measuredProgram,
  sourceDigest,
} from '../../building/identity/measured-program.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { isWithin } from '../../machine/files/read.ts'
import { viewAround } from '../../machine/views/view.ts'
import { areIdentical, changedPaths, haveSameOutput } from './identical-builds.ts'
import { findSharedState } from './shared-state.ts'
import type { Build, Builds } from './side.ts'
import { judgeAuthorsCode } from './stale-code.ts'

const GIVE_BUILD =
  "Add --build with the command that you use, such as --build 'make'. It is remembered for this folder."
const ALLOW_VIEWS =
  'A plain checkout has another path than your folder, and lacks your installed packages. A view needs namespaces: see swimbench doctor.'

/** Throws if the change cannot be measured. The result has the lesser differences from the last `run`, which become findings. */
export async function checkPrograms(
  builds: Builds,
  project: Project,
  observer: BuildOptions['observer'],
): Promise<Builds> {
  const { base, candidate } = builds
  const { repository, subfolder, start, isDerived } = project
  if (base.revision.checkout === candidate.revision.checkout || (await areIdentical(builds)))
    return builds
  refuseAuthorsFiles(builds, repository)
  const unusedFiles = await judgeAuthorsCode(builds)
  const saved = findSharedState(builds)
  if (saved !== undefined) {
    refuseUnmeasured(
      `the candidate would use ${saved}, which the base has saved`,
      'Delete that file, and let the members keep their state in the project, in TMPDIR or in {dataDir}.',
    )
  }
  const folder = join(repository, subfolder)
  const measured = await measuredProgram(folder, start)
  const references = [measured ?? [], await currentProgram(folder, start)].flat()
  const ours = await Promise.all([base, candidate].map((side) => describeSide(side, project)))
  const hasViews = [base, candidate].every(({ source }) => viewAround(source?.tree))
  // Only Go says at any path what a program was made of.
  const isGo = ours.every(({ program }) => program?.startsWith('go '))
  // A build in a plain checkout may lack an ignored go.work, even with the author's own command.
  const theirs = isDerived || (isGo && !hasViews) ? references.filter(({ program }) => program) : []
  const isConfirmed = (one: AuthorsProgram): boolean =>
    ours.some((side) => isSameProgram(side, one))
  const build = maskCommand(candidate.source?.buildCommand ?? '')
  const remedy = hasViews ? GIVE_BUILD : `${GIVE_BUILD}\n${ALLOW_VIEWS}`

  if (theirs.length > 0 && !theirs.some(isConfirmed) && (await haveSameCodeFromOtherSource(builds)))
    refuseUnmeasured(
      `${build} gives both sides the same code, and your own program has other code`,
      remedy,
    )
  const isOther = theirs.some(
    (one) => !isConfirmed(one) && ours.some(({ source }) => source === one.source),
  )
  const variables = measured ? await changedVariables(measured, folder, start) : []
  const edited = changedPaths(builds).filter((path) => CODE_FILE.test(path))
  const words = new Set(
    edited.flatMap((path) => readManifest(candidate.source?.tree ?? '', path).match(/\w+/g)),
  )
  const isNamedInChange = variables.some((name) => words.has(name))
  const lacking = [...new Set([base, candidate].flatMap(({ ignored = [] }) => ignored))]
  const unlikeRun = {
    variables,
    isNamedInChange,
    ...(lacking.length > 0 && { lacking }),
    ...(isOther && isDerived && (hasViews || isGo) && { build }),
  }
  const findings = findingsOfLastRun(unlikeRun)
  for (const { message, advice } of findings) observer.note(`Warning: ${message}. ${advice}`)
  if (!candidate.executed) return builds
  const added = { ...(findings.length > 0 && { unlikeRun }), ...unusedFiles }
  return { base, candidate: { ...candidate, executed: { ...candidate.executed, ...added } } }
}

async function describeSide({ source, files }: Build, project: Project): Promise<AuthorsProgram> {
  const { repository, subfolder, start } = project
  const tree = source?.tree ?? ''
  const inSide = (path: string): string => join(tree, relative(repository, path))
  const described = await describeProgram(start, join(repository, subfolder), inSide)
  return {
    ...described,
    ...(described.program && { source: await sourceDigest(tree, files?.ids.keys()) }),
  }
}

async function haveSameCodeFromOtherSource(builds: Builds): Promise<boolean> {
  const [base, candidate] = [builds.base.executed, builds.candidate.executed]
  const isRun = (name: string): boolean =>
    candidate?.files.some(
      (file) => file.path === name && file.origin === 'built' && file.isCode,
    ) === true
  return base?.compiled !== candidate?.compiled && (await haveSameOutput(builds, isRun))
}

/** Both sides may be running what the author has built or installed from the working tree. */
function refuseAuthorsFiles({ base, candidate }: Builds, repository: string): void {
  const files: readonly ExecutedFile[] = candidate.executed?.files ?? []
  const hasBuiltCode = files.some(({ origin, isCode }) => origin === 'built' && isCode)
  const ignored = files.find(
    ({ origin, path }) => origin === 'prebuilt' && !candidate.files?.ids.has(path),
  )
  const isUnbuilt = candidate.source?.buildCommand === undefined && !hasBuiltCode
  if (ignored && isUnbuilt && base.executed?.compiled !== candidate.executed?.compiled)
    refuseUnmeasured(`both sides would run your ${ignored.path}, and no build is known`, GIVE_BUILD)
  const module = files.find(
    ({ path, unused }) =>
      unused && isAbsolute(path) && isWithin(repository, path) && CODE_FILE.test(path),
  )
  if (module === undefined || files.some(({ isCode }) => isCode)) return
  const isInstalled = module.path.includes('-packages/')
  refuseUnmeasured(
    `both sides would load ${relative(repository, module.path)} from your folder`,
    isInstalled
      ? 'Install your package with pip install -e, or add --build with the command that installs it.'
      : `For Python, begin the command with the package's folder, such as PYTHONPATH=src. ${ALLOW_VIEWS}`,
  )
}

function refuseUnmeasured(reason: string, suggestion: string): never {
  throw new UserError(`the change cannot be measured: ${reason}`, { suggestion })
}
