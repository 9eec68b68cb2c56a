/** A command such as `cargo run` builds as it starts, which a member has no time for. This gives the same build by itself. */
import { basename } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { gradleBuild, mavenBuild } from './jvm-build.ts'

/** The options of `cargo run` and `go run` that take the next word. */
const WITH_VALUE =
  /^(?:-[pFjZC]|--(?:package|bin|example|features|profile|target|target-dir|manifest-path|jobs|config|color)|-(?:tags|[a-z]+flags|mod|modfile|pgo))$/
/** The options of Maven that choose the project and its settings. */
const MAVEN_VALUE = /^-(?:f|pl|P|s)$/
const MAVEN_OPTION = /^-(?:o|-offline|P.+)$/

/** Undefined for any other command. */
export function launcherBuild(command: readonly string[], root: string): string | undefined {
  const at = command.findIndex((word) => word !== 'env' && !/^\w+=/.test(word))
  const variables = command.slice(0, at).filter((word) => word !== 'env' && !word.includes('{'))
  const [tool = '', ...args] = command.slice(at)
  const build = buildOf(basename(tool), args, root)
  // Cargo and Go build again if a variable such as RUSTFLAGS differs.
  const settings = variables.map((word) => word.replace(/(?<==).*/s, (value) => shellWord(value)))
  return build && [...settings, build].join(' ')
}

function buildOf(tool: string, args: readonly string[], root: string): string | undefined {
  if (/^gradlew?$/.test(tool)) return gradleBuild('', root)
  if (/^mvnw?$/.test(tool)) {
    const options = args.filter(
      (word, at) =>
        MAVEN_OPTION.test(word) || [word, args[at - 1]].some((one) => MAVEN_VALUE.test(one ?? '')),
    )
    return mavenBuild(args.join(' ').replaceAll('target/', ''), root, options.map(shellWord))
  }
  const runAt = args[0]?.startsWith('+') ? 1 : 0
  if ((tool !== 'cargo' && tool !== 'go') || args[runAt] !== 'run') return undefined
  const rest = [...args.slice(runAt + 1), '--']
  const end = rest.findIndex(
    (word, at) => word === '--' || !(word.startsWith('-') || WITH_VALUE.test(rest[at - 1] ?? '')),
  )
  const options = rest.slice(0, end)
  if (tool === 'cargo')
    return ['cargo', ...args.slice(0, runAt), 'build', ...options].map(shellWord).join(' ')
  const files = rest.slice(
    end,
    rest.findIndex((word, at) => at >= end && !word.endsWith('.go')),
  )
  const sources = files.length > 0 ? files : rest.slice(end, end + 1)
  if (sources.some((word) => word.includes('@'))) return undefined
  return ['go', 'build', ...options, '-o', '/dev/null', ...sources].map(shellWord).join(' ')
}
