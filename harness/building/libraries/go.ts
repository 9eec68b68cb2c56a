/** Builds members against Go modules. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import { readText } from '../../machine/files/read.ts'
import { removeLeftovers, writeWhole } from '../../machine/files/write.ts'
import { versionIn } from '../../machine/tools/requirements.ts'
import { readManifest } from './checkout.ts'
import { readDirectives } from './go-mod.ts'
import { condaInstall } from './install-advice.ts'
import type { Build, Library } from './library.ts'
import type { Toolchain } from './toolchain.ts'

/** Overrides the user's settings for their own projects. Without cgo, the member runs on hosts with another libc. */
const GO_ENVIRONMENT = {
  GO111MODULE: 'on',
  GOFLAGS: '',
  GOWORK: 'off',
  GOOS: '',
  GOARCH: '',
  CGO_ENABLED: '0',
}

/** memberlist compresses each packet with tables of its own. Watching them costs much CPU time, and can show no race. */
const RACE_FLAGS = ['-race', '-gcflags=compress/lzw=-race=false']

/** The flags and environment of `go build`. The race detector needs cgo. */
export function goBuildOptions({ checked, scratch }: Build): {
  flags: string[]
  environment: Record<string, string>
} {
  return {
    flags: checked ? RACE_FLAGS : [],
    environment: { ...GO_ENVIRONMENT, GOTMPDIR: scratch, ...(checked && { CGO_ENABLED: '1' }) },
  }
}

export const go: Toolchain = {
  name: 'Go',
  checks: {
    name: "Go's race detector",
    isForProcessesOnly: true,
    async problem(machine) {
      if (!['x64', 'arm64', 'ppc64', 's390x'].includes(process.arch))
        return `it does not support ${process.arch}`
      const [compiler, ...flags] =
        (await machine.run('go', ['env', 'CC'], '/'))?.text.trim().split(' ') ?? []
      const args = [...flags, '-fsyntax-only', '-include', 'stdlib.h', '-xc', '/dev/null']
      if (!compiler || (await machine.run(compiler, args))?.code === 0) return undefined
      return `it needs a C compiler (${compiler}) and the C library's headers`
    },
  },
  replacements: (checkout) => readDirectives(checkout).folders,
  buildVariables: /^GO(?:AMD64|ARM64|EXPERIMENT)$/,
  settingsFiles() {
    const { GOENV, XDG_CONFIG_HOME } = process.env
    const folder =
      process.platform === 'darwin'
        ? join(homedir(), 'Library/Application Support')
        : XDG_CONFIG_HOME || join(homedir(), '.config')
    return [GOENV || join(folder, 'go/env')]
  },
  sharedFiles: ['contract.go', 'held-reports.go', 'lock-step.go', 'pprof-socket.go'],
  // In the user's folder, Go would try to download the toolchain that its go.mod names.
  findVersion: async (machine) =>
    versionIn((await machine.run('go', ['version'], '/'))?.text ?? ''),
  async upgradesItself(machine) {
    return (await machine.run('go', ['env', 'GOTOOLCHAIN']))?.text.trim().endsWith('auto') === true
  },
  install({ platform }, minimum) {
    const release = `go${/^\d+\.\d+$/.test(minimum) ? `${minimum}.0` : minimum}`
    const archive = `https://go.dev/dl/${release}.${platform}-${process.arch.replace('x64', 'amd64')}.tar.gz`
    const folder = `~/sdk/${release}`
    if (platform === 'win32') return 'winget install GoLang.Go'
    return (
      condaInstall('go', `'go>=${minimum}'`) ??
      `mkdir -p ${folder} && curl -fsSL ${archive} | tar -xzC ${folder} --strip-components=1 && export PATH=${folder}/bin:$PATH`
    )
  },
  registryAdvice: 'Check the network and the module proxy: `go env GOPROXY`.',
  failures: [
    [
      'old-toolchain',
      /(?:requires go >= |module requires Go |invalid go version '|go: download go)(\d+(?:\.\d+)+)/,
    ],
    [
      'old-toolchain',
      /is not in (?:GOROOT|std)|unknown directive: toolchain|exclude all Go files in .*synctest/,
    ],
    [
      'unreachable-registry',
      /dial tcp|tls: |timeout awaiting|handshake timeout|connection reset|EOF$|unable to access|GOPROXY=off|: (?:407|429|5\d\d) [A-Z]/m,
    ],
    [
      'unknown-version',
      /unknown revision|invalid version|version \S+ invalid|no matching versions|: (?:403|404|410) [A-Z]|reading file:/,
    ],
    ['incompatible-api', /^\.[/\\][\w-]+\.go:\d+/m],
  ],
}

/**
 * Builds members against a Go module. The executable is named after the last part of the module's path.
 * `forkedModule` names a dependency that the module replaces with a fork.
 */
export function goModule(
  module: string,
  forkedModule?: string,
): Pick<Library, 'toolchain' | 'isIn' | 'resolve' | 'compile'> {
  return {
    toolchain: go,
    isIn(folder) {
      return /^module\s+"?([^\s"]+)/m.exec(readManifest(folder, 'go.mod'))?.[1] === module
    },
    async resolve(name, run) {
      const query = /^\d+\.\d+$/.test(name) ? `v${name}` : name
      const args = ['list', '-m', '-f', '{{.Version}}', `${module}@${query}`]
      return (await run('go', args, GO_ENVIRONMENT)).trim()
    },
    async compile(build) {
      const { source, output, run } = build
      const isLocked = source.from === 'release' && source.isPinned
      if (!isLocked)
        await dropPinnedVersions(module, build, await directivesOf(module, forkedModule, build))
      const executable = join(output, module.replace(/.*\//, ''))
      const mode = isLocked ? '-mod=readonly' : '-mod=mod'
      const { flags, environment } = goBuildOptions(build)
      await run(
        'go',
        ['build', ...flags, mode, '-buildvcs=false', '-o', executable, '.'],
        environment,
      )
    },
  }
}

/** Drops our pins, so that another version gets the dependencies that its own go.mod names. */
async function dropPinnedVersions(
  module: string,
  { source, scratch }: Build,
  directives: string,
): Promise<void> {
  const requirement =
    source.from === 'checkout'
      ? `require ${module} v0.0.0\nreplace ${module} => ${JSON.stringify(source.folder)}`
      : `require ${module} ${source.version}`
  await writeWhole(scratch, 'go.mod', `module member\n\n${requirement}\n${directives}\n`)
  await removeLeftovers([join(scratch, 'go.sum')])
}

/** A checkout is built as its authors build it. A release is built as its users do, who repeat only the fork that it needs. */
async function directivesOf(
  module: string,
  forkedModule: string | undefined,
  { source, run }: Build,
): Promise<string> {
  if (source.from === 'checkout') return readDirectives(source.folder).lines.join('\n')
  if (forkedModule === undefined) return ''
  const args = ['list', '-m', '-f', '{{.GoMod}}', `${module}@${source.version}`]
  const manifest = await readText((await run('go', args, GO_ENVIRONMENT)).trim())
  const line = manifest.split('\n').find((text) => text.includes(`${forkedModule} =>`))
  return line === undefined ? '' : `replace ${line.slice(line.indexOf(forkedModule))}`
}
