/**
 * What a side depends on apart from its commit and its build: variables, installed programs and the rights of this process. A stored
 * comparison and kept counts are reused only while these are the same.
 */
import { type BigIntStats, statSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import type { Executed } from '../../../analysis/records/executed.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { checkoutAround } from '../../machine/files/read.ts'
import { namesIn, unlessGone } from '../../machine/process-info.ts'
import { allowance } from '../../machine/rights/this-process.ts'
import { variablesOf } from '../../machine/variables.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import { hasAdapter, nearestFolder } from '../../subjects/project-folder.ts'
import { readManifest } from '../libraries/checkout.ts'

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
  // A project is built again, which shows the effect of any other program.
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
  const before = sides.find((side) => side?.surroundings)?.surroundings
  if (before === undefined || before === (await surroundingsOf(folder, project))) return undefined
  return 'an environment variable or an installed program'
}

/** Whether this process may use an instrument that the sides were measured without. False if their rights were not recorded. */
export async function hasGainedRights(sides: readonly (Executed | undefined)[]): Promise<boolean> {
  const { granted } = await allowance()
  return sides.some((side) => granted.some((right) => side?.rights?.includes(right) === false))
}

/** Changes when any program on `PATH` is installed, replaced or hidden by another. */
function stateOfAllPrograms(): string {
  const names = [...new Set(searchFolders().flatMap(namesIn))].sort()
  return digestOf(names.map(stateOfProgram).filter(Boolean))
}

/** Covers every program of this name, because a wrapper such as ccache calls the next one. */
function stateOfProgram(name: string): string {
  const programs = searchFolders().map((folder) => join(folder, name))
  return [...new Set(programs.filter(isExecutable).map(stateOf))].join()
}

/** Installers keep modification times, but no program can keep a change time. */
function stateOf(path: string): string {
  const stats = statsOf(path)
  return stats === undefined ? 'absent' : [stats.ino, stats.size, stats.ctimeNs].join(' ')
}

function searchFolders(): string[] {
  const folders = (process.env['PATH'] ?? '').split(delimiter)
  return folders.filter((folder) => folder.startsWith('/')).map((folder) => resolve(folder))
}

function isExecutable(path: string): boolean {
  const stats = statsOf(path)
  return stats?.isFile() === true && (stats.mode & 0o111n) !== 0n
}

function statsOf(path: string): BigIntStats | undefined {
  return unlessGone(undefined, () => statSync(path, { bigint: true, throwIfNoEntry: false }))
}
