/** Downloads a member's jars with Maven. */
import { createHash } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { findProgram } from '../../machine/command.ts'
import { BuildError } from './build-failure.ts'
import { condaInstall, systemInstall } from './install-advice.ts'
import type { RunStep } from './library.ts'
import type { Toolchain } from './toolchain.ts'

export const java: Toolchain = {
  name: 'Java',
  isRuntime: true,
  async findVersion(machine) {
    // Java 8 calls itself 1.8.
    return /version "(?:1\.)?([\d.]+)/.exec(
      (await machine.run('java', ['-version']))?.text ?? '',
    )?.[1]
  },
  async missingTool() {
    if (findProgram('javac') === undefined) return 'a JDK (javac)'
    return findProgram('mvn') === undefined ? 'Maven' : undefined
  },
  install: (machine, minimum) =>
    condaInstall('java', `'openjdk>=${minimum}' maven`) ??
    systemInstall(machine, 'default-jdk-headless maven', `Java ${minimum}`, 'https://adoptium.net'),
  registryAdvice: 'Check the network, and the mirrors and proxies in ~/.m2/settings.xml.',
  failures: [
    ['old-toolchain', /release version (\d+) not supported|class file has wrong version/],
    ['unknown-version', /Could not find artifact|was not found in|403.{0,20}Forbidden/],
    ['unreachable-registry', /Could not transfer|failed to transfer|in offline mode/],
    ['incompatible-api', /^\w+Member\.java:\d+: error/m],
  ],
}

/** Copies the dependencies in pom.xml to `folder`. */
export async function downloadJars(
  run: RunStep,
  folder: string,
  properties: Readonly<Record<string, string>>,
): Promise<void> {
  const definitions = Object.entries({ ...properties, outputDirectory: folder }).map(
    ([name, value]) => `-D${name}=${value}`,
  )
  // Without --update-snapshots, Maven remembers a failed download for a day.
  const flags = ['--batch-mode', '--quiet', '--update-snapshots']
  await run('mvn', [
    ...flags,
    ...definitions,
    'org.apache.maven.plugins:maven-dependency-plugin:copy-dependencies',
  ])
}

/** Maven has no lock file. Ours is the output of `sha256sum *.jar`. */
export async function verifyJars(folder: string, lockFile: string): Promise<void> {
  const locked = (await readFile(lockFile, 'utf8')).split(/\r?\n/)
  for (const jar of await readdir(folder)) {
    const digest = createHash('sha256')
      .update(await readFile(join(folder, jar)))
      .digest('hex')
    if (locked.includes(`${digest}  ${jar}`)) continue
    throw new BuildError(
      'other',
      `${jar} does not match swimbench's pinned checksums`,
      'Delete it from ~/.m2/repository, and check the mirrors in ~/.m2/settings.xml.',
    )
  }
}
