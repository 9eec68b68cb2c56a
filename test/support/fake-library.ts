/** A library that builds without a toolchain or a registry. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Library } from '../../harness/building/libraries/library.ts'

export const FAKE_LIBRARY: Library = {
  name: 'fake',
  pinned: 'v1.2.3',
  supported: 'v1.2.3',
  files: [],
  toolchainMin: '1.0',
  toolchain: {
    name: 'Fake',
    findVersion: async () => '1.0',
    install: () => 'install fake',
    registryAdvice: 'check the registry',
    failures: [['unreachable-registry', /no route/]],
  },
  isIn: (folder) => existsSync(join(folder, 'fake.manifest')),
  async compile() {},
}
