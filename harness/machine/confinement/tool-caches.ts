/** The caches that build tools may write while they are confined, and the variables that keep them from the author's other files. */
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { userInfo } from 'node:os'
import { basename, dirname, isAbsolute, join } from 'node:path'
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
const [JAVA_FILE, POM] = [/\.(?:java|kt|scala)$/, /(?:^|\/)pom\.xml$/]
/** The caches of a plain checkout, by the files that show the need for them. `~/.cache` stands for XDG_CACHE_HOME. */
const CACHES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/\.go$/, ['.cache/go-build']],
  [/\.py$/, ['.cache/pip', '.cache/uv']],
  [/\.[cm]?[jt]s$/, ['.cache/node', '.cache/deno']],
  [/yarn\.lock$/, ['.cache/yarn', '.yarn/berry']],
  [/pnpm-lock\.yaml$/, ['.cache/pnpm', '.local/share/pnpm/store']],
  [/\.c(?:c|pp|xx)?$/, ['.ccache']],
]
const RUSTUP_CACHES = 'toolchains downloads tmp update-hashes'

/**
 * These find a file by its content or by a released version, so one side cannot hand the other a wrong one. Cargo's locks come with its
 * registry. In a view, the overlay of the home folder takes the place of all other caches.
 */
export async function sharedCaches(files: readonly string[]): Promise<string[]> {
  const cargoHome = process.env['CARGO_HOME'] || join(userHome(), '.cargo')
  const inCargo = (...names: string[]): string[] =>
    has(files, /\.rs$/) ? names.map((name) => join(cargoHome, name)) : []
  const folders = [...(has(files, /\.go$/) ? await goCaches() : []), ...inCargo('registry', 'git')]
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
  const below = (folder: string, names: string): string[] =>
    names.split(' ').map((name) => join(folder, name))
  const needed = [
    ...(has(files, GRADLE_FILE)
      ? below(GRADLE_USER_HOME || join(homeOfJava(), '.gradle'), GRADLE_CACHES)
      : []),
    ...(has(files, /mvnw$/)
      ? [userHome(), homeOfJava()].map((home) => join(home, '.m2/wrapper'))
      : []),
    ...(has(files, /package\.json$/) ? [npmCache()] : []),
  ]
  await Promise.allSettled([join(own, 'cache'), ...needed].map(makeFolder))
  const present = CACHES.flatMap(([sign, paths]) => (has(files, sign) ? paths : []))
    .map((path) =>
      dirname(path) === '.cache'
        ? join(dirname(userCache()), basename(path))
        : join(userHome(), path),
    )
    .filter(existsSync)
  for (const path of present.filter((one) => dirname(one) === dirname(userCache())))
    await linkFolder(path, join(own, 'cache', basename(path)))
  const ofRustup = has(files, /\.rs$/)
    ? below(RUSTUP_HOME || join(userHome(), '.rustup'), RUSTUP_CACHES)
    : []
  return [...needed, npmCache(), ...present, ...ofRustup]
}

function has(files: readonly string[], name: RegExp): boolean {
  return files.some((path) => name.test(path))
}

/** Returns the function that gives the variables for an environment. */
export function toolVariables(side: Side, hasView: boolean): (environment: Variables) => Variables {
  const { files, own, temporary } = side
  const properties = [
    // The JVM ignores TMPDIR.
    `java.io.tmpdir=${temporary}`,
    // `mvn install` would replace the author's artifacts, so their repository is only read. A `.mavenrc` may replace MAVEN_OPTS.
    ...(has(files, POM)
      ? [
          `maven.repo.local=${temporary}/maven`,
          `maven.repo.local.tail=${homeOfJava()}/.m2/repository`,
        ]
      : []),
  ]
  const options = {
    // A daemon of the author's would build for the side, and one of the side's for the author.
    ...(has(files, GRADLE_FILE) && {
      GRADLE_OPTS: `-Dorg.gradle.daemon=false "-Dorg.gradle.daemon.registry.base=${temporary}"`,
    }),
    ...(!hasView &&
      has(files, JAVA_FILE) && {
        JAVA_TOOL_OPTIONS: properties.map((one) => `"-D${one}"`).join(' '),
      }),
  }
  // Hard links from a store would let a patch reach the author's packages.
  const ofPlain = {
    XDG_CACHE_HOME: join(own, 'cache'),
    UV_LINK_MODE: 'copy',
    ...(has(files, /pnpm-lock\.yaml$/) && {
      npm_config_package_import_method: 'copy',
      pnpm_config_package_import_method: 'copy',
    }),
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
      ...(!hasView && ofPlain),
    }
  }
}
