/** The caches that build tools may write while they are confined, and the variables that keep them from the author's other files. */
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { userInfo } from 'node:os'
import { basename, dirname, extname, isAbsolute, join } from 'node:path'
import { runCommand } from '../command.ts'
import { linkFolder } from '../files/cached-folder.ts'
import { userCache, userHome } from '../files/user-cache.ts'
import { makeFolder, writeNew } from '../files/write.ts'
import { unlessGone } from '../process-info.ts'
import type { Variables } from './confinement.ts'

/** `files` are those of the commit. `own` is a folder of the side. */
type Side = {
  readonly files: readonly string[]
  readonly own: string
  readonly temporary: string
}

const GRADLE_FILE = /\.gradle(?:\.kts)?$/
const GRADLE_CACHES = '.tmp android caches daemon jdks native notifications workers wrapper'
/** Below XDG_CACHE_HOME. */
const USER_CACHES = ['go-build', 'pip', 'uv', 'yarn', 'pnpm', 'node', 'deno']

/**
 * These find a file by its content or by a released version, so one side cannot hand the other a wrong one. Cargo's locks come with its
 * registry. In a view, the overlay of the home folder takes the place of all other caches.
 */
export async function sharedCaches(files: readonly string[]): Promise<string[]> {
  const types = new Set(files.map((path) => extname(path)))
  const cargoHome = process.env['CARGO_HOME'] || join(userHome(), '.cargo')
  const inCargo = (...names: string[]): string[] =>
    types.has('.rs') ? names.map((name) => join(cargoHome, name)) : []
  const folders = [...(types.has('.go') ? await goCaches() : []), ...inCargo('registry', 'git')]
  const locks = inCargo('.package-cache', '.package-cache-mutate')
  // The tool would make them too. If we may not, it says so itself.
  await Promise.allSettled(folders.map(makeFolder))
  await Promise.allSettled(locks.map((path) => writeNew(path, '')))
  return [...folders, ...locks, join(npmCache(), '_cacache'), join(dirname(userCache()), 'pip')]
}

async function goCaches(): Promise<string[]> {
  const asked = runCommand('go', ['env', 'GOCACHE', 'GOMODCACHE', 'GOPATH'], { cwd: '/' })
  const { stdout } = await asked.catch(() => ({ stdout: '' }))
  const [built = '', modules = '', path = ''] = stdout.split('\n')
  return [built, modules, join(path.replace(/:.*/, ''), 'pkg/sumdb')].filter(isAbsolute)
}

/** The JVM ignores HOME. */
function homeOfJava(): string {
  return unlessGone(userHome(), () => userInfo().homedir)
}

function npmCache(): string {
  return process.env['npm_config_cache'] || join(userHome(), '.npm')
}

/** What a plain checkout needs beyond `sharedCaches`. Any other tool starts with an empty XDG_CACHE_HOME of the side's own. */
export async function plainCaches({ files, own }: Side): Promise<string[]> {
  const { GRADLE_USER_HOME, RUSTUP_HOME } = process.env
  const inHome = (...paths: string[]): string[] => paths.map((path) => join(userHome(), path))
  const has = (name: RegExp): boolean => files.some((path) => name.test(path))
  const ofGradle = GRADLE_CACHES.split(' ').map((name) =>
    join(GRADLE_USER_HOME || join(homeOfJava(), '.gradle'), name),
  )
  const needed = [
    ...(has(GRADLE_FILE) ? ofGradle : []),
    ...(has(/(?:^|\/)mvnw$/) ? [...inHome('.m2/wrapper'), join(homeOfJava(), '.m2/wrapper')] : []),
    ...(has(/(?:^|\/)package\.json$/) ? [npmCache()] : []),
  ]
  await Promise.allSettled(needed.map(makeFolder))
  const linked = USER_CACHES.map((name) => join(dirname(userCache()), name)).filter(existsSync)
  await makeFolder(join(own, 'cache'))
  for (const path of linked) await linkFolder(path, join(own, 'cache', basename(path)))
  const ofRustup = ['toolchains', 'downloads', 'tmp', 'update-hashes'].map((name) =>
    join(RUSTUP_HOME || join(userHome(), '.rustup'), name),
  )
  const stores = inHome('.ccache', '.yarn/berry', '.local/share/pnpm/store')
  return [...needed, npmCache(), ...linked, ...ofRustup, ...stores]
}

/** Returns the function that gives the variables for an environment. */
export function toolVariables(side: Side, hasView: boolean): (environment: Variables) => Variables {
  const { files, own, temporary } = side
  const has = (name: RegExp): boolean => files.some((path) => name.test(path))
  const options = {
    // A daemon of the author's would build for the side, and one of the side's for the author.
    ...(has(GRADLE_FILE) && {
      GRADLE_OPTS: `-Dorg.gradle.daemon=false "-Dorg.gradle.daemon.registry.base=${temporary}"`,
    }),
    // `mvn install` would replace the author's artifacts, so their repository is only read. Maven splits this variable at spaces.
    ...(!hasView &&
      has(/(?:^|\/)pom\.xml$/) && {
        MAVEN_OPTS: `-Dmaven.repo.local=${temporary}/maven -Dmaven.repo.local.tail=${homeOfJava()}/.m2/repository`,
      }),
    // The JVM ignores TMPDIR.
    ...(!hasView &&
      has(/\.(?:java|kt|scala)$/) && { JAVA_TOOL_OPTIONS: `"-Djava.io.tmpdir=${temporary}"` }),
  }
  // sccache starts a server of the side's own. Only its newer versions know the socket.
  const sccache = {
    SCCACHE_SERVER_UDS: join(temporary, 'sccache'),
    SCCACHE_SERVER_PORT: String(randomInt(20_000, 30_000)),
  }
  return (environment) => {
    const extended = Object.entries(options).map(([name, words]) => [
      name,
      `${environment[name] ?? ''} ${words}`.trim(),
    ])
    return {
      ...Object.fromEntries(extended),
      ...sccache,
      ...(environment['XDG_RUNTIME_DIR'] && { XDG_RUNTIME_DIR: temporary }),
      ...(!hasView && { XDG_CACHE_HOME: join(own, 'cache') }),
    }
  }
}
