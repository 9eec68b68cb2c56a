/**
 * Cargo obeys `[patch]`, `[replace]` and `[profile]` only in the root manifest, which is our member's. A configuration file
 * takes patches and profiles and has precedence, so the library's become one. `[replace]` has to go into the manifest.
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { stringify } from 'smol-toml'
import { isObject } from '../../../analysis/readers/logs/fields.ts'
import { readCargoManifest, type Table, tableOf } from './cargo-manifest.ts'

/** These leave the code as it is, and profiles need the member's symbols and line tables. */
const SYMBOL_SETTINGS = ['debug', 'strip', 'split-debuginfo']

export type Overrides = {
  /** The text of `.cargo/config.toml` for the member. */
  readonly config: string
  /** The text to append to the member's `Cargo.toml`. */
  readonly manifest: string
  /** The folders that replace crates. */
  readonly folders: string[]
  /** The patches by folders that are not there, such as a sibling of the user's clone. */
  readonly unusable: string[]
}

export function readOverrides(checkout: string): Overrides {
  const manifest = readCargoManifest(checkout)
  const folders: string[] = []
  const unusable: string[] = []
  const withAbsolutePaths = (crates: unknown): Table =>
    mapTable(crates, (source, name) => {
      const { path } = tableOf(source)
      if (typeof path !== 'string') return source
      const folder = resolve(checkout, path)
      if (!existsSync(folder)) {
        unusable.push(`${name} = ${JSON.stringify(source)}`)
        return undefined
      }
      folders.push(folder)
      return { ...tableOf(source), path: folder }
    })
  const patch = mapTable(manifest['patch'], withAbsolutePaths)
  const replace = withAbsolutePaths(manifest['replace'])
  const release = withoutSymbolSettings(tableOf(manifest['profile'])['release'])
  return {
    config: stringify({ profile: { release }, patch }),
    manifest: Object.keys(replace).length === 0 ? '' : stringify({ replace }),
    folders,
    unusable,
  }
}

function withoutSymbolSettings(profile: unknown): Table {
  return mapTable(profile, (value, key) => {
    if (isObject(value)) return withoutSymbolSettings(value)
    return SYMBOL_SETTINGS.includes(key) ? undefined : value
  })
}

/** Leaves out the entries for which `map` returns undefined. */
function mapTable(table: unknown, map: (value: unknown, key: string) => unknown): Table {
  const entries = Object.entries(tableOf(table)).map(([key, value]) => [key, map(value, key)])
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined))
}
