/** Derives the smallest Maven or Gradle build that makes what a command has on its class path. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readManifest } from '../libraries/checkout.ts'

const GRADLE_FILES = ['build', 'settings'].flatMap((name) => [
  `${name}.gradle`,
  `${name}.gradle.kts`,
])
/** The first that a command matches gives its task. */
const GRADLE_TASKS: readonly (readonly [RegExp, string])[] = [
  [/build\/install\//, 'installDist'],
  [/build\/libs\/\S*-all\.jar/, 'shadowJar'],
  [/build\/libs\b/, 'assemble'],
  [/build\/classes\/\w+\/test\b/, 'testClasses'],
]

/** `options` are those with which the command itself calls Maven. */
export function mavenBuild(
  command: string,
  root: string,
  options: readonly string[] = [],
): string | undefined {
  if (!existsSync(join(root, 'pom.xml')) && !options.includes('-f')) return undefined
  const needsTests = /test-classes|classpathScope=test/.test(command)
  const needsCopies = /target\/dependency\b/.test(command)
  // Any other file in `target`, such as a jar or a folder of libraries, comes from packaging.
  const isPackaged = /target\/(?!(?:test-)?classes|dependency\b)/.test(command)
  const pom = readManifest(root, 'pom.xml')
  // Without a goal in the manifest, this plug-in runs only when it is named.
  const needsAssembly =
    isPackaged && pom.includes('maven-assembly-plugin') && !pom.includes('>single<')
  const phase = needsTests ? 'test-compile' : 'compile'
  return [
    existsSync(join(root, 'mvnw')) ? './mvnw' : 'mvn',
    '--batch-mode --quiet',
    ...options,
    isPackaged ? '-DskipTests -Dmaven.javadoc.skip -Dmaven.source.skip package' : phase,
    ...(needsAssembly ? ['assembly:single'] : []),
    ...(needsCopies ? ['dependency:copy-dependencies'] : []),
  ].join(' ')
}

/** A daemon would go on running in the view of one side. */
export function gradleBuild(command: string, root: string): string | undefined {
  if (!GRADLE_FILES.some((name) => existsSync(join(root, name)))) return undefined
  const [, task = 'classes'] = GRADLE_TASKS.find(([pattern]) => pattern.test(command)) ?? []
  return `${existsSync(join(root, 'gradlew')) ? './gradlew' : 'gradle'} --no-daemon --quiet ${task}`
}
