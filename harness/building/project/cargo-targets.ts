/** Finds the folders outside a repository in which Cargo would build. A commit's program would replace the author's there. */

import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { isWithin, withAncestors } from '../../machine/files/read.ts'
import { isFolder } from '../../subjects/project-folder.ts'
import { parseToml, tableOf } from '../libraries/cargo-manifest.ts'
import { readManifest } from '../libraries/checkout.ts'

/** In a variable, an option, or the value of `--config`. */
const SETTING =
  /(?:CARGO_(?:BUILD_)?(?:TARGET|BUILD)_DIR\s*[:?]?=\s*|--target-dir[ =]+|build\.(?:target|build)-dir\s*=\s*)((?:'[^']*'|"[^"]*"|\$\(\w+\)|[^\s;&|)'"])+)/g
const VARIABLES = ['CARGO_TARGET_DIR', 'CARGO_BUILD_TARGET_DIR', 'CARGO_BUILD_BUILD_DIR']

/**
 * Real paths, which need not exist. `crates` are the folders of the repository's manifests. `scripts` are the commands that start
 * in `folder`, and the text of whatever they may run, such as a Makefile.
 */
export function cargoTargetsOutside(
  repository: string,
  folder: string,
  crates: readonly string[],
  scripts: readonly string[],
): string[] {
  if (crates.length === 0) return []
  const cargoHome = process.env['CARGO_HOME'] ?? join(homedir(), '.cargo')
  const typed = [...scripts.join('\n').matchAll(SETTING)].map(([, value = '']) =>
    value
      .replace(/['"\\]/g, '')
      .replace(/^~(?=\/)/, homedir())
      .replace(/\$[({]?(\w+)(?::?-([^}]*)\}|[)}])?/g, (_, name, fallback = '.') =>
        ['PWD', 'pwd', 'CURDIR'].includes(name) ? folder : process.env[name] || fallback,
      ),
  )
  const configFolders = [folder, ...crates].flatMap(withAncestors).map((one) => join(one, '.cargo'))
  const configured = [...new Set([...configFolders, cargoHome])].flatMap((place) => {
    const text = readManifest(place, 'config') || readManifest(place, 'config.toml')
    const build = tableOf(parseToml(text)['build'])
    const paths = [build['target-dir'], build['build-dir']].filter((one) => typeof one === 'string')
    return paths.map((path) => ({ path, from: dirname(place) }))
  })
  const given = [...VARIABLES.flatMap((name) => process.env[name] || []), ...typed]
  const targets = [...configured, ...given.map((path) => ({ path, from: folder }))].map(
    // The rest of a template, such as `{workspace-path-hash}`, names a folder below this one.
    ({ path, from }) =>
      resolve(from, path.replace('{cargo-cache-home}', cargoHome).replace(/[^/]*\{.*/, '')),
  )
  const real = [...targets, ...crates.map((crate) => join(crate, 'target'))].map(realPath)
  return [...new Set(real)].filter((path) => !isWithin(repository, path))
}

/** A link may lead to a folder that does not exist yet. */
function realPath(path: string): string {
  if (existsSync(path)) return realpathSync(path)
  const isLink = isFolder(dirname(path)) && lstatSync(path, { throwIfNoEntry: false })
  return isLink ? resolve(dirname(path), readlinkSync(path)) : path
}
