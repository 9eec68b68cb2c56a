/** A library from crates.io: how Cargo builds our member program against a release or a checkout. */
import { join } from 'node:path'
import { useEntry } from '../../machine/files/cache-use.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { askGit } from '../../machine/git.ts'
import { isAtLeast } from '../../machine/tools/requirements.ts'
import type { Member } from '../../subjects/adapter.ts'
import { cargo } from './cargo.ts'
import { packageName, readCargoManifest } from './cargo-manifest.ts'
import { readOverrides } from './cargo-overrides.ts'
import { checkoutFiles, readManifest } from './checkout.ts'
import type { Build, Library } from './library.ts'

type Crate = Pick<Library, 'name' | 'pinned' | 'toolchainMin'> & {
  /** The oldest release that is known to build. Any other version is tried, because only its API decides. */
  readonly oldest: string
  readonly sources: readonly string[]
  /** The binary target, if the manifest has several. */
  readonly binary?: string
  /** The member's Cargo features for older APIs. */
  readonly legacyFeatures: Readonly<Record<string, LegacyApi>>
  /** Crates whose types appear in the library's API, so the member must use the same versions. */
  readonly publicDependencies?: readonly string[]
}

/** A checkout is recognized by its source, because its version changes only with the next release. */
type LegacyApi = {
  /** The first release that no longer has this API. Omitted if no release had it. */
  readonly until?: string
  readonly has?: RegExp
  readonly lacks?: RegExp
}

type RunCargo = (...args: string[]) => Promise<string>

export function crateLibrary(crate: Crate): Library {
  const { name, pinned, toolchainMin, sources } = crate
  return {
    name,
    pinned,
    supported: supportedRange(crate),
    files: ['Cargo.toml', 'Cargo.lock', ...sources],
    toolchain: cargo,
    toolchainMin,
    isIn: (folder) => findPackage(name, folder) !== undefined,
    compile: (build) => compile(crate, build),
  }
}

/** The command line that `contract.rs` reads. */
export function crateCommand(member: Member, settings: object): string[] {
  const { program, address, advertise, seeds } = member
  return [...program, JSON.stringify({ bind: address, advertise, seeds, settings })]
}

async function compile(
  crate: Crate,
  { source, output, scratch, run, checked }: Build,
): Promise<void> {
  const { name } = crate
  const target = join(userCache(), 'cargo-target')
  await using _use = await useEntry(target)
  const runCargo: RunCargo = (...args) =>
    run('cargo', args, {
      CARGO_TARGET_DIR: target,
      CARGO_TERM_COLOR: 'never',
    })
  const isPinned = source.from === 'release' && source.isPinned
  const profile = checked ? '--profile=checked' : '--release'
  let checkout: string | undefined
  if (source.from === 'checkout') {
    checkout = findPackage(name, source.folder) ?? source.folder
    await adoptBuildSettings(source.folder, scratch)
    await runCargo('add', name, '--path', checkout)
    // Cargo detects changes by modification time, which misses a file restored from an archive.
    await runCargo('clean', profile, '--package', name)
  } else if (!isPinned) {
    await runCargo('add', `${name}@=${source.version}`)
  }
  const flags = isPinned ? ['--locked'] : await adaptMember(crate, runCargo, checkout)
  if (crate.binary !== undefined) flags.push(`--bin=${crate.binary}`)
  // Linking straight to `output` keeps concurrent builds from taking each other's executable out of the shared target.
  const link = `--emit=link=${join(output, name)}`
  await runCargo('rustc', profile, '--quiet', '--message-format=short', ...flags, '--', link)
}

/** Gives the member the checkout's patches, release profile and locked versions. Cargo adds what only the member needs. */
async function adoptBuildSettings(checkout: string, scratch: string): Promise<void> {
  const { config, manifest } = readOverrides(checkout)
  await writeWhole(join(scratch, '.cargo'), 'config.toml', config)
  await writeWhole(scratch, 'Cargo.toml', readManifest(scratch, 'Cargo.toml') + manifest)
  const lock = readManifest(checkout, 'Cargo.lock')
  if (lock === '') return
  // A lock file that git ignores belongs to no commit.
  const ignored = await askGit(checkout, ['check-ignore', 'Cargo.lock']).catch(() => undefined)
  if (!ignored?.ok) await writeWhole(scratch, 'Cargo.lock', lock)
}

/** Matches the member's dependencies to the selected library version, and returns the build flags for its API. */
async function adaptMember(crate: Crate, runCargo: RunCargo, checkout?: string): Promise<string[]> {
  const { name, pinned, legacyFeatures, publicDependencies = [] } = crate
  const tree = await runCargo(
    'tree',
    '--package',
    name,
    '--depth=1',
    '--edges=normal',
    '--prefix=none',
  )
  const versions = new Map([...tree.matchAll(/^(\S+) v(\S+)/gm)].map((line) => [line[1], line[2]]))
  const version = versions.get(name) ?? pinned
  for (const dependency of publicDependencies.filter((one) => versions.has(one))) {
    await runCargo('add', `${dependency}@=${versions.get(dependency)}`)
  }
  const code = checkout === undefined ? undefined : await readCode(join(checkout, 'src'))
  const isNeeded = ({ until, has, lacks }: LegacyApi) =>
    code === undefined
      ? until !== undefined && !isAtLeast(version, until)
      : (has?.test(code) ?? true) && !lacks?.test(code)
  return Object.entries(legacyFeatures)
    .filter(([, api]) => isNeeded(api))
    .map(([feature]) => `--features=${feature}`)
}

/** All Rust source in a folder, without line comments. */
async function readCode(folder: string): Promise<string> {
  const files = (await checkoutFiles(folder)).filter((file) => file.endsWith('.rs'))
  const texts = files.map((file) => readManifest(folder, file))
  return texts.join('\n').replace(/\/\/.*/g, '')
}

function supportedRange({ oldest, pinned }: Crate): string {
  return `${oldest} to ${pinned}`
}

/** The package's folder: the checkout itself, or the workspace member named after it. */
function findPackage(name: string, checkout: string): string | undefined {
  const manifest = readCargoManifest(checkout)
  if (packageName(manifest) === name) return checkout
  if (manifest['workspace'] === undefined) return undefined
  const member = join(checkout, name)
  return packageName(readCargoManifest(member)) === name ? member : undefined
}
