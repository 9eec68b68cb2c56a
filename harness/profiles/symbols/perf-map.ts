/**
 * Looks addresses up in the map of a process's JIT-compiled code. V8 compiles new functions to the addresses of freed ones, and only
 * appends to its map. perf takes any line that covers an address, whereas the last one is right.
 */
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { readText } from '../../machine/process-info.ts'

export type NameAt = (address: number) => string | undefined

export function perfMapPath(pid: number): string {
  return `/tmp/perf-${pid}.map`
}

/** By the path of each map. Call it before the members stop, because their maps are then removed. */
export function readPerfMaps(pids: readonly number[]): Map<string, NameAt> {
  return new Map(pids.map(perfMapPath).map((path) => [path, namesInMap(readText(path))]))
}

export function namesInMap(text: string): NameAt {
  const lines = [...text.matchAll(/^(?:0x)?(\w+) (?:0x)?(\w+) (.+)$/gm)]
  const entries = lines.map(([, start = '', size = '', name]) => {
    const from = Number.parseInt(start, 16)
    return { from, to: from + Number.parseInt(size, 16), name }
  })
  const found = new Map<number, string | undefined>()
  return (address) =>
    getOrInsert(
      found,
      address,
      () => entries.findLast(({ from, to }) => from <= address && address < to)?.name,
    )
}
