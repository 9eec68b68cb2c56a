/** What decides a measurement besides its commits and flags: variables, tools, and the files that the working tree supplies. */
import type { Executed } from '../../../analysis/records/executed.ts'
import { findProgram } from '../../machine/command.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { checkoutAround } from '../../machine/files/read.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import { hasAdapter, nearestFolder } from '../../subjects/project-folder.ts'
import { compilersOf } from './compilers.ts'
import { targetOf } from './observe-member.ts'
import { variablesThat } from './variables.ts'

type Commands = { readonly build?: string | undefined }

/** These change how the runtimes of the built-in subjects behave. */
const OF_RUNTIMES =
  /^(?:GO(?:GC|MAXPROCS|MEMLIMIT|DEBUG)$|RUST_|TOKIO_|NODE_OPTIONS|UV_|OTEL_|PYTHON|\w*JAVA_|LD_|MALLOC_|GLIBC_)/
const INTERPRETERS = ['node', 'python3', 'java']

/**
 * A user's member inherits every variable and may read any, so all count except those of the session. The result is stored, so
 * it is one digest of them all, and credentials are masked first.
 */
export async function surroundingsOf(
  folder: string,
  project: Commands | undefined,
): Promise<string> {
  const home = nearestFolder(folder, hasAdapter)
  const isProject = project !== undefined || home !== undefined
  const variables = variablesThat((name) => isProject || OF_RUNTIMES.test(name))
  const compilers = await compilersOf(
    home ?? checkoutAround(folder) ?? folder,
    project?.build ?? '',
  )
  const interpreters = isProject ? INTERPRETERS.flatMap((name) => findProgram(name) ?? []) : []
  const settings = [...variables, ...compilers].map((text) => maskCommand(text))
  return digestOf([settings, interpreters.flatMap(targetOf)])
}

/** What has changed since these sides were measured, as a noun phrase. Earlier releases did not record it. */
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
  return 'an environment variable or a compiler'
}
