/** Why a member cannot be built, and the remedy. */
import { MAVEN_EPILOGUE } from '../../../analysis/readers/crash-report.ts'
import { maskOutput } from '../../machine/credentials.ts'
import type { Machine } from '../../machine/doctor/doctor-check.ts'
import { UserError } from '../../machine/errors.ts'
import { isAtLeast } from '../../machine/tools/requirements.ts'
import type { Library } from './library.ts'
import type { FailureKind } from './toolchain.ts'

const EXCERPT_LINES = 8
const EXCERPT_LINE_CHARS = 600

export class BuildError extends UserError {
  override readonly name: string = 'BuildError'
  readonly kind: FailureKind

  constructor(kind: FailureKind, message: string, suggestion: string) {
    super(message, { suggestion })
    this.kind = kind
  }
}

export type BuildTarget = { readonly library: Library; readonly version: string }

/** A compiler's minimum is known only for the pinned version. Other versions state theirs when their build fails. */
export async function toolchainProblem(
  { library, version }: BuildTarget,
  machine: Machine,
  purpose: 'build' | 'run' = 'build',
): Promise<BuildError | undefined> {
  const { name, pinned, toolchain, toolchainMin } = library
  if (purpose === 'run' && !toolchain.isRuntime) return undefined
  const installedVersion = await toolchain.findVersion(machine)
  const tool =
    installedVersion && purpose === 'build' ? await toolchain.missingTool?.(machine) : undefined
  if (installedVersion === undefined || tool !== undefined) {
    return new BuildError(
      'missing-toolchain',
      `${name} ${version} needs ${tool ?? toolchain.name}, which is not installed`,
      toolchain.install(machine, toolchainMin),
    )
  }
  const isMinimumKnown = version === pinned || toolchain.isRuntime
  if (!isMinimumKnown || isAtLeast(installedVersion, toolchainMin)) return undefined
  if (await toolchain.upgradesItself?.(machine)) return undefined
  return oldToolchainError({ library, version }, installedVersion, toolchainMin, machine)
}

/** Classifies the output of a failed build step. */
export async function stepFailure(
  target: BuildTarget,
  rawOutput: string,
  machine: Machine,
): Promise<BuildError> {
  const { name, pinned, supported, toolchain } = target.library
  const subject = `${name} ${target.version}`
  const output = maskOutput(rawOutput)
  const [kind = 'other', pattern] = toolchain.failures.find(([, one]) => one.test(output)) ?? []
  const match = pattern?.exec(output)
  const failure = (message: string, suggestion: string) =>
    new BuildError(kind, `${message}:\n${excerpt(output, match?.index)}`, suggestion)
  switch (kind) {
    case 'old-toolchain':
      return oldToolchainError(target, await toolchain.findVersion(machine), match?.[1], machine)
    case 'missing-toolchain':
      return failure(
        `${subject} needs a build tool that is not installed`,
        toolchain.install(machine, target.library.toolchainMin),
      )
    case 'unreachable-registry':
      return failure(`cannot reach the registry to download ${subject}`, toolchain.registryAdvice)
    case 'unknown-version':
      return failure(
        `the registry does not offer ${name}@${target.version}, or a package that it needs`,
        target.version === pinned ? toolchain.registryAdvice : sourceAdvice(target.library),
      )
    case 'incompatible-api':
      return failure(
        `the API of ${subject} is incompatible with swimbench's member program`,
        `Supported versions: ${supported}. For others, see docs/reference/adapters.md.`,
      )
    case 'other':
      return failure(
        `cannot build ${subject}`,
        target.version === pinned
          ? 'Fix the error above and run the command again.'
          : `Fix the error above, or choose a version that is known to build: ${supported}.`,
      )
  }
}

export function sourceAdvice({ name, pinned }: Library): string {
  return `Name a published version (${name}@${pinned}) or the folder of a checkout (${name}@../${name}).`
}

function oldToolchainError(
  { library: { name, toolchain, toolchainMin }, version }: BuildTarget,
  installedVersion: string | undefined,
  requiredVersion: string | undefined,
  machine: Machine,
): BuildError {
  const installed =
    installedVersion === undefined ? toolchain.name : `${toolchain.name} ${installedVersion}`
  const requirement =
    requiredVersion === undefined ? 'a newer version' : `${requiredVersion} or later`
  const versionToInstall =
    requiredVersion !== undefined && isAtLeast(requiredVersion, toolchainMin)
      ? requiredVersion
      : toolchainMin
  return new BuildError(
    'old-toolchain',
    `${installed} is too old: ${name} ${version} needs ${requirement}`,
    toolchain.install(machine, versionToInstall),
  )
}

/** The lines from `index` on, or else the last lines. */
function excerpt(output: string, index: number | undefined): string {
  const start = index === undefined ? 0 : output.lastIndexOf('\n', index) + 1
  const lines = output.slice(start).replace(MAVEN_EPILOGUE, '').match(/^.*\S/gm) ?? []
  const excerptLines =
    index === undefined ? lines.slice(-EXCERPT_LINES) : lines.slice(0, EXCERPT_LINES)
  return excerptLines.map((line) => `  ${line.slice(0, EXCERPT_LINE_CHARS)}`).join('\n')
}
