/** What a comparison of the user's own commits settles before anything is built: their command, and whether they can be timed. */
import { existsSync } from 'node:fs'
import { announceUntimed } from '../cluster/recipe/choose-network.ts'
import { isMasked, maskCommand } from '../machine/credentials.ts'
import { checkoutAround } from '../machine/files/read.ts'
import { shaOf } from '../machine/git.ts'
import { nearestRun } from '../machine/last-command.ts'
import { refuse } from '../machine/option.ts'
import { type ProjectCommands, projectAt } from '../measurements/sides/side.ts'
import { describeLastRun, isInSwimbench } from '../subjects/default-subject.ts'
import { hasAdapter, nearestFolder } from '../subjects/project-folder.ts'
import { implementationNamed, isBuiltInName, subjectFolder } from '../subjects/registry.ts'
import { quotedCommands } from '../subjects/typed-commands.ts'
import type { Request } from './plan.ts'

/** The last `run` in the working directory or above it, if the sides are commits that nothing else says how to start. */
export async function lastRunFor(sides: readonly string[]): ReturnType<typeof nearestRun> {
  const [last, repository] = [await nearestRun('.'), checkoutAround('.')]
  if (last === undefined || repository === undefined || !(await areCommits(sides))) return undefined
  if (subjectFolder('.') !== undefined || isInSwimbench()) return undefined
  if (isMasked(last.command)) {
    refuse(
      'the command of the last run in this folder has credentials, which are not stored',
      `Add this, and fill in the credentials: ${quotedCommands(last.command, '--start')}`,
    )
  }
  return last
}

/** The user has not typed these now, so they are printed before they run. */
export async function describeCommands(
  commands: ProjectCommands,
  flags: readonly string[] = [],
  folder = '.',
): Promise<string[]> {
  const build = commands.build ?? (await projectAt('.', commands))?.currentBuild
  return [
    ...describeLastRun(commands.start, flags, folder),
    ...(build === undefined ? [] : [`Each side is built with: ${maskCommand(build)}`]),
  ]
}

/** Opens no file, because a side may be a pipe. */
async function areCommits(sides: readonly string[]): Promise<boolean> {
  for (const side of sides) {
    if (existsSync(side) || implementationNamed(side) !== undefined) return false
    if ((await shaOf('.', side).catch(() => undefined)) === undefined) return false
  }
  return true
}

/** Says before the builds if the machine will allow no RTT. Built-in subjects report their own. */
export async function announceIfUntimed(request: Request): Promise<void> {
  const { base, candidate, question, criteria, runOptions, executor, observer } = request
  const { project, hosts, scenario, updates, peers } = runOptions
  if (executor || hosts || question.kind === 'cost' || request.measure === 'never') return
  const asksForRtt =
    criteria.primary?.some((id) => id.startsWith('rtt.')) ??
    (scenario === 'steady' && !updates && !peers)
  const isOwnProgram = project
    ? !isBuiltInName(project.start)
    : nearestFolder('.', hasAdapter) !== undefined
  if (asksForRtt && isOwnProgram && (await areCommits([base ?? [], candidate ?? []].flat())))
    await announceUntimed(observer)
}
