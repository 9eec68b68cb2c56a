/**
 * Expands the user's paths to the files of a trace. `strace -ff -o FILE` writes one file per thread, such as FILE.4021.
 * FILE then stands for all of them, and the suffix is the thread id.
 */

import { type Stats, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { type CaptureFile, unreadable } from '../../capture/capture-bytes.ts'
import { systemCode } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { namesIn } from '../../machine/process-info.ts'

/** Standard input. */
const STDIN = '-'
/** The largest process id on Linux. A larger number at the end of a file name is assumed to be a date. */
const PID_MAX = 4_194_304

export function captureFiles(paths: readonly string[]): CaptureFile[] {
  const files = [...new Set(paths)].flatMap((path) =>
    path === STDIN ? [{ path, tid: undefined, isRegular: false }] : filesAt(path),
  )
  if (files.length > 0) return files
  refuse(
    'there is no capture to read',
    'Pass one or more files from the same trace, or - for standard input.',
  )
}

function filesAt(path: string): CaptureFile[] {
  let stats: Stats
  try {
    stats = statSync(path)
  } catch (error) {
    const set = systemCode(error) === 'ENOENT' ? perThreadFiles(path) : []
    if (set.length > 0) return set.flatMap(filesAt)
    throw unreadable(path, error)
  }
  if (stats.isDirectory()) {
    refuse(`${path} is a folder`, `Pass a file in it, such as ${join(path, 'strace.txt')}.`)
  }
  return [{ path, tid: tidOf(path), isRegular: stats.isFile() }]
}

/** The files that `strace -ff` wrote for this path, ordered by thread id. */
export function perThreadFiles(path: string): string[] {
  const folder = dirname(path)
  const name = basename(path)
  return namesIn(folder)
    .filter(
      (entry) => NUMBERED.exec(entry)?.groups?.['stem'] === name && tidOf(entry) !== undefined,
    )
    .sort((a, b) => (tidOf(a) ?? 0) - (tidOf(b) ?? 0))
    .map((entry) => join(folder, entry))
}

const NUMBERED = /^(?<stem>.*)\.(?<tid>[1-9]\d{0,6})(?:\.gz)?$/

function tidOf(path: string): number | undefined {
  const tid = Number(NUMBERED.exec(basename(path))?.groups?.['tid'])
  return tid <= PID_MAX ? tid : undefined
}
