/** How the command of a `run` is built for a comparison: with the author's remembered `--build`, or else with a derived one. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { z } from 'zod'
import type { CompareNeeds } from '../../../analysis/records/run-record.ts'
import { isMasked, maskCommand } from '../../machine/credentials.ts'
import { keepNote, readNote } from '../../machine/folder-notes.ts'
import { askGit } from '../../machine/git.ts'
import { nearestRun } from '../../machine/last-command.ts'
import {
  buildOfCommand,
  buildOfTrackedProgram,
  filesOfCommand,
  ignoredProgram,
  installedProgram,
} from './project-build.ts'

/** The folder in which a start command runs, and its derived build. That of a run above `folder` stays there, unless its program is here too. */
export async function placeOfCommand(
  start: string,
  folder: string,
): Promise<{ readonly place: string; readonly build: string | undefined }> {
  const last = await nearestRun(folder)
  if (last?.command !== start) return { place: folder, build: await buildOfCommand(start, folder) }
  const place = filesOfCommand(start, folder).some(existsSync) ? folder : last.folder
  return { place, build: await derivedBuild(start, place) }
}

/** A build with credentials is not kept. It holds for the program of `start`, whatever its arguments. */
export async function rememberBuild(folder: string, start: string, build: string): Promise<void> {
  await keepNote(folder, topicOf(start, folder), maskCommand(build) === build ? build : null)
}

export function rememberedBuild(folder: string, start: string): Promise<string | undefined> {
  return readNote(folder, topicOf(start, folder), z.string())
}

/** What a bare `compare` would lack after a run in this folder. `start` is undefined for an adapter. */
export async function compareNeeds(
  folder: string,
  start: string | undefined,
): Promise<CompareNeeds | undefined> {
  // A folder that HEAD lacks cannot be built either.
  const head = await askGit(folder, ['ls-tree', 'HEAD']).catch(() => undefined)
  if (!head?.ok || head.text === '') return 'commit'
  if (start === undefined) return undefined
  if (isMasked(maskCommand(start))) return 'start'
  if ((await rememberedBuild(folder, start)) ?? (await derivedBuild(start, folder)))
    return undefined
  const program = (await ignoredProgram(start, folder)) ?? installedProgram(start, folder)
  return program === undefined ? undefined : 'build'
}

async function derivedBuild(start: string, folder: string): Promise<string | undefined> {
  return (await buildOfCommand(start, folder)) ?? buildOfTrackedProgram(start, folder)
}

function topicOf(start: string, folder: string): string {
  return `build ${[...new Set(filesOfCommand(start, resolve(folder)))].join('\0')}`
}
