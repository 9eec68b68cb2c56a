/**
 * Finds and builds the subjects of the smoke test. Importing this file puts the programs that run.sh has installed on the PATH.
 * As a script, it prints the adapters whose programs are missing, or with `--build` builds the others. Further arguments choose adapters.
 */
import { globSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { BuildError } from '../../harness/building/libraries/build-failure.ts'
import { inParallel } from '../../harness/cluster/processes/in-parallel.ts'
import { openSimulated } from '../../harness/cluster/simulation/library/simulated-subject.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { userCache } from '../../harness/machine/files/user-cache.ts'
import type { KnownImplementation } from '../../harness/subjects/implementation.ts'
import { library as memberlist } from '../../harness/subjects/memberlist/library.ts'
import { findImplementation, KNOWN } from '../../harness/subjects/registry.ts'
import { library as serf } from '../../harness/subjects/serf/library.ts'

/** One build downloads while the other compiles. */
const BUILDS_AT_ONCE = 2
/** A bare name would select an installed copy of these, which the other suites cover. */
const PINNED = [memberlist, serf]

const installed = globSync(join(userCache(), 'smoke-tools/*/installed'))
const folders = installed.map((marker) => join(dirname(marker), 'bin'))
process.env['PATH'] = [...folders, process.env['PATH']].join(delimiter)

/** The word that selects this adapter on a command line. */
export function argumentOf(name: string): string {
  const pinned = PINNED.find((library) => library.name === name)?.pinned
  return pinned === undefined ? name : `${name}@${pinned}`
}

export async function whyUnavailable({ examine }: KnownImplementation): Promise<string | false> {
  const found = await examine?.(thisMachine())
  return found !== undefined && found.status !== 'ok' && `${found.detail} (${found.advice})`
}

/** Skips the test and returns undefined if the build lacks a toolchain or a download. Any other failure is the adapter's. */
export async function builtOrSkipped<T>(t: TestContext, build: Promise<T>): Promise<T | undefined> {
  try {
    return await build
  } catch (error) {
    if (!(error instanceof BuildError) || /incompatible-api|other/.test(error.kind)) throw error
    t.skip(error.message)
    return undefined
  }
}

async function build(implementation: KnownImplementation): Promise<void> {
  const { name, simulated } = implementation
  if (await whyUnavailable(implementation)) return
  try {
    await findImplementation(argumentOf(name)).open('lan', console.log)
    if (simulated !== undefined) await openSimulated(name, { nodes: 4, note: console.log })
  } catch (error) {
    // The test tries again, and then fails or is skipped.
    if (!(error instanceof BuildError)) throw error
    console.log(`${name} could not be built: ${error.message}`)
  }
}

if (import.meta.main) {
  const words = process.argv.slice(2)
  const names = words.filter((word) => word !== '--build')
  const chosen = KNOWN.filter(({ name }) => names.length === 0 || names.includes(name))
  if (words.includes('--build')) await inParallel(chosen, BUILDS_AT_ONCE, build)
  else for (const one of chosen) if (await whyUnavailable(one)) console.log(one.name)
}
