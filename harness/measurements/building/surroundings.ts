/**
 * The one rule for whether a side is still what it was, apart from its commit. It decides about stored comparisons and kept
 * counts. A cached build is judged by the two parts that concern it: the variables, and its inputs.
 */
import type { Executed } from '../../../analysis/records/executed.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { checkoutAround } from '../../machine/files/read.ts'
import { variablesOf } from '../../machine/variables.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import { hasAdapter, nearestFolder } from '../../subjects/project-folder.ts'
import { cacheFolder, listBuilds } from './build-cache.ts'
import {
  changedInput,
  readInputs,
  stateOf,
  stateOfAllPrograms,
  stateOfProgram,
} from './build-inputs.ts'

type Commands = { readonly build?: string | undefined; readonly start?: string }

const INTERPRETERS = ['node', 'python3', 'java']
/** An upgrade of a system library rewrites this file. */
const LIBRARY_INDEX = '/etc/ld.so.cache'

/** The result is stored, so it is one digest of all variables and programs, and credentials are masked first. */
export async function surroundingsOf(
  folder: string,
  project: Commands | undefined,
): Promise<string> {
  const isProject = project !== undefined || nearestFolder(folder, hasAdapter) !== undefined
  const repository = isProject ? checkoutAround(folder) : undefined
  const variables = await variablesOf(repository, [project?.build, project?.start])
  // Only the build of a project records which programs it has used.
  const programs = isProject ? INTERPRETERS.map(stateOfProgram) : stateOfAllPrograms()
  return digestOf([variables.map((text) => maskCommand(text)), programs, stateOf(LIBRARY_INDEX)])
}

/** What has changed since these sides were built or measured, as a noun phrase. Earlier releases did not record it. */
export async function changedSurroundings(
  sides: readonly (Executed | undefined)[],
  folder: string,
  project: Commands | undefined,
): Promise<string | undefined> {
  const repository = checkoutAround(folder) ?? folder
  const edited = sides
    .flatMap((side) => Object.entries(side?.supplied ?? {}))
    .find(([path, digest]) => digestOf(readManifest(repository, path)) !== digest)
  if (edited !== undefined) return edited[0]
  for (const side of sides) {
    const input = await changedInputOf(side)
    if (input !== undefined) return input
  }
  const before = sides.find((side) => side?.surroundings)?.surroundings
  if (before === undefined || before === (await surroundingsOf(folder, project))) return undefined
  return 'an environment variable or an installed program'
}

/** The first file or program that has changed since the build of this side used it. */
export async function changedInputOf(side: Executed | undefined): Promise<string | undefined> {
  if (side?.inputs === undefined) return undefined
  const build = (await listBuilds(cacheFolder())).find(({ mark }) => mark.inputs === side.inputs)
  const inputs = build && (await readInputs(build.folder))
  return inputs === undefined ? 'the build cache' : changedInput(inputs)
}
