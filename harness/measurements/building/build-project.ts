/** Builds a commit of a user's project in a new checkout, which gets its dependencies from earlier builds. */
import { existsSync, lstatSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { shortList } from '../../../analysis/metrics/commit-settings.ts'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { runCommand } from '../../machine/command.ts'
import { readText } from '../../machine/files/read.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { treeEntries } from '../../machine/git.ts'
import { variablesOf } from '../../machine/variables.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { asksForChecks, buildScript } from '../../subjects/checked-build.ts'
import { digestOf, type Fingerprint } from '../../subjects/fingerprint.ts'
import { implementationNamed } from '../../subjects/registry.ts'
import {
  type BuildOptions,
  type BuiltCheckout,
  buildCheckout,
  nodeVersion,
  type Recipe,
  UnmeasurableError,
} from './build-checkout.ts'
import { reuseCrates } from './cargo-dependencies.ts'
import { NO_SOURCE_READ_FILE } from './executed-files.ts'
import { watchReads } from './file-reads.ts'
import { chooseLocks, type Locks, type Texts } from './lock-files.ts'
import { findMemberFiles } from './member-files.ts'
import { installPackages } from './npm-packages.ts'
import { describeRevision, type Revision, WORKING_TREE } from './revision.ts'
import { snapshotRepository } from './snapshot.ts'

export type Project = {
  readonly repository: string
  readonly subfolder: string
  readonly start: string
  /** `--build`. Without it, a commit is built as its own adapter says, or else with `currentBuild`, that of today's adapter. */
  readonly build: string | undefined
  readonly currentBuild: string | undefined
  readonly wantsChecks: boolean
}

export type BuiltProject = BuiltCheckout & {
  /** The files that the commit lacks, and got from the working tree. */
  readonly supplied: Fingerprint
}

type Inputs = {
  /** Equal for builds with the same commands and variables. */
  readonly family: string
  readonly checked: boolean
  /** A digest of the variables alone. */
  readonly variables: string
  readonly locks: Locks
  /** The member's files that the checkout gets before its build, and after it. */
  readonly before: Texts
  readonly after: Texts
}

/** Beside a checkout: the files that were not supplied, because its build produced them. */
const GENERATED_FILE = 'generated'

export type ProjectOptions = BuildOptions & {
  /** For a base: the commit that it will be compared with. */
  readonly candidate?: Revision | undefined
}

/** Throws `UnmeasurableError` if the commit cannot be built. */
export async function buildProject(
  project: Project,
  revision: Revision,
  building: ProjectOptions,
): Promise<BuiltProject> {
  const { repository, subfolder, start, currentBuild } = project
  const { checkout } = revision
  const build = project.build ?? currentBuild
  const [variables, entries] = await Promise.all([
    variablesOf(repository, [build]).then(digestOf),
    treeEntries(snapshotRepository(checkout) ?? repository, checkout),
  ])
  const ids = new Map(entries.map(({ path, id }) => [path, id]))
  const checked = project.wantsChecks && asksForChecks(build)
  const family = digestOf([project.build ?? [start, currentBuild], subfolder, variables])
  const locks = await chooseLocks(repository, checkout, ids, family, building.candidate?.checkout)
  const { sources, scripts } = await findMemberFiles({ ...project, build }, checkout, ids)
  const recipe = projectRecipe(project, {
    family,
    checked,
    variables,
    locks,
    before: sources,
    after: scripts,
  })
  const built = await buildCheckout(repository, revision, recipe, building)
  await locks.share(built.tree)

  const generated = readManifest(built.folder, GENERATED_FILE).split('\n')
  const supplied = Object.entries({ ...sources, ...scripts, ...locks.ofWorkingTree }).filter(
    ([path]) => !generated.includes(path),
  )
  if (supplied.length > 0 && revision.name !== WORKING_TREE) {
    const paths = shortList(supplied.map(([path]) => path))
    building.observer.note(
      `${describeRevision(revision)} lacks ${paths}, so it gets ${supplied.length === 1 ? 'that file' : 'those files'} from the working tree.`,
    )
  }
  const digests = supplied.map(([path, text]) => [path, digestOf(text)])
  return { ...built, supplied: Object.fromEntries(digests) }
}

function projectRecipe(project: Project, inputs: Inputs): Recipe {
  const { repository, subfolder, start } = project
  const { family, checked, locks, before, after } = inputs
  const files = [...Object.entries({ ...before, ...after }).sort(), ...locks.key]
  return {
    id: `-${family}${files.length > 0 ? `-${digestOf(files)}` : ''}${checked ? '-checked' : ''}`,
    node: 'user',
    recordsInputs: true,
    isWhole: existsSync,
    async make(steps, tree, name, cache) {
      const folder = join(tree, subfolder)
      if (!existsSync(folder)) throw new UnmeasurableError(`${name} has no folder ${subfolder}`)
      const lockTexts = locks.textsFor(tree)
      for (const [path, text] of Object.entries({ ...lockTexts, ...before }))
        await supply(tree, path, text)
      const command = project.build ?? buildCommandIn(folder, start) ?? project.currentBuild
      if (command !== undefined) {
        // Go and Maven need no help, because they keep dependencies in caches of their own.
        await reuseCrates(tree, command, steps.accesses, { repository, family, cache })
        const tools = [inputs.variables, await nodeVersion({ node: 'user' }, repository)]
        const hasSuppliedLock = join(subfolder, 'package-lock.json') in lockTexts
        const building = { doing: `building ${name}`, failure: `${name} does not build` }
        await watchSourceReads(tree, async () => {
          const rest = await installPackages(steps, command, {
            folder,
            name,
            tools,
            hasSuppliedLock,
          })
          if (rest !== '')
            await steps.run(building, 'sh', ['-c', buildScript(rest, checked)], folder)
        })
      }
      const generated = Object.keys(after).filter((path) => existsSync(join(tree, path)))
      if (generated.length > 0)
        await writeWhole(dirname(tree), GENERATED_FILE, generated.join('\n'))
      for (const [path, text] of Object.entries(after))
        if (!generated.includes(path)) await supply(tree, path, text)
      return ''
    },
  }
}

async function supply(tree: string, path: string, text: string): Promise<void> {
  // A committed link may lead out of the checkout.
  for (let part = path; part !== '.'; part = dirname(part))
    if (lstatSync(join(tree, part), { throwIfNoEntry: false })?.isSymbolicLink()) return
  await writeWhole(join(tree, dirname(path)), basename(path), text)
  if (text.startsWith('#!')) await runCommand('chmod', ['+x', join(tree, path)])
}

/** Marks a build that reads none of the checkout's source code. */
async function watchSourceReads(tree: string, build: () => Promise<void>): Promise<void> {
  const listReads = await watchReads(dirname(tree))
  // This read shows whether the file system records reads.
  await readText(`${tree}.git/HEAD`)
  await build()
  const reads = await listReads()
  if (reads.length > 0 && !reads.some((path) => CODE_FILE.test(path)))
    await writeWhole(dirname(tree), NO_SOURCE_READ_FILE, '')
}

function buildCommandIn(checkout: string, start: string): string | undefined {
  try {
    return implementationNamed(start, checkout)?.buildCommand
  } catch {
    // The adapter may import something that the build installs. Any other error is reported when it is opened.
    return undefined
  }
}
