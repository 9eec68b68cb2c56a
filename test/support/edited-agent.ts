/** A stand-in for a build of our agent, made from the sources without a compiler, optionally with one edit. */
import assert from 'node:assert/strict'
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, join } from 'node:path'

export type Edit = { readonly file: string; readonly from: string; readonly to: string }

const ROOT = join(import.meta.dirname, '../..')
const SOURCES = globSync(['agent/{protocol,runtime,wire}/*.ts', 'agent/process/node-flags.ts'], {
  cwd: ROOT,
})
const compiled = new Map<string, string>()

/** Writes `dist/agent` into `tree`, and returns `tree`. An edit applies to the code without its types. */
export function editedAgent(tree: string, edit?: Edit): string {
  for (const source of SOURCES) {
    let code = compiled.get(source) ?? compile(source)
    compiled.set(source, code)
    if (edit?.file === source) {
      assert.ok(code.includes(edit.from), `${source} no longer has ${edit.from}`)
      code = code.replace(edit.from, edit.to)
    }
    const path = join(tree, 'dist', source.replace(/\.ts$/, '.js'))
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, code)
  }
  writeFileSync(join(tree, 'package.json'), '{ "type": "module" }')
  // A real build bundles the library with which the agent parses addresses.
  const library = 'node_modules/ipaddr.js'
  cpSync(join(ROOT, library), join(tree, 'dist', library), { recursive: true })
  return tree
}

function compile(source: string): string {
  const code = stripTypeScriptTypes(readFileSync(join(ROOT, source), 'utf8'))
  return code.replace(/(from '\.[^']*)\.ts'/g, "$1.js'")
}
