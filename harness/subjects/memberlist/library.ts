/** Builds the memberlist member, from Go modules or from Debian's source packages. */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { BuildError } from '../../building/libraries/build-failure.ts'
import { copyCheckout } from '../../building/libraries/checkout.ts'
import { go, goBuildOptions, goModule } from '../../building/libraries/go.ts'
import { readDirectives } from '../../building/libraries/go-mod.ts'
import type { Build, Library } from '../../building/libraries/library.ts'
import type { Machine } from '../../machine/doctor/doctor-check.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { debianVersion } from '../versions.ts'

export const MODULE = 'github.com/hashicorp/memberlist'
export const DEBIAN_PACKAGE = 'golang-github-hashicorp-memberlist-dev'
/** Where Debian installs the sources of Go libraries. */
export const GO_PATH = '/usr/share/gocode'
/** Marks the build of a checkout that has Debian's dependencies, whatever its go.mod says. */
export const WITHOUT_MODULES_FILE = 'without-modules'

const DEBIAN_SOURCE = join(GO_PATH, 'src', MODULE)
/** The sources that the member program and the simulator share. */
export const APPLICATION = ['broadcasts.go', 'application.go', 'exercise.go']
const SOURCES = ['member.go', ...APPLICATION]
const fromModules = goModule(MODULE)

export const library: Library = {
  ...fromModules,
  name: 'memberlist',
  pinned: 'v0.7.0',
  supported: 'v0.2.2 to v0.7.0',
  toolchainMin: '1.27',
  files: [...SOURCES, 'go.mod', 'go.sum'],
  async compile(build) {
    try {
      await fromModules.compile(build)
    } catch (error) {
      const { source } = build
      const canRetry = error instanceof BuildError && existsSync(DEBIAN_SOURCE)
      if (!canRetry || source.from !== 'checkout') throw error
      // Debian's packages may have the checkout's dependencies, but not its replacements for them.
      if (readDirectives(source.folder).lines.length > 0) throw error
      await writeWhole(build.output, WITHOUT_MODULES_FILE, '')
      await placeInGoPath(source.folder, build)
      await compileInGoPath(build).catch((goPathError: unknown) => {
        throw /cannot find package|is not in (?:GOROOT|std)/.test(String(goPathError))
          ? error
          : goPathError
      })
    }
  },
}

/** Debian's copy, if it and Go are installed. */
export async function installedLibrary(machine: Machine): Promise<Library | undefined> {
  const pinned = await debianVersion(machine, DEBIAN_PACKAGE)
  if (pinned === undefined || (await go.findVersion(machine)) === undefined) return undefined
  return {
    ...library,
    pinned,
    toolchainMin: '1.16',
    files: SOURCES,
    compile: compileInGoPath,
  }
}

/** Without modules, Go finds a library by its path. Debian keeps some dependencies in memberlist's vendor folder. */
async function placeInGoPath(checkout: string, { scratch }: Build): Promise<void> {
  const copy = join(scratch, 'src', MODULE)
  await copyCheckout(checkout, copy)
  const vendor = join(copy, 'vendor')
  if (!existsSync(vendor)) await copyCheckout(join(DEBIAN_SOURCE, 'vendor'), vendor)
}

async function compileInGoPath(build: Build): Promise<void> {
  const { scratch, output, run } = build
  const { flags, environment } = goBuildOptions(build)
  const executable = join(output, library.name)
  await run('go', ['build', ...flags, '-o', executable, ...SOURCES, ...(go.sharedFiles ?? [])], {
    ...environment,
    GO111MODULE: 'off',
    GOPATH: [scratch, GO_PATH].join(delimiter),
  })
}
