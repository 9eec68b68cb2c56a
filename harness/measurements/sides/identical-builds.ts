/**
 * Decides whether two commits need no measuring, because their members can load nothing that differs. Equal files at a
 * member's start do not show that: it may load others later, and a build may have skipped the changed source. So the
 * commits themselves must differ only in what no program is made of.
 */
import { basename, join, resolve } from 'node:path'
import { findingsOfCommits } from '../../../analysis/metrics/commit-settings.ts'
import { relatePrograms } from '../../../analysis/metrics/program-relation.ts'
import { codeLines } from '../../../analysis/readers/source-outline.ts'
import { CODE_FILE, COMPILED } from '../../../analysis/records/executed.ts'
import { differingPaths, isInert, TEST } from '../../building/checkout/commit-files.ts'
import { essenceOf, haveSameCode } from '../../building/identity/same-code.ts'
import {
  type BuildRole,
  compilesAlike,
  isPlainBuild,
  runsDefaultTarget,
} from '../../building/identity/same-source.ts'
import { readText } from '../../machine/files/read.ts'
import { listFiles } from '../../machine/git.ts'
import { haveSameAgent } from './same-agent.ts'
import type { Builds } from './side.ts'

/** Compilers write these for the linker or for their own next run. No member loads them. */
const INTERMEDIATE =
  /\.(?:[oad]|rlib|rmeta)$|(?:^|\/)(?:CMakeFiles|(?:\.|[\da-f]{16}\/)fingerprint|incremental)\//

/** False if that cannot be shown. The sides are then measured. */
export async function areIdentical(builds: Builds): Promise<boolean> {
  const { base, candidate } = builds
  if (findingsOfCommits(base.executed, candidate.executed).length > 0) return false
  const relation = relatePrograms(base.executed, candidate.executed)
  const areSameFiles = relation.programs === 'identical' && !relation.adaptersDiffer
  const [one, other] = [base.source, candidate.source]
  if (one === undefined || other === undefined)
    return base.subject === undefined && (areSameFiles || (await areSameAgent(builds)))
  // A built-in library's member embeds the path of its checkout, so its files always differ.
  if (one.tree === undefined || other.tree === undefined) {
    const role = candidate.program.isServer ? 'project' : 'library'
    return haveSameSource(builds, role) || haveSameMember(builds)
  }
  if (!one.hasStarted || !other.hasStarted) return false
  const runsOwnBuilds = !relation.adaptersDiffer && !('path' in relation)
  const arePlain = [base, candidate].every(
    ({ source, executed }) =>
      isPlainBuild(source?.buildCommand) && runsDefaultTarget(executed?.files),
  )
  if (runsOwnBuilds && arePlain && haveSameSource(builds, 'project')) return true
  if (!areSameFiles) return false
  const usesTests = candidate.executed?.files.some(({ path }) => TEST.test(path))
  for (const path of changedInputs(builds)) {
    if (!COMPILED.test(path)) return false
    if (TEST.test(path) && !usesTests) continue
    const code = await codeOf(one.tree, path)
    if (code === '' || code !== (await codeOf(other.tree, path))) return false
  }
  return true
}

/**
 * Whether a measurement of one build stands for the other. Beyond `areIdentical`, that holds if different source code was
 * compiled to the same output. That earns no ✓, because the build may have skipped the change, but a run cannot show more.
 */
export async function areInterchangeable(builds: Builds): Promise<boolean> {
  if (await areIdentical(builds)) return true
  if (relatePrograms(builds.base.executed, builds.candidate.executed).adaptersDiffer) return false
  return (
    changedInputs(builds).every((path) => COMPILED.test(path)) && (await haveSameOutput(builds))
  )
}

/** Whether all that two builds of a project have written, and all that their members load, has the same code. `isCounted` selects among those files. */
export async function haveSameOutput(
  { base, candidate }: Builds,
  isCounted: (path: string) => boolean = () => true,
): Promise<boolean> {
  const [one, other] = [base.source, candidate.source]
  if (!one?.tree || !other?.tree || !one.hasStarted || !other.hasStarted) return false
  const executed = [base, candidate].flatMap((build) => build.executed?.files ?? [])
  const built = executed.filter(({ origin, isCode }) => origin === 'built' && isCode)
  // `go run` compiles at each start, and what a build installs elsewhere is replaced by the next one.
  if (built.length === 0 || built.some(({ path }) => path.startsWith('/'))) return false
  const untracked = await Promise.all(
    [one.tree, other.tree].map((tree) => listFiles(tree, ['--others'])),
  )
  const outputs = untracked.flat().filter((path) => !INTERMEDIATE.test(path))
  for (const name of new Set([...executed.map(({ path }) => path), ...outputs].filter(isCounted))) {
    const [path, otherPath] = [resolve(one.tree, name), resolve(other.tree, name)]
    if ((await essenceOf(path)) !== (await essenceOf(otherPath))) return false
  }
  return true
}

/** The files in which two commits differ, source code first. */
export function changedPaths({ base, candidate }: Builds): string[] {
  const [before, after] = [base.files?.ids, candidate.files?.ids]
  if (before === undefined || after === undefined) return []
  const isCode = (path: string): boolean => CODE_FILE.test(path) && !TEST.test(path)
  return differingPaths(before, after).sort((a, b) => Number(isCode(b)) - Number(isCode(a)))
}

/** The changed files that may be part of a member. */
export function changedInputs(builds: Builds): string[] {
  return changedPaths(builds).filter(
    (path) => !Object.values(builds).every(({ files }) => files && isInert(path, files)),
  )
}

function haveSameSource(builds: Builds, role: BuildRole): boolean {
  const [before, after] = [builds.base.files, builds.candidate.files]
  if (before === undefined || after === undefined) return false
  return changedInputs(builds).every((path) => compilesAlike(path, [before, after], role))
}

/** The files of our agent's build are all known, so they alone decide. */
async function areSameAgent({ base, candidate }: Builds): Promise<boolean> {
  const [tree, otherTree] = [base.program.build, candidate.program.build]
  if (!tree || !otherTree || base.executed?.referenced !== candidate.executed?.referenced)
    return false
  return await haveSameAgent(tree, otherTree)
}

/** The code of an interpreter or a virtual machine says nothing about the member's. */
function haveSameMember({ base, candidate }: Builds): boolean {
  const [one, other] = [base, candidate].map(({ program }) =>
    program.isServer ? undefined : program.files?.find((path) => basename(path) === program.name),
  )
  return one !== undefined && other !== undefined && haveSameCode(one, other)
}

/** A source file without its comments and layout. Empty if it is missing, or if its language cannot be read. */
async function codeOf(tree: string, path: string): Promise<string> {
  const source = await readText(join(tree, path)).catch(() => '')
  return codeLines(path, source).filter(Boolean).join('\n')
}
