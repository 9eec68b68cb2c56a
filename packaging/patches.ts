/**
 * Applies patch files to dependencies while they are bundled; node_modules is not changed. A patch is a unified diff
 * with paths relative to node_modules, below a line that gives its reason. Each hunk must match exactly once.
 */
import { readdirSync, readFileSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import type { Plugin } from 'esbuild'

/** A checkout on Windows may have CRLF line ends. */
const readLines = (path: string): string => readFileSync(path, 'utf8').replaceAll('\r\n', '\n')

export function readPatches(folder: string, modules: string) {
  const patched = new Map<string, string>()
  for (const name of readdirSync(folder).sort()) {
    const [, ...diffs] = readLines(join(folder, name)).split(/^--- a\//m)
    if (diffs.length === 0) throw new Error(`${name} is not a unified diff`)
    for (const diff of diffs) {
      const [header = '', ...hunks] = diff.split(/^@@.*\n/m)
      if (hunks.length === 0) throw new Error(`${name} has a file without hunks`)
      const path = realpathSync(join(modules, header.split(/\s/, 1).join('')))
      let text = patched.get(path) ?? readLines(path)
      for (const hunk of hunks) {
        const side = (other: RegExp) => hunk.replace(other, '').replace(/^[ +-]/gm, '')
        const pieces = text.split(side(/^\+.*\n/gm))
        if (pieces.length !== 2) throw new Error(`${name} does not apply to ${path}: update it`)
        text = pieces.join(side(/^-.*\n/gm))
      }
      patched.set(path, text)
    }
  }
  const unused = new Set(patched.keys())
  const plugin: Plugin = {
    name: 'patches',
    setup({ onLoad }) {
      onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
        const contents = patched.get(path)
        unused.delete(path)
        return contents === undefined ? undefined : { contents }
      })
    },
  }
  /** A package may move its code and leave the old file behind. */
  const assertAllUsed = () => {
    if (unused.size > 0) throw new Error(`patched but not bundled: ${[...unused].join(', ')}`)
  }
  return { plugin, assertAllUsed }
}
