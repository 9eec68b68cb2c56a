/** Builds the scalecube member: its classes, and the jars that they need. */
import { delimiter, join } from 'node:path'
import { checkoutFiles, readManifest } from '../../building/libraries/checkout.ts'
import { downloadJars, java, verifyJars } from '../../building/libraries/java.ts'
import type { Library } from '../../building/libraries/library.ts'

const MEMBER = 'ScalecubeMember.java'
const LOCK_FILE = 'jars.sha256'
/** The four modules that the member uses. */
const LIBRARY_SOURCE =
  /(?:^|\/)(?:cluster|cluster-api|transport-api|transport-netty)\/src\/main\/java\/.+\/\w+\.java$/

export const library: Library = {
  name: 'scalecube',
  pinned: '2.7.10',
  supported: '2.7.1 to 2.7.10',
  toolchain: java,
  toolchainMin: '25',
  files: [MEMBER, 'pom.xml', LOCK_FILE],
  isIn: (folder) =>
    readManifest(folder, 'cluster/pom.xml').includes('<artifactId>scalecube-cluster</artifactId>'),
  async compile({ source, scratch, output, run }) {
    const jars = join(output, 'jars')
    const sources = [MEMBER]
    if (source.from === 'checkout') {
      // Compiled with the member, because `mvn install` would write to the user's local repository.
      const files = (await checkoutFiles(source.folder)).filter((file) => LIBRARY_SOURCE.test(file))
      sources.push(...files.map((file) => join(source.folder, file)))
      await downloadJars(run, jars, { excludeGroupIds: 'io.scalecube' })
    } else {
      await downloadJars(run, jars, { 'library.version': source.version })
    }
    if (source.from === 'checkout' || source.isPinned)
      await verifyJars(jars, join(scratch, LOCK_FILE))
    await run('javac', [
      ...['--release', library.toolchainMin, '-encoding', 'UTF-8', '-nowarn', '-proc:none'],
      ...['-cp', classPath(output), '-d', join(output, 'classes'), ...sources],
    ])
  },
}

export function classPath(build: string): string {
  return [join(build, 'classes'), join(build, 'jars', '*')].join(delimiter)
}
