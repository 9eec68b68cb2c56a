/**
 * Finds the map of a process's JIT-compiled code, and looks addresses up in it. V8 compiles new functions to the addresses of freed
 * ones, and only appends to its map. perf takes any line that covers an address, whereas the last one is right.
 */
import { closeSync, fstatSync, lstatSync, openSync, readlinkSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import {
  namesIn,
  readProcess,
  readText,
  readVariable,
  unlessGone,
} from '../../machine/process-info.ts'
import { onDisk, viewOf } from '../../machine/views/view.ts'
import { inTmpOf } from '../process-runtime.ts'

export type NameAt = (address: number) => string | undefined
/** The names for an object in perf's output. Undefined unless it is a map that we have. */
export type FindMap = (object: string) => NameAt | undefined

/** Names the temporary folder for the maps of a member and its children. */
export const MAP_FOLDER_VARIABLE = 'SWIMBENCH_PERF_MAPS'

export function perfMapName(pid: number): string {
  return `perf-${pid}.map`
}

/** V8 and Python keep their maps open, so this finds one wherever it is, and even if it was deleted. */
function descriptorOfMap(pid: number): string | undefined {
  const folder = `/proc/${pid}/fd`
  const targetOf = (path: string): string => unlessGone('', () => readlinkSync(path))
  return namesIn(folder)
    .map((name) => join(folder, name))
    .find((path) => targetOf(path).includes(`/${perfMapName(pid)}`))
}

/** A file of another user is from an earlier process with this id. */
function belongsTo(pid: number, path: string): boolean {
  const stats = unlessGone(undefined, () => lstatSync(path))
  return stats?.isFile() === true && stats.uid === readProcess(pid)?.uid
}

/** Where the map of a running process can be read, if it has written one. */
export function perfMapPath(pid: number): string | undefined {
  const name = perfMapName(pid)
  const folder = readVariable(pid, MAP_FOLDER_VARIABLE)
  const files = [...(folder ? [join(folder, name)] : []), inTmpOf(pid, name)]
  return descriptorOfMap(pid) ?? files.find((path) => belongsTo(pid, path))
}

/** The file in /tmp that a running process is writing as its map, if any. */
export function mapInTmp(pid: number): string[] {
  const path = onDisk(`/tmp/${perfMapName(pid)}`, viewOf(pid))
  const descriptor = descriptorOfMap(pid)
  const isInTmp =
    descriptor && unlessGone('', () => readlinkSync(descriptor)).startsWith('/tmp/perf-')
  return isInTmp && belongsTo(pid, path) ? [path] : []
}

/** Holds maps open, so that they can be read after their processes have ended and their files were removed. */
export class PerfMaps implements Disposable {
  readonly #descriptors = new Map<number, number>()
  /** They also have the maps of children that have come and gone. */
  readonly #folders = new Set<string>()
  readonly #names = new Map<string, NameAt | undefined>()

  /** Takes the current map of each running process. */
  hold(pids: readonly number[]): void {
    for (const pid of pids) {
      const folder = readVariable(pid, MAP_FOLDER_VARIABLE)
      if (folder) this.#folders.add(folder)
      const path = perfMapPath(pid)
      const descriptor = path && unlessGone(undefined, () => openSync(path, 'r'))
      if (!descriptor) continue
      const earlier = this.#descriptors.get(pid)
      if (earlier !== undefined) closeSync(earlier)
      this.#descriptors.set(pid, descriptor)
    }
  }

  /** Empty if the process has no map. */
  textOf(pid: number): string {
    const descriptor = this.#descriptors.get(pid)
    if (descriptor === undefined)
      return [...this.#folders].map((folder) => readText(join(folder, perfMapName(pid)))).join('')
    const bytes = Buffer.alloc(fstatSync(descriptor).size)
    return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, bytes.length, 0))
  }

  readonly find: FindMap = (object) =>
    getOrInsert(this.#names, object, () => {
      const pid = /\/perf-(\d+)\.map$/.exec(object)?.[1]
      const text = pid && this.textOf(Number(pid))
      return text ? namesInMap(text) : undefined
    });

  [Symbol.dispose](): void {
    for (const descriptor of this.#descriptors.values()) closeSync(descriptor)
    this.#descriptors.clear()
  }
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
