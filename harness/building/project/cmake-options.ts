/**
 * Finds the options that an author has chosen for a CMake folder. Its cache does not tell them from defaults, and keeps a default
 * after the source has changed it. A default that was passed to both sides would hide that change.
 */
import { UserError } from '../../machine/errors.ts'
import { askGit, type GitLocation } from '../../machine/git.ts'
import { readManifest } from '../libraries/checkout.ts'

/** The other advanced entries, and the paths of files, are what CMake has found on the machine. */
const OF_TOOLCHAIN =
  /^CMAKE_(?:\w+_COMPILER|\w+_FLAGS\w*|TOOLCHAIN_FILE)$|^FETCHCONTENT_SOURCE_DIR_/
/** What CMake gives those entries by itself. */
const USUAL =
  /_COMPILER=.*\/c[c+]\+?$|_DEBUG=-g$|_RELEASE=-O3 -DNDEBUG$|_MINSIZEREL=-Os -DNDEBUG$|_RELWITHDEBINFO=-O2 -g -DNDEBUG$|NOTFOUND$/
const ARGUMENTS = '((?:"[^"]*"|[^")])*)'

/** Pairs of a name and a value. */
export function chosenOptions(folder: string, source: string, cache: string): string[][] {
  // Each generator lists the files that the configuration has read.
  const lists = ['CMakeFiles/Makefile.cmake', 'build.ninja'].map((one) => readManifest(folder, one))
  const inputs = new Set(lists.join('').match(/(?<=[" ])\/[^\s"]+(?:\.cmake|Lists\.txt)\b/g))
  inputs.add(`${source}/CMakeLists.txt`)
  const code = [...inputs].map((path) => readManifest('/', path)).join('\n')
  return [...cache.matchAll(/^([\w-]+):(?!INTERNAL|STATIC)(\w+)=(.+)/gm)].flatMap(
    ([, name = '', type, value = '']) => {
      const isAdvanced = cache.includes(`\n${name}-ADVANCED:`)
      const isOption = type === 'BOOL' && !name.startsWith('CMAKE_') && code.includes(`(${name} `)
      const isSetting = OF_TOOLCHAIN.test(name) || isOption || !(isAdvanced || type === 'FILEPATH')
      const isUsual = USUAL.test(`${name}=${value}`) || mayBeDefault(name, value, code)
      return isSetting && !isUsual ? [[name, value]] : []
    },
  )
}

/** A derived build without the options that may be left over from the defaults of these commits. */
export async function withoutDefaultsOf(
  build: string,
  commits: readonly { readonly location: GitLocation; readonly checkout: string }[],
): Promise<string> {
  if (!build.includes('cmake -S')) return build
  const search = (pattern: string, ...files: string[]): Promise<string[]> =>
    Promise.all(
      commits.map(async ({ location, checkout }) => {
        return (await askGit(location, ['grep', '-hE', pattern, checkout, '--', ...files])).text
      }),
    )
  // The cache does not say which preset has set its values.
  if (new Set(await search('"[A-Z][A-Z0-9_]+" *:|"value"', '*CMakePresets.json')).size > 1) {
    throw new UserError('the change cannot be measured: the CMake presets set other variables', {
      suggestion: "Add your build, such as --build 'cmake --preset NAME && cmake --build FOLDER'.",
    })
  }
  const code = (await search('.', '*CMakeLists.txt', '*.cmake')).join('\n')
  return build.replace(/ -D([\w-]+)=((?:'[^']*'|[^\s'])+)/g, (option, name, value) =>
    mayBeDefault(name, value.replaceAll("'", ''), code) ? '' : option,
  )
}

function mayBeDefault(name: string, value: string, source: string): boolean {
  const code = source.replace(/^\s*#.*/gm, '')
  const argumentsOf = (command: string, variable: string): string[][] =>
    [
      ...code.matchAll(
        new RegExp(`\\b${command}\\s*\\(\\s*${variable}(?![\\w-])${ARGUMENTS}`, 'gi'),
      ),
    ].map(
      ([, text = '']) => text.match(/"[^"]*"|\S+/g)?.map((word) => word.replaceAll('"', '')) ?? [],
    )
  const declared = [
    ...argumentsOf('\\w*option', name).map(([, initial = 'OFF']) => initial),
    ...argumentsOf('set', name).flatMap((words) =>
      words.includes('CACHE') ? words.slice(0, 1) : [],
    ),
    ...argumentsOf('set', `${name}_INIT`).map((words) => words.join(' ')),
  ]
  const defaults = declared.flatMap((text) => {
    const variable = /^\$\{(\w+)\}$/.exec(text)?.[1]
    if (variable === 'PROJECT_IS_TOP_LEVEL') return 'ON'
    const values = variable ? argumentsOf('set', variable).map(([first = '']) => first) : []
    return values.length > 0 ? values : text
  })
  // A missing option gives another program than the author's, which is noticed. A stale one is not.
  const isComputed = (text: string): boolean => text.includes('${') && !name.startsWith('CMAKE_')
  return defaults.some((text) => isComputed(text) || normalized(text) === normalized(value))
}

function normalized(value: string): string {
  return value
    .trim()
    .toUpperCase()
    .replace(/^(?:1|TRUE|YES)$/, 'ON')
    .replace(/^(?:0|FALSE|NO)$/, 'OFF')
}
