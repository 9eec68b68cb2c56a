/**
 * Looks in a running member's code for signs that it can print events. They only make us wait longer for the first one,
 * so a false sign costs time and changes no result.
 */
import { readFile, readlink, stat } from 'node:fs/promises'
import { readCommandLine } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { inLayer, onDisk, viewOf } from '../../machine/views/view.ts'
import { pathsAmong, withReferencedFiles } from '../../subjects/fingerprint.ts'

/** A larger file is data, or a runtime such as Node.js. */
const FILE_BYTES_MAX = 64 * 1024 ** 2
/** All expressions of one sign must match in one file. */
const SIGNS: readonly (readonly RegExp[])[] = [
  // A literal, as in {"event": "ready"}, event='ready' or put("event", "ready").
  [/\bevent\\?["']?\s{0,9}[:=,]>?\s{0,9}\\?["'](?:ready|members?)\\?["']/i],
  // A helper, as in emit('ready').
  [/["']ready["']/, /["']members?["']/, /\bevent\b/],
  // A format string, or the tags of a Go struct.
  [/\{"event": ?"|json:"event[",]/, /"peer[",]/],
]

export function mentionsEvents(code: string): boolean {
  return SIGNS.some((sign) => sign.every((expression) => expression.test(code)))
}

/** Reads the member's command lines and executables, the files that they name, and the scripts that those import. */
export async function hasEventCode(rootPid: number): Promise<boolean> {
  for (const pid of pidsOfTree(rootPid)) {
    const words = readCommandLine(pid)
    if (words.some(mentionsEvents)) return true
    // The process or one of its files may be gone by now.
    if (await anyMentionsEvents(await filesOf(pid, words).catch(() => []))) return true
  }
  return false
}

/** Of a member on another host, only the files that were copied there can be read. Without any, events are possible. */
export async function mayHaveEventCode(copiedFiles: readonly string[] = []): Promise<boolean> {
  return copiedFiles.length === 0 || (await anyMentionsEvents(copiedFiles))
}

async function anyMentionsEvents(paths: readonly string[]): Promise<boolean> {
  for (const path of paths) if (mentionsEvents(await readCode(path).catch(() => ''))) return true
  return false
}

async function filesOf(pid: number, words: readonly string[]): Promise<string[]> {
  const cwd = inLayer(viewOf(pid), await readlink(`/proc/${pid}/cwd`).catch(() => '.'))
  const pythonModules = words
    .filter((_, at) => words[at - 1] === '-m')
    .map((name) => name.replaceAll('.', '/'))
    .flatMap((path) => [`${path}.py`, `${path}/__main__.py`])
  const named = pathsAmong(
    [...words.map((word) => onDisk(word, viewOf(pid))), ...pythonModules, `/proc/${pid}/exe`],
    cwd,
  )
  return await withReferencedFiles(named, cwd)
}

async function readCode(path: string): Promise<string> {
  return (await stat(path)).size > FILE_BYTES_MAX ? '' : await readFile(path, 'latin1')
}
