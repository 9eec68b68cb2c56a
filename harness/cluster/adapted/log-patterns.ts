/** Matches a program's output against its adapter's patterns. */
import { stripVTControlCharacters } from 'node:util'
import { MEMBER_STATES } from '../../../agent/protocol/event.ts'
import type { Adapter, Peer } from '../implementations/adapter.ts'

/** Bounds the time that a pattern can take. */
const MATCHED_CHARS_MAX = 8192

/** The text that patterns see: no colour codes, and no carriage return at the end. */
export function plainLine(line: string): string {
  return stripVTControlCharacters(line.slice(0, MATCHED_CHARS_MAX)).replace(/\r$/, '')
}

export function peerIn(line: string, patterns: Adapter['patterns']): Peer | undefined {
  for (const state of MEMBER_STATES) {
    const groups = patterns?.[state]?.exec(line)?.groups
    if (groups === undefined) continue
    const { address, host, port, name, id } = groups
    return { state, name, id, address: address ?? (host && port ? `${host}:${port}` : host) }
  }
  return undefined
}

export function groupNames({ source, flags }: RegExp): string[] {
  // The empty alternative always matches, and a match lists all groups.
  return Object.keys(new RegExp(`|${source}`, flags).exec('')?.groups ?? {})
}
