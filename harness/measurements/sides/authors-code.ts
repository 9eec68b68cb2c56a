/** Finds the code that a side compiles or loads, and that is neither its commit's, nor its build's, nor the system's. */
import { statSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { CODE_FILE, COMPILED } from '../../../analysis/records/executed.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { isRegular, isWithin } from '../../machine/files/read.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { namesIn } from '../../machine/process-info.ts'
import type { Inputs } from './used-files.ts'

export const LIBRARY: RegExp = /\.(?:so(?:\.\d+)*|node|wasm)$/
const SYSTEM = /^\/(?:usr(?!\/local)|lib\w*|etc|nix|snap)\//
/** The last group has the name, where the path gives it. */
const PACKAGE =
  /^(.*\/(?:site|dist)-packages)\/|^(.*\/node_modules\/((?:@[^/]+\/)?[^./][^/]*))\/|\/gems\/([^/]+)-\d[^/]*\/|\/vendor\/([^/]+\/[^/]+)\//
const OWN_PROGRAM = join(import.meta.dirname, '../../..')
/** Only a line that has one of these names may give a value. */
const STAMP_NAME =
  /(?<![a-z])(?:version|commit|revision|(?:build|git)_?(?:date|time|hash|sha|tag)|TYPE_CHECKING)|(?:build|git)(?:Version|Commit)/i
const VALUE = /["'\d]|\b(?:true|false)\b|\w\(/i
const STAMP = /["']\d|["']\D{0,20}(?:\d+[.-]\d+|[0-9a-f]{7})/
const STAMP_BYTES_MAX = 4096

/** The author's paths. `used` is what `usedFiles` gives, and `interpreters` are the programs that a member starts from elsewhere. */
export function authorsCode(
  { built, loaded }: Inputs,
  used: ReadonlySet<string>,
  interpreters: readonly string[],
): string[] {
  const { repository, tree, folder, commit, given, reads, checkedOutAtMs } = built
  const isAsGiven = (path: string): boolean =>
    (statSync(join(tree, path), { throwIfNoEntry: false })?.mtimeMs ?? Infinity) < checkedOutAtMs
  // Without access times, all that a compiler could have read counts.
  const isRead = (path: string): boolean =>
    reads?.has(path) ?? (COMPILED.test(path) || /\.a$/.test(path))
  const copies = [
    ...given.code.filter((path) => isRead(path) || used.has(path)),
    // A file of any name is code if the source includes it, and the compiler has read it.
    ...given.settings.filter(
      (path) =>
        used.has(path) &&
        built.hasBuilt &&
        (reads?.has(path) ?? !loaded.includes(join(tree, path))),
    ),
  ].filter((path) => !commit.ids.has(path) && isAsGiven(path))
  const installations = [OWN_PROGRAM, ...interpreters.map((path) => join(path, '../../lib'))]
  const isSystems = (path: string): boolean =>
    SYSTEM.test(path) || (installations.some((one) => isWithin(one, path)) && !PACKAGE.test(path))
  const elsewhere = loaded
    .filter((path) => !isWithin(folder, path) && (CODE_FILE.test(path) || LIBRARY.test(path)))
    .filter((path) => isWithin(repository, path) || !isSystems(path))
  return [...copies.map((path) => join(repository, path)), ...elsewhere].filter(isRegular)
}

/** Whether the file only states a version, as those of setuptools-scm or `git describe` do. */
export function isVersionStamp(path: string): boolean {
  if (statSync(path).size > STAMP_BYTES_MAX) return false
  const code = readManifest('/', path).replace(
    /"""[\s\S]*?"""|\/\*[\s\S]*?\*\/|^\s*(?:# |\/\/).*/gm,
    '',
  )
  return (
    STAMP.test(code) && code.split('\n').every((line) => !VALUE.test(line) || STAMP_NAME.test(line))
  )
}

/** Returns a function that names the released package of a file. It gives undefined for any other file, such as one of a package that was built from a folder. */
export function releasedPackages(side: Inputs): (path: string) => string | undefined {
  const ownNames = new Set(ownPackages(side))
  const records = new Map<string, Map<string, string>>()
  return (path) => {
    const [, site, home, ofNode, ...others] = PACKAGE.exec(path) ?? []
    if (site !== undefined) {
      const name = relative(site, path)
      const distribution = getOrInsert(records, site, () => distributionsIn(site)).get(name)
      // An environment has hooks of its own, such as `_virtualenv.py`.
      return distribution ?? (/^_[^/]+$/.test(name) ? name : undefined)
    }
    if (home === undefined) return others.find(Boolean)
    return isRegular(join(home, 'package.json')) && !ownNames.has(ofNode ?? '') ? ofNode : undefined
  }
}

/** The names of the distributions by their files. An editable one has only hooks here. */
function distributionsIn(site: string): Map<string, string> {
  const entries = namesIn(site)
    .filter((name) => name.endsWith('.dist-info'))
    .flatMap((name) => {
      const origin = jsonObject(readManifest(site, join(name, 'direct_url.json')))?.['dir_info']
      if (origin !== undefined && Object(origin).editable !== true) return []
      const files = readManifest(site, join(name, 'RECORD')).match(/^[^,\n]+/gm) ?? []
      return files.map((file) => [file, name.replace(/-.*/, '')] as const)
    })
  return new Map(entries)
}

/** The names of the commit's own npm packages. */
function ownPackages({ built }: Inputs): string[] {
  return [...built.commit.ids.keys()]
    .filter((path) => basename(path) === 'package.json')
    .map((path) =>
      String(jsonObject(readManifest(built.tree, path))?.['name'] ?? basename(dirname(path))),
    )
}
