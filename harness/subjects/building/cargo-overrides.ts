/**
 * Cargo obeys `[patch]` and `[profile]` only in the root manifest, which is our member's. A configuration file takes the same
 * tables and has precedence, so the library's tables become one.
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { readManifest } from './checkout.ts'

const TABLE_START = /^(?=[ \t]*\[)/m
const OVERRIDING_TABLE = /^\s*\[\s*(?:patch\b|profile\s*\]|profile\.release\s*[.\]])/
/** These leave the code as it is, and profiles need the member's symbols and line tables. */
const SYMBOL_SETTING = /^[ \t]*(?:\S+\.)?(?:debug|strip|split-debuginfo)[ \t]*=.*/gm
const COMMENT_LINE = /^[ \t]*#.*/gm
const PATH = /\bpath\s*=\s*(["'])(.*?)\1/g
/** A table with this key is one patch. In any other, each line is. */
const OWN_PATH = /^[ \t]*path\s*=/m

export type Overrides = {
  /** The text of `.cargo/config.toml` for the member. */
  readonly config: string
  /** The folders that replace crates. */
  readonly folders: string[]
  /** The patches by folders that are not there, such as a sibling of the user's clone. */
  readonly unusable: string[]
}

export function readOverrides(checkout: string): Overrides {
  const tables = readManifest(checkout, 'Cargo.toml').replace(COMMENT_LINE, '').split(TABLE_START)
  const folders: string[] = []
  const entries = tables
    .filter((table) => OVERRIDING_TABLE.test(table))
    .flatMap((table) => (OWN_PATH.test(table) ? table : table.split('\n')))
  const lacksFolder = (entry: string): boolean =>
    [...entry.matchAll(PATH)].some(([, , path = '']) => !existsSync(resolve(checkout, path)))
  const config = entries
    .filter((entry) => !lacksFolder(entry))
    .join('\n')
    .replace(SYMBOL_SETTING, '')
    .replace(PATH, (_match, _quote, path: string) => {
      folders.push(resolve(checkout, path))
      return `path = ${JSON.stringify(folders.at(-1))}`
    })
  return { config, folders, unusable: entries.filter(lacksFolder).map((entry) => entry.trim()) }
}
