/** The kernel does not say what it has denied. This finds that in the output of a confined program, and words the remedy. */
import { existsSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { isWithin, isWritable, nearestExisting, realPath, withAncestors } from '../files/read.ts'
import { userHome } from '../files/user-cache.ts'
import {
  type Confinement,
  confinementAround,
  UNCONFINED_ADVICE,
  WRITABLE_VARIABLE,
} from './confinement.ts'

/** `reason` is a clause. */
export type Denial = { readonly reason: string; readonly remedy: string }

const READ_ONLY = /read-only file ?system|EROFS/i
const DENIED = /permission denied|EACCES|AccessDenied/i
/** A quoted path may have spaces. */
const PATH = /(?<=['"`‘])\.{0,2}\/[^'"`’\n]+(?=['"`’])|[\w.@+-]*\/[^\s'"`’:,;()[\]]+/g
/** As in `/bin/sh: 1: cannot create /a/b`. */
const PROGRAM_PREFIX = /^\S+: (?=.*\/)/
/** Cargo gives the path this many lines before the cause. */
const LINES_BEFORE = 3
/** How sudo, snaps and containers say that they did not get their privileges. */
const PRIVILEGED =
  /"no new privileges"|effective uid is not 0|must be owned by uid 0|snap-confine|run as root or suid|newuidmap/
/** These name no path. */
const SHARED_MEMORY = /\b(?:SemLock|sem_open|shm_open)\b/

/** Ends the name of the socket or the message with which a client is kept from its server. */
export const NO_SERVER = 'a-server-cannot-be-confined'

/** Why a program that started in `cwd` has failed, if its confinement is the cause. */
export function denialIn(output: string, cwd: string): Denial | undefined {
  const confinement = confinementAround(cwd)
  if (confinement === undefined) return undefined
  const path = deniedPath(output, confinement, cwd)
  if (path !== undefined) return denialOf(path)
  if (DENIED.test(output) && SHARED_MEMORY.test(output)) return denialOf('/dev/shm/sem.NAME')
  if (!output.includes(NO_SERVER) && !PRIVILEGED.test(output)) return undefined
  const needed = output.includes(NO_SERVER) ? 'a server' : 'a setuid program'
  return { reason: `it needs ${needed}, which cannot be confined`, remedy: UNCONFINED_ADVICE }
}

export function denialOf(path: string): Denial {
  const remedy = /\/(?:site|dist)-packages\//.test(path)
    ? 'Let the build make an environment in the checkout, with python3 -m venv .venv && .venv/bin/pip install …, and start .venv/bin/python.'
    : `Let it write to a relative path or to TMPDIR instead. ${howToOpen(path)}`
  return { reason: `it may not change ${path}, which is outside its checkout`, remedy }
}

/** A file is replaced through its folder. The home folder and those above it hold too much to be opened for that. */
function howToOpen(path: string): string {
  const folder = nearestExisting(dirname(path))
  const entry = withAncestors(path).find((one) => dirname(one) === folder) ?? path
  const opened = isWithin(folder, realPath(userHome())) ? entry : folder
  const steps = existsSync(opened) ? 'set' : 'create it and set'
  return `To let every commit change ${basename(opened)}, ${steps} ${WRITABLE_VARIABLE}=${shellWord(opened)}`
}

/** A member that goes on after a denied write may skip the very work that is to be judged. Undefined unless `cwd` is confined. */
export function watchDenials(cwd: string | undefined): ((line: string) => void) | undefined {
  const confinement = confinementAround(cwd)
  if (cwd === undefined || confinement === undefined) return undefined
  return (line) => {
    // Python traces its attempts to cache bytecode as comments.
    const path = line.startsWith('# ') ? undefined : deniedPath(line, confinement, cwd)
    // The path of a URL has no folder on this machine.
    if (path !== undefined && existsSync(withAncestors(path).at(-2) ?? ''))
      confinement.denied ??= path
  }
}

/** A path that the user may write, and the side may not. */
function deniedPath(output: string, { writable }: Confinement, cwd: string): string | undefined {
  const lines = output.split('\n')
  for (const [at, line] of lines.entries()) {
    if (!DENIED.test(line) && !READ_ONLY.test(line)) continue
    const named = lines
      .slice(Math.max(0, at - LINES_BEFORE), at + 1)
      .map((one) => one.replace(PROGRAM_PREFIX, '').match(PATH))
      .findLast(Boolean)
    const path = (named ?? [])
      .map((name) => realPath(resolve(cwd, name)))
      .filter((one) => !isWithin(cwd, one) && isWritable(nearestExisting(one)))
      .findLast((one) => READ_ONLY.test(line) || !writable.some((open) => isWithin(open, one)))
    if (path !== undefined) return path
  }
  return undefined
}
