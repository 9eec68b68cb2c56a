/**
 * A program that was rebuilt or upgraded since it started still runs its old files, which `/proc` keeps readable. perf finds
 * symbols by path, so it gets a folder of links (`--symfs`) in which each mapped path leads to the file that is running.
 */
import { existsSync, readlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { linkFile, linkFolder } from '../../machine/files/cached-folder.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { readText, unlessGone } from '../../machine/process-info.ts'

const DELETED = ' (deleted)'
const DEBUG_FILES = '/usr/lib/debug'
/** Executable memory that never was a program's file. */
const MEMORY = /^\/(?:memfd:|dev\/|SYSV)/

/** By the name in a recording: the path at which each mapped file can be read. Empty unless one of them was replaced. */
export function runningFiles(pids: readonly number[]): Map<string, string> {
  const files = new Map<string, string>()
  const linkOf = (path: string): string => unlessGone('', () => readlinkSync(path))
  for (const pid of pids) {
    // For a process in a container, perf enters its file system, which does not have the folder.
    if (linkOf(`/proc/${pid}/ns/mnt`) !== linkOf('/proc/self/ns/mnt')) continue
    const mappings = readText(`/proc/${pid}/maps`).matchAll(
      /^0*(\w+)-0*(\w+) ..x. \S+ \S+ \S+ +(\/.*)$/gm,
    )
    for (const [, from, to, path = ''] of mappings) {
      if (MEMORY.test(path)) continue
      if (!path.endsWith(DELETED)) {
        if (!files.has(path)) files.set(path, path)
        continue
      }
      // Only root may read `map_files`.
      const isProgram = path === linkOf(`/proc/${pid}/exe`)
      const running = `/proc/${pid}/${isProgram ? 'exe' : `map_files/${from}-${to}`}`
      // A file that was replaced after perf attached has its plain name in the recording.
      for (const name of [path, path.slice(0, -DELETED.length)]) files.set(name, running)
    }
  }
  return [...files.keys()].some((path) => path.endsWith(DELETED)) ? files : new Map()
}

/** Fills an empty folder for `--symfs`. */
export async function linkFiles(files: ReadonlyMap<string, string>, folder: string): Promise<void> {
  for (const [name, path] of files) {
    await makeFolder(dirname(join(folder, name)))
    await linkFile(path, join(folder, name))
  }
  const debugFiles = join(folder, DEBUG_FILES)
  await makeFolder(dirname(debugFiles))
  if (!existsSync(debugFiles)) await linkFolder(DEBUG_FILES, debugFiles)
}
