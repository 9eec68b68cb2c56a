/** Maps positions in compiled JavaScript to its sources, using source maps on the local disk. */
import { readFileSync, statSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { pathToFileURL } from 'node:url'
import type { SourceLocator } from '../../../analysis/readers/profiles/source-position.ts'

type LoadedMap = { readonly map: SourceMap; readonly base: URL }

const LOCAL_SCRIPT = /^(?:file:\/\/)?\/.*\.[cm]?js$/
const MAP_COMMENT = /^\/\/# sourceMappingURL=(\S+)/gm
const FILE_BYTES_MAX = 64 * 1024 ** 2

/** A script that changed after `recordedAtMs` is not the one that was profiled, so its map is ignored. */
export function sourceLocator(recordedAtMs: number = Date.now()): SourceLocator {
  const maps = new Map<string, LoadedMap | undefined>()
  return (position) => {
    const { url, line, column } = position
    if (!maps.has(url)) maps.set(url, loadMap(url, recordedAtMs))
    const loaded = maps.get(url)
    if (loaded === undefined) return position
    const entry = loaded.map.findEntry(line - 1, column - 1)
    // For an unmapped line, findEntry returns the last entry of an earlier one.
    if (!('originalSource' in entry) || !entry.originalSource || entry.generatedLine !== line - 1)
      return position
    return {
      url: URL.parse(entry.originalSource, loaded.base.href)?.href ?? entry.originalSource,
      line: entry.originalLine + 1,
      column: entry.originalColumn + 1,
    }
  }
}

function loadMap(url: string, recordedAtMs: number): LoadedMap | undefined {
  if (!LOCAL_SCRIPT.test(url)) return undefined
  try {
    const script = url.startsWith('/') ? pathToFileURL(url) : new URL(url)
    if (statSync(script).mtimeMs > recordedAtMs) return undefined
    const reference = [...readSmallFile(script).matchAll(MAP_COMMENT)].at(-1)?.[1]
    if (reference === undefined) return undefined
    const inline = /^data:[^,]*;base64,(.*)$/.exec(reference)?.[1]
    const location = inline === undefined ? new URL(reference, script) : script
    const json =
      inline === undefined ? readSmallFile(location) : Buffer.from(inline, 'base64').toString()
    const map = new SourceMap(JSON.parse(json))
    return { map, base: new URL((map.payload.sourceRoot || '.').replace(/\/?$/, '/'), location) }
  } catch {
    // Without a usable map, frames keep their compiled positions.
    return undefined
  }
}

function readSmallFile(url: URL): string {
  const stats = statSync(url)
  return stats.isFile() && stats.size > 0 && stats.size <= FILE_BYTES_MAX
    ? readFileSync(url, 'utf8')
    : ''
}
