/**
 * Builds the member around memberlist that `memberlist.go` is. The library is the one that the system has, a checkout, or
 * a release that Go fetches; the libraries that it takes itself come from Go's modules, or from Debian's packages where
 * those cannot be had.
 */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { findPackageJSON } from 'node:module'
import { delimiter, dirname, join } from 'node:path'
import { type CommandResult, runCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { finishFile, makeFolder, writeWhole } from '../../machine/files/write.ts'

/** The name of the library's module. */
export const MODULE = 'github.com/hashicorp/memberlist'

export type Source =
  | { readonly from: 'system' }
  | { readonly from: 'checkout'; readonly folder: string }
  /** A tag, a branch or a commit, as Go's modules know it. */
  | { readonly from: 'release'; readonly name: string }

export type Library = { readonly version: string; readonly source: Source }

/** Where Debian has the sources of Go libraries. */
export const GO_PATH = '/usr/share/gocode'
/** In the package and in a checkout alike; compiling TypeScript leaves it where it is. */
const MEMBER = 'harness/cluster/implementations/memberlist.go'
/** A minute on a busy machine. */
const BUILD_MS_MAX = 300_000
/** Whatever the user has set for projects of their own. */
const MODULES = { GO111MODULE: 'on', GOFLAGS: '-mod=mod', GOWORK: 'off' }
const GO_ADVICE = 'Check that the module proxy is reachable: `go env GOPROXY`.'
const DEBIAN_ADVICE =
  'Without a Go module proxy, install the libraries as Debian packages: apt-cache search golang-github.'

/** The version recorded for a folder that git cannot describe. */
export function unversioned(folder: string): string {
  return `of ${folder}`
}

/** Returns the path of the executable. Builds are cached, except for a checkout that may have changed. */
export async function buildMember(
  { version, source }: Library,
  note: (text: string) => void,
): Promise<string> {
  const member = join(dirname(findPackageJSON(import.meta.url) ?? '.'), MEMBER)
  const digest = createHash('sha256')
    .update(`${version}\0${source.from}\0`)
    .update(await readFile(member))
    .digest('hex')
  const folder = join(userCache(), 'programs')
  const path = join(folder, `memberlist-${digest.slice(0, 24)}`)
  const mayHaveChanged =
    source.from === 'checkout' &&
    (version.endsWith('-dirty') || version === unversioned(source.folder))
  if (existsSync(path) && !mayHaveChanged) return path
  note(`Building a test member with memberlist ${version}.`)
  await makeFolder(folder)
  const unfinished = `${path}.${process.pid}`
  await compile({ version, source }, member, unfinished)
  await finishFile(unfinished, path)
  return path
}

/** What Go makes of a tag, a branch or a commit: the version; else what it says. */
export async function releaseNamed(
  name: string,
): Promise<{ readonly version: string } | { readonly problem: string }> {
  const query = ['list', '-m', '-f', 'version {{.Version}}', `${MODULE}@${name}`]
  const { stdout, stderr } = await runCommand('go', query, { environment: MODULES })
  const [, version] = /^version (\S+)$/m.exec(stdout) ?? []
  return version === undefined ? { problem: stderr.trim() } : { version }
}

async function compile({ version, source }: Library, member: string, to: string): Promise<void> {
  await using scratch = await temporaryFolder()
  const { path: folder } = scratch
  if (source.from !== 'system') {
    await writeWhole(folder, 'main.go', await readFile(member))
    await writeWhole(folder, 'go.mod', moduleAround({ version, source }))
    // Fetches whatever is missing.
    const fetched = await go(['list', '-deps', '.'], MODULES, folder)
    if (fetched.exit.code === 0 || source.from === 'release') {
      return built(await go(['build', '-o', to, '.'], MODULES, folder), GO_ADVICE)
    }
  }
  if (source.from === 'checkout') await copyTo(join(folder, 'src', MODULE), source.folder)
  const environment = { GO111MODULE: 'off', GOFLAGS: '', GOPATH: [folder, GO_PATH].join(delimiter) }
  built(await go(['build', '-o', to, member], environment, folder), DEBIAN_ADVICE)
}

/** Has Go take the other libraries in the versions that this one asks for. */
function moduleAround({ version, source }: Library): string {
  const [required, elsewhere] =
    source.from === 'checkout'
      ? ['v0.0.0', `replace ${MODULE} => ${JSON.stringify(source.folder)}`]
      : [version, '']
  return `module member\n\nrequire ${MODULE} ${required}\n${elsewhere}\n`
}

/** Go finds libraries only where their path says what they are called. Debian keeps some within this one. */
async function copyTo(place: string, checkout: string): Promise<void> {
  await makeFolder(dirname(place))
  built(await runCommand('cp', ['-R', checkout, place]), DEBIAN_ADVICE)
  const within = join(GO_PATH, 'src', MODULE, 'vendor')
  if (!existsSync(within) || existsSync(join(place, 'vendor'))) return
  built(await runCommand('cp', ['-R', within, place]), DEBIAN_ADVICE)
}

function go(
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
  cwd: string,
): Promise<CommandResult> {
  // So that no C compiler is needed, and the program runs on hosts with another libc.
  const plain = { CGO_ENABLED: '0', ...environment }
  return runCommand('go', args, { environment: plain, cwd, timeoutMs: BUILD_MS_MAX })
}

function built({ exit, stderr }: CommandResult, suggestion: string): void {
  if (exit.code === 0) return
  throw new UserError(`cannot build the memberlist test member: ${stderr.trim()}`, {
    suggestion,
  })
}
