/**
 * Says what the programs of a side may write. A command whose working directory is in a confined checkout is confined (`command.ts`):
 * by Landlock, by the read-only mounts of a view, or by both.
 */
import { delimiter, isAbsolute } from 'node:path'
import { isWithin } from '../files/read.ts'
import { beforeProgram, type RunsAs } from '../sudo/runs-as.ts'
import { LANDLOCK_VARIABLES, landlockWords } from './landlock.ts'

export type Variables = Readonly<Record<string, string | undefined>>
export type Launch = { readonly words: readonly string[]; readonly variables: Variables }

export type Confinement = {
  readonly tree: string
  /** Real paths, as its programs see them. */
  readonly writable: readonly string[]
  /** The path of Perl. Undefined without Landlock. */
  readonly perl: string | undefined
  /** What a program with this environment gets in addition. */
  variables(environment: Variables, runsAs: RunsAs | undefined): Variables
  /** A path that a member has failed to write. */
  denied?: string | undefined
}

export const WRITABLE_VARIABLE = 'SWIMBENCH_WRITABLE'
export const UNCONFINED_ADVICE: string = `To let every commit change any file of yours, set ${WRITABLE_VARIABLE}=/`

const confinements = new Set<Confinement>()

export function addConfinement(confinement: Confinement): Disposable {
  confinements.add(confinement)
  return { [Symbol.dispose]: () => void confinements.delete(confinement) }
}

export function confinementAround(path: string | undefined): Confinement | undefined {
  if (path === undefined) return undefined
  return confinements.values().find(({ tree }) => isWithin(tree, path))
}

/** The paths that the user has opened to all sides. */
export function allowedByUser(): string[] {
  return (process.env[WRITABLE_VARIABLE] ?? '').split(delimiter).filter(isAbsolute)
}

/** If `cwd` is in a confined checkout: the same command under its rules. */
export function confinedAt(cwd: string | undefined, launch: Launch, runsAs?: RunsAs): Launch {
  const confinement = confinementAround(cwd)
  if (confinement === undefined) return launch
  const { perl, writable } = confinement
  const { words } = launch
  const added = confinement.variables({ ...process.env, ...launch.variables }, runsAs)
  const variables = { ...launch.variables, ...added }
  if (perl === undefined) return { words, variables }
  return {
    words: beforeProgram(words, landlockWords(perl, writable)),
    variables: { ...variables, ...LANDLOCK_VARIABLES },
  }
}
