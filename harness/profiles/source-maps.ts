/** Maps positions in JavaScript to their sources and classes, using the scripts and source maps on the local disk. */
import { readFileSync, statSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { SourceLocator } from '../../analysis/stacks/source-position.ts'
import { onDisk, type View } from '../machine/views/view.ts'

type LoadedMap = { readonly map: SourceMap; readonly base: URL }
type Script = { readonly lines: readonly string[]; readonly sourceMap: LoadedMap | undefined }

const LOCAL_SCRIPT = /^(?:file:\/\/)?\/.*\.[cm]?[jt]s$/
const PRIVATE_MEMBER = /^(\s+)(?:(?:static|async|readonly|get|set)\s+)*\*?\s*#/
const CLASS_HEAD =
  /([\w$]+)\s*=\s*class\b|^\s*(?:(?:export|default|abstract|return)\s+)*class\s+(?!extends\b)([\w$]+)/
const MAP_COMMENT = /^\/\/# sourceMappingURL=(\S+)/gm
const FILE_BYTES_MAX = 64 * 1024 ** 2

/** A script that changed after `recordedAtMs` is not the one that was profiled, so its map is ignored. `view` is that of the process. */
export function sourceLocator(recordedAtMs: number = Date.now(), view?: View): SourceLocator {
  const scripts = new Map<string, Script | undefined>()
  return (compiled) => {
    const { url, line, column } = compiled
    if (!scripts.has(url)) scripts.set(url, loadScript(url, recordedAtMs, view))
    const { lines = [], sourceMap: loaded } = scripts.get(url) ?? {}
    const className = classAround(lines, line)
    const position = className === undefined ? compiled : { ...compiled, className }
    if (loaded === undefined) return position
    const entry = loaded.map.findEntry(line - 1, column - 1)
    // For an unmapped line, findEntry returns the last entry of an earlier one.
    if (!('originalSource' in entry) || !entry.originalSource || entry.generatedLine !== line - 1)
      return position
    return {
      ...position,
      url: URL.parse(entry.originalSource, loaded.base.href)?.href ?? entry.originalSource,
      line: entry.originalLine + 1,
      column: entry.originalColumn + 1,
    }
  }
}

/** Goes by indentation, so it finds no class in minified code. `line` counts from 1. */
function classAround(lines: readonly string[], line: number): string | undefined {
  const indent = PRIVATE_MEMBER.exec(lines[line - 1] ?? '')?.[1]
  if (indent === undefined) return undefined
  const isOuter = (text: string): boolean => !text.startsWith(indent) && /^\s*[\w$]/.test(text)
  const [, variable, name] = CLASS_HEAD.exec(lines.slice(0, line - 1).findLast(isOuter) ?? '') ?? []
  return variable ?? name
}

function loadScript(url: string, recordedAtMs: number, view: View | undefined): Script | undefined {
  if (!LOCAL_SCRIPT.test(url)) return undefined
  try {
    const script = url.startsWith('/') ? pathToFileURL(url) : new URL(url)
    if (statSync(onDisk(fileURLToPath(script), view)).mtimeMs > recordedAtMs) return undefined
    const text = readSmallFile(script, view)
    return { lines: text.split('\n'), sourceMap: loadMap(script, text, view) }
  } catch {
    // The script is on another machine, or in a container.
    return undefined
  }
}

function loadMap(script: URL, text: string, view: View | undefined): LoadedMap | undefined {
  try {
    const reference = [...text.matchAll(MAP_COMMENT)].at(-1)?.[1]
    if (reference === undefined) return undefined
    const inline = /^data:[^,]*;base64,(.*)$/.exec(reference)?.[1]
    const location = inline === undefined ? new URL(reference, script) : script
    const json =
      inline === undefined
        ? readSmallFile(location, view)
        : Buffer.from(inline, 'base64').toString()
    const map = new SourceMap(JSON.parse(json))
    return { map, base: new URL((map.payload.sourceRoot || '.').replace(/\/?$/, '/'), location) }
  } catch {
    // Without a usable map, frames keep their compiled positions.
    return undefined
  }
}

function readSmallFile(url: URL, view: View | undefined): string {
  const path = onDisk(fileURLToPath(url), view)
  const stats = statSync(path)
  return stats.isFile() && stats.size > 0 && stats.size <= FILE_BYTES_MAX
    ? readFileSync(path, 'utf8')
    : ''
}
