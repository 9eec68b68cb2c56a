/**
 * Cargo obeys `[patch]` and `[profile]` only in the root manifest, which is our member's. A configuration file takes the same
 * tables and has precedence, so the library's tables become one.
 */
import { resolve } from 'node:path'
import { readManifest } from './checkout.ts'

const TABLE_START = /^(?=[ \t]*\[)/m
const OVERRIDING_TABLE = /^\s*\[\s*(?:patch\b|profile\s*\]|profile\.release\s*[.\]])/
/** These leave the code as it is, and profiles need the member's symbols and line tables. */
const SYMBOL_SETTING = /^[ \t]*(?:\S+\.)?(?:debug|strip|split-debuginfo)[ \t]*=.*/gm
const COMMENT_LINE = /^[ \t]*#.*/gm
const PATH = /\bpath\s*=\s*(["'])(.*?)\1/g

/** The text of `.cargo/config.toml` for the member, and the folders that replace crates. */
export function readOverrides(checkout: string): { config: string; folders: string[] } {
  const tables = readManifest(checkout, 'Cargo.toml').replace(COMMENT_LINE, '').split(TABLE_START)
  const folders: string[] = []
  const config = tables
    .filter((table) => OVERRIDING_TABLE.test(table))
    .join('\n')
    .replace(SYMBOL_SETTING, '')
    .replace(PATH, (_match, _quote, path: string) => {
      folders.push(resolve(checkout, path))
      return `path = ${JSON.stringify(folders.at(-1))}`
    })
  return { config, folders }
}
