/**
 * Reads processes with `ps`, on machines without /proc. Its callers are synchronous, and lie below `command.ts`, so it
 * starts `ps` itself. It uses only the columns that macOS, the BSDs and Linux have in common.
 */
import { spawnSync } from 'node:child_process'

export type PsRow = {
  readonly pid: number
  readonly parentPid: number
  readonly groupId: number
  readonly uid: number
  /** `Z` for a zombie, `T` if it is stopped. */
  readonly state: string
  readonly startS: number
  /** Split at spaces, because `ps` does not show where an argument ends. */
  readonly words: readonly string[]
}

const COLUMNS = ['pid', 'ppid', 'pgid', 'uid', 'stat', 'lstart', 'args']
/** `lstart` has five words, as in `Wed Dec 30 08:16:59 2026`. */
const ROW = /^\s*(\d+)\s+(\d+)\s+(\d+)\s+(-?\d+)\s+(\S)\S*\s+((?:\S+\s+){4}\d{4})\s+(.*)$/gm
const OUTPUT_BYTES_MAX = 64 * 2 ** 20
/** A listing answers the questions about single processes that follow it. */
const LISTING_VALID_MS = 100

let listing = { rows: new Map<number, PsRow>(), atMs: Number.NEGATIVE_INFINITY }

/** Empty if there is no `ps`. */
export function listProcesses(): PsRow[] {
  const rows = runPs(['-A'])
  listing = { rows: new Map(rows.map((row) => [row.pid, row])), atMs: performance.now() }
  return rows
}

export function findProcess(pid: number): PsRow | undefined {
  const isRecent = performance.now() - listing.atMs < LISTING_VALID_MS
  return (isRecent ? listing.rows.get(pid) : undefined) ?? runPs(['-p', String(pid)])[0]
}

export function parsePs(text: string): PsRow[] {
  return [...text.matchAll(ROW)].map(
    ([, pid, parent, group, uid, state = '', start, args = '']) => ({
      pid: Number(pid),
      parentPid: Number(parent),
      groupId: Number(group),
      uid: Number(uid),
      state,
      startS: Date.parse(`${start} UTC`) / 1000,
      words: args.trimEnd().split(' '),
    }),
  )
}

function runPs(selection: readonly string[]): PsRow[] {
  const args = [...selection, '-ww', ...COLUMNS.flatMap((column) => ['-o', `${column}=`])]
  const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC' }
  const { stdout } = spawnSync('ps', args, { encoding: 'utf8', env, maxBuffer: OUTPUT_BYTES_MAX })
  return parsePs(stdout ?? '')
}
