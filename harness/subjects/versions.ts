/** Finds the installed version of a program or package. */

import type { Machine } from '../machine/doctor/doctor-check.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { installCommand } from '../machine/doctor/tools.ts'
import { ToolUnavailableError } from '../machine/errors.ts'
import { versionIn } from '../machine/tools/requirements.ts'
import type { Implementation, KnownImplementation } from './implementation.ts'

/** The upstream version of a Debian package, without Debian's additions. Undefined if the package is not installed. */
export async function debianVersion(machine: Machine, name: string): Promise<string | undefined> {
  const output = await machine.run('dpkg-query', ['--show', name])
  return output?.code === 0 ? versionIn(output.text) : undefined
}

/** Undefined if the implementation has no way to find it. If it is not installed, the error says how to install it. */
export async function installedVersion(
  implementation: Implementation | KnownImplementation,
): Promise<string | undefined> {
  if (!('findVersion' in implementation)) return undefined
  const machine = thisMachine()
  const version = await implementation.findVersion(machine)
  if (version !== undefined) return version
  const { name, packages = name } = implementation
  const examined = await implementation.examine?.(machine)
  throw new ToolUnavailableError(`${name} is not installed`, {
    suggestion: examined?.advice ?? installCommand(machine, packages),
  })
}
