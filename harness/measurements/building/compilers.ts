/**
 * Identifies the compilers that a project's build is likely to use. Otherwise a base that was cached before an upgrade would
 * be compared with a candidate of the new compiler, and the commit would be blamed for the difference.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { runCommand } from '../../machine/command.ts'
import { namesIn } from '../../machine/process-info.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { variablesThat } from './variables.ts'

/** Each with the files that show its use, and the words that do so in a build command. */
const COMPILERS = [
  { query: ['go', 'version'], files: ['go.mod'], words: /\bgo\b/ },
  { query: ['rustc', '--version'], files: ['Cargo.toml'], words: /\b(?:cargo|rustc)\b/ },
  {
    query: ['cc', '--version'],
    files: ['Makefile', 'makefile', 'GNUmakefile', 'CMakeLists.txt'],
    words: /\bg?cc\b|\b[gc]\+\+/,
  },
  { query: ['clang', '--version'], files: [], words: /\bclang\b/ },
  { query: ['javac', '--version'], files: ['pom.xml'], words: /\b(?:javac|mvnw?|gradlew?)\b/ },
] as const
const VARIABLES =
  /^(?:CC|CXX|(?:C|CXX|CPP|LD|GO|RUST)FLAGS|CGO_\w+|GO(?:AMD64|ARM64|EXPERIMENT)|CARGO_PROFILE_\w+|CARGO_\w+_RUSTFLAGS|CARGO_BUILD_TARGET|LDLIBS|GOTOOLCHAIN|NODE_ENV|NPM_CONFIG_\w+|JAVA_HOME|MAVEN_ARGS)$/
/** A build may also read any variable that its command or one of these files names. */
const BUILD_FILE =
  /^(?:(?:GNU)?makefile.*|justfile|CMakeLists\.txt|meson\.build|build\.(?:rs|zig)|package\.json|pom\.xml)$|\.(?:mk|cmake|gradle|kts)$/i

/** Their versions, and the variables that change their output. */
export async function compilersOf(folder: string, build: string | undefined): Promise<string[]> {
  if (build === undefined) return []
  const used = COMPILERS.filter(
    ({ files, words }) => words.test(build) || files.some((name) => existsSync(join(folder, name))),
  )
  const versions = used.map(async ({ query: [program, flag] }) => {
    // A toolchain that a project pins is part of its commit, and asking there could download it.
    const answer = await runCommand(program, [flag], { cwd: '/' }).catch(() => undefined)
    return answer?.stdout.split('\n')[0] ?? ''
  })
  const scripts = [
    ...namesIn(folder).filter((name) => BUILD_FILE.test(name)),
    ...(build.match(/[\w./-]+\.(?:sh|py|[cm]?js)\b/g) ?? []),
  ]
  const texts = [build, ...scripts.map((name) => readManifest(folder, name))]
  const named = new Set(texts.join('\n').match(/\w+/g))
  const variables = variablesThat((name) => VARIABLES.test(name) || named.has(name))
  return [...(await Promise.all(versions)), ...variables]
}
