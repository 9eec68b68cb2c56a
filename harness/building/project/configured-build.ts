/** Derives the build of a program in a folder that CMake or Meson has configured. Each side configures its own, with the author's options. */
import { availableParallelism } from 'node:os'
import { dirname, relative, resolve } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { isWithin } from '../../machine/files/read.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { readManifest } from '../libraries/checkout.ts'
import { chosenOptions } from './cmake-options.ts'

export function configuredBuild(executable: string, root: string): string | undefined {
  const named = (path: string): string => shellWord(relative(root, path) || '.')
  // A plain checkout has another path than the author's folder.
  const quoted = (value: string): string =>
    value.startsWith(`${root}/`) ? `"$PWD"/${named(value)}` : shellWord(value)
  const flags = (options: readonly string[][]): string =>
    options.map(([name, value = '']) => ` -D${name}=${quoted(value)}`).join('')
  for (
    let folder = dirname(resolve(root, executable));
    isWithin(root, folder);
    folder = dirname(folder)
  ) {
    const build = named(folder)
    const cache = readManifest(folder, 'CMakeCache.txt')
    const setting = (name: string) => new RegExp(`^${name}:\\w+=(.+)`, 'm').exec(cache)?.[1]
    const [source, generator] = [setting('CMAKE_HOME_DIRECTORY'), setting('CMAKE_GENERATOR')]
    // The cache of a folder that was copied or moved still leads to the original.
    if (source !== undefined && setting('CMAKE_CACHEFILE_DIR') === folder) {
      const tool = generator?.startsWith('Ninja') ? ` -G ${shellWord(generator)}` : ''
      const options = tool + flags(chosenOptions(folder, source, cache))
      return `cmake -S ${named(source)} -B ${build}${options} && cmake --build ${build} -j ${availableParallelism()}`
    }
    const meson = Object(
      jsonObject(readManifest(folder, 'meson-info/meson-info.json'))?.['directories'],
    )
    if (meson.build === folder) {
      // Meson keeps the options that it was given apart from the defaults.
      const [given = '', properties = ''] = readManifest(
        folder,
        'meson-private/cmd_line.txt',
      ).split('[properties]')
      const options = [...given.matchAll(/^(\S+) = (.*)$/gm)].map(([, ...pair]) => pair)
      const files = [
        ...properties.matchAll(/(?<=^(native|cross)_file = .*(?:\[|, ))'([^']+)'/gm),
      ].map(([, kind, path = '']) => ` --${kind}-file ${quoted(path)}`)
      return `(test -e ${build}/build.ninja || meson setup${flags(options)}${files.join('')} ${build} ${named(meson.source)}) && meson compile -C ${build}`
    }
    if (folder === root) break
  }
  return undefined
}
