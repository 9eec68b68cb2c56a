/** Makes Node.js members write the addresses of their functions to a perf map. */
import { join, resolve } from 'node:path'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { nodeIndex } from '../../cluster/processes/tool-launch.ts'
import { runCommand } from '../../machine/command.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'

/** The second option adds the interpreted functions. */
export const NAMES_OPTIONS = ['--perf-basic-prof', '--interpreted-frames-native-stack'] as const
const FOLDER_OPTION = '--perf-basic-prof-path'

/** By the command that starts Node. */
const knowsFolderOption = new Map<string, Promise<boolean>>()

/** Empty for a Node that can write its map only to /tmp, where it aborts if the name is taken or it may not write. */
export async function nodeOptionsForPerf(
  folder: string,
  program: MemberProgram | undefined,
): Promise<string[]> {
  if (program !== undefined && !(await canChooseFolder(program))) return []
  // Without these, V8 writes a log for every thread into the current folder.
  const logOptions = ['--no-logfile-per-isolate', `--logfile=${join(resolve(folder), 'v8.log')}`]
  return [...NAMES_OPTIONS, `${FOLDER_OPTION}=${resolve(folder)}`, ...logOptions]
}

/** Node itself is asked, because its executable may be a version manager's shim, or have V8 in a library. */
async function canChooseFolder(program: MemberProgram): Promise<boolean> {
  const { file, args, ...place } = sampleCommand(program, PRESETS.default)
  if (file === process.execPath) return true
  const nodeAt = nodeIndex([file, ...args], place.cwd)
  if (nodeAt < 0) return false
  const words = [...args.slice(0, nodeAt), '--v8-options']
  const ask = (): Promise<boolean> =>
    runCommand(file, words, { ...place, runsAs: 'member' }).then(
      ({ stdout }) => stdout.includes(FOLDER_OPTION),
      () => false,
    )
  return await getOrInsert(knowsFolderOption, JSON.stringify([file, words, place]), ask)
}
