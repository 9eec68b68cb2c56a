/** Checked builds of a user's project, which must never be timed. */
import { join } from 'node:path'
import { readText } from '../machine/files/read.ts'
import { userCache } from '../machine/files/user-cache.ts'
import { writeWhole } from '../machine/files/write.ts'
import { refuse } from '../machine/option.ts'
import { digestOf, fingerprintOf } from './fingerprint.ts'
import type { MemberProgram } from './implementation.ts'

const VARIABLE = 'SWIMBENCH_CHECKED'

/** A build command gets the variable only if it names it. Otherwise we could not know which builds have checks. */
export function asksForChecks(command: string | undefined): boolean {
  return command?.includes(VARIABLE) === true
}

export function buildScript(command: string, checked: boolean | undefined): string {
  if (!asksForChecks(command)) return command
  return `export ${VARIABLE}=${checked ? '1' : ''}; ${command}`
}

/** In a working tree both kinds of build share a folder, and a tool such as make may consider the other up to date. */
export async function refuseLeftoverChecks(program: MemberProgram): Promise<void> {
  const command = program.adapted?.adapter.build
  if (!asksForChecks(command)) return
  const folder = join(userCache(), 'checked')
  const name = digestOf([program.checkout ?? process.cwd(), command])
  const digest = digestOf(await fingerprintOf(program))
  if (program.checks !== undefined) await writeWhole(folder, name, digest)
  else if (digest === (await readText(join(folder, name)).catch(() => undefined))) {
    refuse(
      `the build of ${program.name} gives the same program with and without ${VARIABLE}`,
      "Make the adapter's build command rebuild when that variable changes, for example with make -B.",
    )
  }
}
