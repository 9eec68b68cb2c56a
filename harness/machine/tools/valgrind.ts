/** Finds Valgrind, and sends commands to a process that runs under it. */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { runCommand } from '../command.ts'
import type { Machine } from '../doctor/doctor-check.ts'
import { installCommand } from '../doctor/tools.ts'
import { UserError } from '../errors.ts'
import { isAtLeast, versionIn } from './requirements.ts'
import { type Availability, unavailable } from './tool.ts'

/** The first version that reads the DWARF 5 of GCC. That of LLVM needs 3.20. */
const VERSION_MIN = '3.18'

const COMMAND_MS_MAX = 60_000

export async function callgrindAvailability(machine: Machine): Promise<Availability> {
  const output = await machine.run('valgrind', ['--version'])
  if (output?.code !== 0)
    return unavailable('Valgrind is not installed', installCommand(machine, 'valgrind'))
  const version = versionIn(output.text) ?? '0'
  if (isAtLeast(version, VERSION_MIN)) return { ok: true, version }
  const reason = `Valgrind ${version} is older than ${VERSION_MIN}`
  return unavailable(reason, 'Install a newer version.')
}

/** Sends a monitor command to the Valgrind that was started with `--vgdb-prefix=FOLDER/vgdb`. */
export async function sendToValgrind(
  folder: string,
  pid: number,
  command: readonly string[],
  { timeoutMs = COMMAND_MS_MAX, bound = false } = {},
): Promise<void> {
  const options = [`--vgdb-prefix=${join(folder, 'vgdb')}`, `--pid=${pid}`]
  // By default, vgdb waits 100 ms before it interrupts a process that is blocked in a system call.
  const args = [...options, '--max-invoke-ms=5', ...command]
  // vgdb derives the names of the pipes from its own environment, and the member's may differ.
  const pipe = new RegExp(`^vgdb-from-vgdb-to-${pid}-by-(.*?)-on-(.*)$`)
  const [, LOGNAME, HOST] =
    readdirSync(folder)
      .map((name) => pipe.exec(name))
      .find(Boolean) ?? []
  const environment = LOGNAME === undefined || HOST === undefined ? {} : { LOGNAME, HOST }
  const { exit, stderr } = await runCommand('vgdb', args, { timeoutMs, environment, bound })
  if (exit.code === 0) return
  throw new UserError(`vgdb could not reach Valgrind (${stderr.trim().split('\n').at(-1)})`)
}
