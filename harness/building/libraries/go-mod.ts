/** Go obeys some directives only in the main module, which is our member. So the member repeats those of the library. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { readManifest } from './checkout.ts'

type Directive = { readonly verb: string; readonly text: string }

export type Directives = {
  /** Lines for the member's go.mod, with absolute paths. */
  readonly lines: string[]
  /** The folders that replace modules. */
  readonly folders: string[]
  /** The choice of a toolchain, and replacements by folders that are not there, such as a sibling of the user's clone. */
  readonly unusable: Directive[]
}

const STRING_OR_COMMENT = /("[^"\n]*")|\/\/.*/g
/** One directive, or a block of them. */
const DIRECTIVE =
  /^[ \t]*(replace|exclude|godebug|toolchain)(?:[ \t]*\(([\s\S]*?)\)[ \t]*$|[ \t]+(.+))/gm
const BY_FOLDER = /^(.+=>)\s*"?([./][^"]*)"?$/

export function readDirectives(checkout: string): Directives {
  const found: Directives = { lines: [], folders: [], unusable: [] }
  for (const { verb, text } of directivesIn(readManifest(checkout, 'go.mod'))) {
    const [, replaced, path] = BY_FOLDER.exec(text) ?? []
    const folder = path && resolve(checkout, path)
    if (verb === 'toolchain' || (folder && !existsSync(folder))) {
      found.unusable.push({ verb, text })
    } else if (folder) {
      found.lines.push(`${verb} ${replaced} ${JSON.stringify(folder)}`)
      found.folders.push(folder)
    } else {
      found.lines.push(`${verb} ${text}`)
    }
  }
  return found
}

function directivesIn(manifest: string): Directive[] {
  const matches = manifest.replace(STRING_OR_COMMENT, '$1').matchAll(DIRECTIVE)
  return [...matches].flatMap(([, verb = '', block, line = '']) =>
    (block ?? line)
      .split('\n')
      .map((text) => ({ verb, text: text.trim() }))
      .filter(({ text }) => text !== ''),
  )
}
