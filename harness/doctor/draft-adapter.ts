/** Shows or saves the adapter that `doctor` drafts, and says what is left to edit. */
import { existsSync, lstatSync } from 'node:fs'
import { relative } from 'node:path'
import { withoutCargoRun } from '../building/project/cargo-build.ts'
import { isUnbuilt, projectBuild } from '../building/project/project-build.ts'
import { commandWords, splitVariables } from '../machine/command-words.ts'
import { isMasked } from '../machine/credentials.ts'
import { type DoctorCheck, doctorCheck } from '../machine/doctor/doctor-check.ts'
import { isBinaryExecutable, isRegular } from '../machine/files/read.ts'
import { writeNew } from '../machine/files/write.ts'
import { refuse } from '../machine/option.ts'
import { withoutShell } from '../subjects/command-line.ts'
import { programName } from '../subjects/program-name.ts'
import { ADAPTER_FILE } from '../subjects/project-folder.ts'
import { commandsIn, joinCommands } from '../subjects/typed-commands.ts'
import { runBuild } from '../subjects/user/find-adapter.ts'
import { BUILD_TOOL, type Drafted, type Setup, startingAdapter } from './starting-adapter.ts'

export const SAVE_EXAMPLE =
  "Example: swimbench doctor './mine --bind {address} --join {seeds}' --save"

export function refuseExistingAdapter(): void {
  if (lstatSync(ADAPTER_FILE, { throwIfNoEntry: false }) === undefined) return
  refuse(
    `${ADAPTER_FILE} already exists, and is never overwritten`,
    'Leave out --save, or move the file away.',
  )
}

/** `examples` is undefined for a program that prints events. */
export async function draftCheck(
  command: string,
  examples: Drafted | undefined,
  saves: boolean,
  setup: Setup = {},
): Promise<DoctorCheck> {
  const draft = startingAdapter(command, examples, setup)
  const edits = await buildAdvice(
    commandWords(commandsIn(command).at(-1) ?? ''),
    /^ {2}build:/m.test(draft),
  )
  if (isMasked(draft))
    edits.push('A secret in the command was left out: replace *** before you use it.')
  if (saves) await writeNew(ADAPTER_FILE, `${draft}\n`)
  const next = saves
    ? 'Measure it with "swimbench run", or check it with "swimbench doctor .".'
    : `Save this adapter as ${ADAPTER_FILE}, or add --save. Then check it with: swimbench doctor .`
  const advice = `${[...edits, next].join(' ')}\n\n${draft}`
  return doctorCheck(
    'adapter',
    edits.length > 0 ? 'warn' : 'ok',
    `saved as ${ADAPTER_FILE}`,
    advice,
  )
}

/**
 * Builds the project as the draft will, if the command cannot start otherwise. Returns the command to try, which starts
 * the built program itself if it was `cargo run`.
 */
export async function buildForTrial(
  subject: string,
  note: (text: string) => void,
): Promise<string> {
  const commands: string[] = []
  for (const command of commandsIn(subject)) commands.push(await buildCommand(command, note))
  return joinCommands(commands)
}

async function buildCommand(command: string, note: (text: string) => void): Promise<string> {
  const { prefix, command: bare } = splitVariables(command)
  const executable = withoutCargoRun(bare)
  const direct = executable && prefix + executable
  const words = commandWords(direct ?? withoutShell(command))
  const build = projectBuild(words)
  if (build === undefined || (direct === undefined && !isUnbuilt(words))) return command
  await runBuild({ name: programName(words), build }, '.', { note })
  // Cargo may be set up to build somewhere else.
  if (direct === undefined || isUnbuilt(words)) return command
  note(`Starting ${programName(words)} directly, so that cargo is not measured with it.`)
  return direct
}

/** What goes wrong with the draft's way to build and start the program. Nothing for a script or an installed program. */
async function buildAdvice(words: readonly string[], hasBuild: boolean): Promise<string[]> {
  const tool = programName(words)
  if (BUILD_TOOL.test(tool)) {
    return [
      `Every member would start through ${tool}, whose time and memory are then measured too. ${hasBuild ? 'Start' : 'Set build, and start'} the built program in command.`,
    ]
  }
  if (hasBuild) return []
  const isOwn = (path: string): boolean => !relative('.', path).startsWith('..') && existsSync(path)
  const classPath = words.find((_, at) => /^--?(?:cp|class-?path)$/.test(words[at - 1] ?? ''))
  const compiled = classPath?.split(':').filter(isOwn) ?? []
  for (const word of words.filter((one) => isOwn(one) && isRegular(one))) {
    if (word.endsWith('.jar') || (await isBinaryExecutable(word))) compiled.push(word)
  }
  if (compiled.length > 0)
    return [`Set build to the command that makes ${compiled[0]}, or a stale file may be measured.`]
  return []
}
