/** Starts members so that any Python among them loads the files of `inside/`, which stay dormant until `in-process.ts` wakes them. */
import { chmod, stat } from 'node:fs/promises'
import { findPackageJSON } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { findProgram } from '../../machine/command.ts'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { readText } from '../../machine/files/read.ts'
import { makeFolder, writeWhole } from '../../machine/files/write.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'

const [HOOK, SAMPLER] = ['sitecustomize.py', 'swimbench_sampler.py']
/** `${PYTHONPATH:-src}`, `[ -z "$PYTHONPATH" ]` and make's `PYTHONPATH ?= src` would take our folder for the user's choice. */
const ASKS_IF_SET = /\$\{PYTHONPATH:?[-=+][^}]|-[nz] +"?\$\{?PYTHONPATH|PYTHONPATH *\?=/
const SETS = /PYTHONPATH *[:?]?=/
const EXECUTABLE = 0o755
const SCRIPT_BYTES_MAX = 65_536

/**
 * `folder` gets the hook and its samples. The variable is left out if it could change how the program starts. If a script sets it,
 * a stand-in for Python adds the folder afterwards.
 */
export async function pythonLaunch(
  folder: string,
  program: MemberProgram,
  { hasSampler = true } = {},
): Promise<Pick<ToolLaunch, 'pythonPath' | 'pathEntry'>> {
  const texts = await commandAndScripts(program)
  const inside = join(
    dirname(findPackageJSON(import.meta.url) ?? '.'),
    'harness/profiles/python/inside',
  )
  await copyFiles(inside, folder, hasSampler ? [HOOK, SAMPLER] : [HOOK])
  const isAsked = !process.env['PYTHONPATH'] && texts.some((text) => ASKS_IF_SET.test(text))
  const variable = isAsked ? {} : { pythonPath: folder }
  if (!texts.some((text) => SETS.test(text))) return variable
  const pathEntry = join(folder, 'bin')
  await makeFolder(pathEntry)
  const script = await readText(join(inside, 'python.sh'))
  for (const name of ['python', 'python3'].filter((one) => findProgram(one) !== undefined)) {
    await writeWhole(pathEntry, name, script)
    await chmod(join(pathEntry, name), EXECUTABLE)
  }
  return { ...variable, pathEntry }
}

async function commandAndScripts(program: MemberProgram): Promise<string[]> {
  const { file, args, cwd = '.' } = sampleCommand(program, PRESETS.default)
  const command = [file, ...args].join(' ')
  const scripts = command.split(/[\s;]+/).map((word) => (word === 'make' ? 'Makefile' : word))
  const texts = scripts.map((name) => scriptAt(resolve(cwd, name)).catch(() => ''))
  // Variables before the program get the folder from `launchedFor`.
  return [command.replace(/^env (?:\w+=\S* )+/, ''), ...(await Promise.all(texts))]
}

async function scriptAt(path: string): Promise<string> {
  return (await stat(path)).size <= SCRIPT_BYTES_MAX ? await readText(path) : ''
}
