/** Installs kinship next to our member program, where Python finds it first. */
import { join } from 'node:path'
import { readManifest } from '../../building/libraries/checkout.ts'
import type { Library } from '../../building/libraries/library.ts'
import { pipInstall, python } from '../../building/libraries/python.ts'
import { copyFiles } from '../../machine/files/cached-folder.ts'

export const library: Library = {
  name: 'kinship',
  pinned: '0.4.0',
  supported: '0.1.0 to 0.4.0',
  toolchain: python,
  toolchainMin: '3.15',
  files: ['member.py', 'requirements.txt'],
  isIn: (folder) => /^name\s*=\s*["']kinship["']/m.test(readManifest(folder, 'pyproject.toml')),
  async compile(build) {
    const { scratch, output, run } = build
    await pipInstall('kinship', build)
    await copyFiles(scratch, output, ['member.py'])
    // Fails now, and not in every member, if this version lacks a name that the member imports.
    await run('python3', [join(output, 'member.py'), '--help'])
  },
}
