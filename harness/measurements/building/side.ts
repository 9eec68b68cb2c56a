/** Opens one side of a measurement: an installed subject, or a subject at a commit, which is built first. */

import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { maskCommand } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { refuse } from '../../machine/option.ts'
import type { MeasuredProgram, RunOptions } from '../../run/run-options.ts'
import type { Fingerprint } from '../../subjects/fingerprint.ts'
import type { Setting } from '../../subjects/implementation.ts'
import {
  findImplementation,
  implementationIn,
  implementationNamed,
  KNOWN,
  type SubjectSpec,
  versionOf,
} from '../../subjects/registry.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import { openSubject } from '../../subjects/subject.ts'
import { buildAgent } from './build-agent.ts'
import {
  type BuildOptions,
  buildCheckout,
  type Recipe,
  UnmeasurableError,
} from './build-checkout.ts'
import { checkOut } from './check-out.ts'
import { placeInTree, type Revision, repositoryAt, resolveRevision } from './revision.ts'

/** `--build` and `--start`. Both run in the checkout of each commit. */
export type ProjectCommands = {
  /** A shell command; undefined if there is nothing to build. */
  readonly build?: string | undefined
  /** Any subject: a command, an adapter file or a built-in name. */
  readonly start: string
}

export type Build = {
  readonly revision: Revision
  readonly program: MeasuredProgram
  /** The program's files that `revision` does not already identify. */
  readonly fingerprint: Fingerprint
  /** Replaces the common settings, which are those for builds of our agent. */
  readonly settings?: Pick<RunOptions, 'protocol' | 'spans' | 'preset'>
  readonly changed?: readonly Setting[]
}

/** An undefined name is the working tree of the repository around `folder`. */
export async function resolveSide(folder: string, name: string | undefined): Promise<Revision> {
  const implementation = name === undefined ? undefined : implementationNamed(name)
  if (name === undefined || implementation === undefined) {
    return resolveRevision(await repositoryAt(folder), name)
  }
  const version = await versionOf(implementation)
  const checkout = maskCommand(version === undefined ? name : `${name} ${version}`)
  return { name, commit: null, checkout, subject: 'installed version' }
}

/** Throws `UnmeasurableError` if the commit is at fault. */
export async function buildSide(
  folder: string,
  revision: Revision,
  building: BuildOptions & { readonly project?: ProjectCommands | undefined },
  settings: SettingsRequest = {},
): Promise<Build> {
  const open = async (spec: SubjectSpec, checkout?: string): Promise<Build> => {
    const note = (text: string): void => building.observer.note(text)
    const subject = await openSubject(spec, { ...settings, folder: checkout, note }).catch(
      (error) => {
        if (revision.commit === null || !(error instanceof UserError)) throw error
        throw new UnmeasurableError(error.message, { suggestion: error.suggestion, cause: error })
      },
    )
    const { program, protocol, preset, changed } = subject
    // The commit hash already identifies a build, and rebuilding may give different bytes, so its files are not hashed.
    const isBuilt = revision.commit !== null && typeof spec !== 'string'
    const files = Object.entries(isBuilt ? {} : await subject.fingerprint())
    return {
      revision,
      program: { ...program, commit: revision.commit },
      fingerprint: Object.fromEntries(
        files.filter(([name]) => !checkout || !existsSync(join(checkout, name))),
      ),
      settings: { protocol, preset, spans: false },
      changed,
    }
  }
  if (revision.commit === null) return open(revision.name)
  const repository = await repositoryAt(folder)
  const { project } = building
  if (project !== undefined && project.start !== 'swimbench') {
    // Refuses unsupported settings before anything is built.
    chooseSettings(findImplementation(project.start), settings)
    const subfolder = await placeInTree(folder)
    const tree = await buildCheckout(
      repository,
      revision,
      projectRecipe(project, subfolder),
      building,
    )
    return open(await subjectAtCommit(project.start, tree, subfolder), join(tree, subfolder))
  }
  const library = await implementationIn(repository)
  if (library?.at === undefined) {
    return { revision, program: await buildAgent(repository, revision, building), fingerprint: {} }
  }
  chooseSettings(library, settings)
  await using scratch = await temporaryFolder()
  const tree = join(scratch.path, 'tree')
  await checkOut(repository, revision.checkout, tree)
  return await open(library.at(tree))
}

/** A built-in name must refer to something in the checkout, or every commit would run the same program. */
async function subjectAtCommit(
  start: string,
  tree: string,
  subfolder: string,
): Promise<SubjectSpec> {
  const [, name, at] = /^([a-z]+)(?:@(.+))?$/.exec(start) ?? []
  const builtIn = KNOWN.find((one) => one.name === name)
  if (builtIn === undefined) return start
  if (at?.startsWith('.')) return findImplementation(`${name}@${resolve(tree, subfolder, at)}`)
  for (const root of at === undefined ? [join(tree, subfolder), tree] : []) {
    if (await builtIn.isIn?.(root)) return findImplementation(`${name}@${root}`)
  }
  refuse(
    `--start ${start} would run the same program for every commit`,
    `Name its source folder or executable in the checkout: --start ${name}@./PATH`,
  )
}

function projectRecipe({ build }: ProjectCommands, subfolder: string): Recipe {
  const digest = createHash('sha256').update(JSON.stringify([build, subfolder]))
  return {
    id: `-${digest.digest('hex').slice(0, 12)}`,
    isWhole: existsSync,
    async make(steps, tree, name) {
      const folder = join(tree, subfolder)
      if (!existsSync(folder)) throw new UnmeasurableError(`${name} has no folder ${subfolder}`)
      const building = { doing: `building ${name}`, failure: `${name} does not build` }
      if (build !== undefined) await steps.run(building, 'sh', ['-c', build], folder)
      return ''
    },
  }
}
