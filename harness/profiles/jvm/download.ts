/** Fetches async-profiler's native library from its Maven release, once, into the user's cache. */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { runCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { cachedFolder } from '../../machine/files/cached-folder.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { writeWhole } from '../../machine/files/write.ts'

export const VERSION = '4.6'
const JAR_SHA256 = 'a5d3d9f4582c2033fa9db518046e73ef97219801f3e7542b82e3e09261ebe493'
const LIBRARY = 'libasyncProfiler.so'
const DOWNLOAD_MS_MAX = 60_000
/** Declaring the jar as a build extension fetches it without the dozens of jars that the dependency plugin needs. */
const POM = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>swimbench</groupId><artifactId>profiler</artifactId><version>0</version><packaging>pom</packaging>
  <build><extensions><extension>
    <groupId>tools.profiler</groupId><artifactId>async-profiler</artifactId><version>${VERSION}</version>
  </extension></extensions></build>
</project>
`

function folder(): string {
  return join(userCache(), 'programs', `async-profiler-${VERSION}-${process.arch}`)
}

export function libraryPath(): string {
  return join(folder(), LIBRARY)
}

export async function downloadLibrary(note: (text: string) => void): Promise<void> {
  if (!existsSync(libraryPath()))
    note(`Downloading async-profiler ${VERSION} with Maven. Later runs use the cached copy.`)
  await cachedFolder(folder(), async ({ output, scratch }) => {
    await writeWhole(scratch, 'pom.xml', POM)
    const args = ['--batch-mode', '--quiet', `-Dmaven.repo.local=${scratch}`, 'validate']
    const { exit } = await runCommand('mvn', args, {
      cwd: scratch,
      timeoutMs: DOWNLOAD_MS_MAX,
      runsAs: 'build',
    })
    const suggestion = 'Check the network, and the mirrors and proxies in ~/.m2/settings.xml.'
    if (exit.code !== 0)
      throw new UserError('Maven could not download async-profiler', { suggestion })
    const jar = await readFile(
      join(scratch, `tools/profiler/async-profiler/${VERSION}/async-profiler-${VERSION}.jar`),
    )
    if (createHash('sha256').update(jar).digest('hex') !== JAR_SHA256)
      throw new UserError("async-profiler does not match swimbench's pinned checksum", {
        suggestion,
      })
    await writeWhole(output, LIBRARY, await unzipped(jar, `linux-${process.arch}/${LIBRARY}`))
  })
}

async function unzipped(jar: Buffer, name: string): Promise<Buffer> {
  const { default: yauzl } = await import('yauzl')
  const zip = await yauzl.fromBufferPromise(jar)
  for await (const entry of zip.eachEntry()) {
    if (entry.fileName === name) return buffer(await zip.openReadStreamPromise(entry))
  }
  throw new UserError(`async-profiler has no build for ${process.arch}`, {
    suggestion: 'Use --backend perf.',
  })
}
