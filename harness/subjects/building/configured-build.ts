/** Derives the build of a program in a folder that CMake or Meson has configured. A view has that folder with all its options. */
import { dirname, relative, resolve } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { isWithin } from '../../machine/files/read.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { readManifest } from './checkout.ts'

/** It configures too, because a plain checkout lacks the folder. */
export function configuredBuild(executable: string, root: string): string | undefined {
  for (
    let folder = dirname(resolve(root, executable));
    isWithin(root, folder);
    folder = dirname(folder)
  ) {
    const named = (path: string): string => shellWord(relative(root, path) || '.')
    const build = named(folder)
    const cache = readManifest(folder, 'CMakeCache.txt')
    const setting = (name: string) => new RegExp(`^${name}:\\w+=(.+)`, 'm').exec(cache)?.[1]
    const [source, type] = [setting('CMAKE_HOME_DIRECTORY'), setting('CMAKE_BUILD_TYPE')]
    // The cache of a folder that was copied or moved still leads to the original.
    if (source !== undefined && setting('CMAKE_CACHEFILE_DIR') === folder) {
      const option = type === undefined ? '' : ` -DCMAKE_BUILD_TYPE=${shellWord(type)}`
      return `cmake -S ${named(source)} -B ${build}${option} && cmake --build ${build}`
    }
    const meson = Object(
      jsonObject(readManifest(folder, 'meson-info/meson-info.json'))?.['directories'],
    )
    if (meson.build === folder) {
      const options =
        readManifest(folder, 'meson-private/cmd_line.txt').split('[properties]')[0] ?? ''
      const flags = [...options.matchAll(/^(\S+) = (.*)$/gm)].map(
        ([, name, value]) => ` ${shellWord(`-D${name}=${value}`)}`,
      )
      return `(test -d ${build} || meson setup${flags.join('')} ${build} ${named(meson.source)}) && meson compile -C ${build}`
    }
    if (folder === root) break
  }
  return undefined
}
