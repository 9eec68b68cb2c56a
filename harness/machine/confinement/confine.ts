/** Confines the programs that start in a checkout. Every write is denied, but for the few places that this file names. */
import { existsSync, lstatSync } from 'node:fs'
import { delimiter, dirname, isAbsolute, join, relative } from 'node:path'
import { findProgram, runCommand } from '../command.ts'
import { UserError } from '../errors.ts'
import { isWithin, realPath } from '../files/read.ts'
import { sharedTemporaryFolder, temporaryFolder } from '../files/temporary-folder.ts'
import { temporaryDirectory, userHome } from '../files/user-cache.ts'
import { makeFolder } from '../files/write.ts'
import { namesIn, unlessGone } from '../process-info.ts'
import { NoViewError, openView } from '../views/open-view.ts'
import { addConfinement, allowedByUser, UNCONFINED_ADVICE } from './confinement.ts'
import { NO_SERVER } from './denied-write.ts'
import { LANDLOCK_VARIABLES, landlockWords } from './landlock.ts'
import { confinedSearchPath } from './search-path.ts'
import { plainCaches, sharedCaches, toolVariables } from './tool-caches.ts'

export type Checkout = {
  /** The author's folder. */
  readonly repository: string
  /** The folder above it is the side's own. */
  readonly tree: string
  /** The files of its commit. */
  readonly files: readonly string[]
  /** Folders that its build fills, beside the caches of the tools. */
  readonly caches?: readonly string[]
  /** Asks for a view that shows these paths of the author's folder. */
  readonly shown?: readonly string[] | undefined
}

/** `obstacle` says why the view that was asked for cannot be mounted. */
export type Confined = AsyncDisposable & { readonly obstacle: string | undefined }

const DEVICES = 'null zero full random urandom tty ptmx pts'
  .split(' ')
  .map((name) => `/dev/${name}`)

/** The user has asked for plain checkouts without any protection. */
export function isUnconfined(): boolean {
  return allowedByUser().includes('/')
}

/** Refuses a checkout that gets neither Landlock nor a view. */
export async function confine(checkout: Checkout): Promise<Confined> {
  const { repository, tree, files, caches = [], shown } = checkout
  await using undo = new AsyncDisposableStack()
  if (isUnconfined()) return Object.assign(undo.move(), { obstacle: undefined })
  await Promise.all(caches.map(makeFolder))
  const ours = await sharedTemporaryFolder()
  const side = { files, own: dirname(tree), temporary: undo.use(await temporaryFolder()).path }
  // An environment that the author has activated, or Cargo's folder, is theirs wherever it is.
  const tools = (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((entry) => entry.endsWith('/bin'))
  const authors = [repository, userHome(), ...tools, process.env['CARGO_TARGET_DIR'] ?? '']
    .filter(isAbsolute)
    .map(realPath)
  const isScratch = (folder: string): boolean => !authors.some((one) => isWithin(folder, one))
  // A job that has its own folder in /tmp may hand files to its build there.
  const chosen = [realPath(temporaryDirectory())].filter(
    (one) => one.startsWith('/tmp/') && isScratch(one),
  )
  const shared = [ours, ...caches, ...chosen, ...allowedByUser(), ...(await sharedCaches(files))]
    .filter(existsSync)
    .map(realPath)
  const [view, { perl, lack }] = await Promise.all([
    shown && openView(repository, tree, { shown, shared }).catch(obstacleOf),
    findLandlock(),
  ])
  const hasView = typeof view === 'object'
  if (!hasView && perl === undefined) {
    const cause = view === undefined ? lack : `${lack}; and as for a view, ${view}`
    throw new UserError(`nothing was built, because a build could change your files: ${cause}`, {
      suggestion: `Use Linux 6.2 or later with Landlock and Perl, or allow namespaces (see swimbench doctor). ${UNCONFINED_ADVICE}`,
    })
  }
  // Landlock cannot take a path out of a folder that it has opened.
  const scratch = ['/tmp', '/dev/shm'].filter(isScratch).filter(holdsNothingToKeep)
  const writable = hasView
    ? undo.use(view).writable
    : [side.own, '/proc', ...shared, ...scratch, ...(await plainCaches(side)).map(realPath)]
  const [ofTools, searchPath] = [
    toolVariables(side, hasView),
    await confinedSearchPath(join(side.own, 'stand-ins')),
  ]
  // The side's own environment comes before the one that the author has activated.
  const withOwn = (entry: string): string[] =>
    !hasView && isWithin(repository, entry) && entry.startsWith('/')
      ? [join(tree, relative(repository, entry)), entry]
      : [entry]
  undo.use(
    addConfinement({
      tree,
      writable: [...writable, ...DEVICES],
      perl,
      variables: (environment, runsAs) => ({
        ...ofTools(environment),
        PATH: searchPath(
          (environment['PATH'] ?? '').split(delimiter).flatMap(withOwn).join(delimiter),
        ),
        TMPDIR: (runsAs === 'build' && chosen[0]) || side.temporary,
        DOCKER_HOST: `unix:///${NO_SERVER}`,
      }),
    }),
  )
  return Object.assign(undo.move(), { obstacle: hasView ? undefined : view })
}

function obstacleOf(error: unknown): string {
  if (error instanceof NoViewError) return `none can be mounted here (${error.message})`
  throw error
}

/** Every program leaves files in /tmp. Semaphores need /dev/shm, but a user may keep files there. */
function holdsNothingToKeep(folder: string): boolean {
  const isUsers = (name: string): boolean =>
    unlessGone(false, () => lstatSync(join(folder, name)).uid === process.getuid?.())
  return (
    folder === '/tmp' || !namesIn(folder).some((name) => !name.startsWith('sem.') && isUsers(name))
  )
}

/** Either the path of Perl, or why Landlock cannot be used. */
async function findLandlock(): Promise<{ perl?: string; lack?: string }> {
  if (process.platform !== 'linux') return { lack: 'only Linux can prevent that' }
  const perl = findProgram('perl') ?? '/usr/bin/perl'
  if (!existsSync(perl)) return { lack: 'Perl, which turns Landlock on, is not installed' }
  const [, ...args] = landlockWords(perl, [])
  const options = { environment: LANDLOCK_VARIABLES }
  const { exit, stderr } = await runCommand(perl, [...args, 'true'], options)
  return exit.code === 0 ? { perl } : { lack: stderr.trim() }
}
