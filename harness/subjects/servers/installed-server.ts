/** Finds a server that is run as installed: on the PATH, or at the path after `NAME@`. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { doctorCheck, type Machine } from '../../machine/doctor/doctor-check.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { ToolUnavailableError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import type { BuiltInAdapter } from '../from-adapter.ts'

export type Server = {
  readonly name: string
  /** In order of preference. */
  readonly executables: readonly string[]
  /** Captures the version in the output of `--version`. */
  readonly version: RegExp
  readonly install: string
}

type ServerExecutable = { readonly file: string; readonly version: string }

export function installedServer(
  server: Server,
): Pick<BuiltInAdapter, 'name' | 'isServer' | 'findVersion' | 'examine' | 'prepare'> {
  const { name, executables, install } = server
  return {
    name,
    isServer: true,
    async findVersion(machine, at) {
      if (at !== undefined) return (await findServer(server, machine, at)).version
      return (await findExecutables(server, machine, executables))[0]?.version
    },
    async examine(machine) {
      const [found] = await findExecutables(server, machine, executables)
      return found
        ? doctorCheck(name, 'ok', found.version)
        : doctorCheck(name, 'missing', 'not installed', install)
    },
    async prepare({ at }) {
      const { file, version } = await findServer(server, thisMachine(), at)
      return { program: [file], version }
    },
  }
}

/** `at`: a path, a version, or the start of a version. */
async function findServer(
  server: Server,
  machine: Machine,
  at: string | undefined,
): Promise<ServerExecutable> {
  const { name, executables, install } = server
  const pathExample = `${name}@/path/to/${executables[0]}`
  if (at?.includes('/')) {
    const [found] = await findExecutables(server, machine, [resolve(at)])
    if (found !== undefined) return found
    const problem = existsSync(at) ? `is not a working ${name} executable` : 'does not exist'
    refuse(`${at} ${problem}`, `Name the executable itself: ${pathExample}.`)
  }
  const installed = await findExecutables(server, machine, executables)
  if (installed.length === 0)
    throw new ToolUnavailableError(`${name} is not installed`, { suggestion: install })
  const prefix = at === undefined ? '' : `${at.replace(/^v/, '')}.`
  const found = installed.find(({ version }) => `${version}.`.startsWith(prefix))
  if (found !== undefined) return found
  const versions = installed.map(({ version }) => version).join(' and ')
  throw new ToolUnavailableError(`${name} ${at} is not installed (found ${versions})`, {
    suggestion: `swimbench does not download ${name}. Install that version and pass ${pathExample}.`,
  })
}

/** Runs each file with `--version`, and returns those that print this server's version. */
async function findExecutables(
  server: Server,
  machine: Machine,
  files: readonly string[],
): Promise<ServerExecutable[]> {
  const found: ServerExecutable[] = []
  for (const file of files) {
    const output = await machine.run(file, ['--version'])
    const [, version] = server.version.exec(output?.text ?? '') ?? []
    if (version !== undefined) found.push({ file, version })
  }
  return found
}
