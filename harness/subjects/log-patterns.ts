/** Matches a program's output against its adapter's patterns. */
import { stripVTControlCharacters } from 'node:util'
import { MEMBER_STATES } from '../../agent/protocol/event.ts'
import type { Adapter, Peer } from './adapter.ts'

/** Bounds the time that a pattern can take. */
const MATCHED_CHARS_MAX = 8192
const DURATION = /^(\d+(?:\.\d*)?(?:e[+-]?\d+)?|\.\d+)\s*(\p{L}+)$/iu
const RTT_NS_MAX = 3600e9
/** The micro sign and the Greek letter mu are different characters. */
const NS_PER_UNIT: ReadonlyMap<string, number> = new Map(
  Object.entries({
    1: 'ns nsec nanos nanoseconds',
    1e3: 'us \u00b5s \u03bcs usec micros microseconds',
    1e6: 'ms msec millis milliseconds',
    1e9: 's sec secs seconds',
  }).flatMap(([ns, units]) => units.split(' ').map((unit) => [unit, Number(ns)] as const)),
)

/** The text that patterns see: no colour codes, and no carriage return at the end. */
export function plainLine(line: string): string {
  return stripVTControlCharacters(line.slice(0, MATCHED_CHARS_MAX)).replace(/\r$/, '')
}

export function peerIn(line: string, patterns: Adapter['patterns']): Peer | undefined {
  for (const state of MEMBER_STATES) {
    const groups = patterns?.[state]?.exec(line)?.groups
    if (groups === undefined) continue
    return { state, ...peerOf(groups) }
  }
  return undefined
}

export type LoggedRtt =
  { readonly rttNs: number; readonly peer: Omit<Peer, 'state'> } | { readonly problem: string }

/** Undefined if the line does not match. */
export function rttIn(line: string, pattern: RegExp | undefined): LoggedRtt | undefined {
  const groups = pattern?.exec(line)?.groups
  if (groups?.['rtt'] === undefined) return undefined
  const text = `${groups['rtt']}${groups['unit'] ?? ''}`.trim()
  const [, amount, unit = ''] = DURATION.exec(text) ?? []
  const rttNs = Math.round(Number(amount) * (NS_PER_UNIT.get(unit.toLowerCase()) ?? Number.NaN))
  if (rttNs <= RTT_NS_MAX) return { rttNs, peer: peerOf(groups) }
  return {
    problem: `patterns.rtt matched ${JSON.stringify(text.slice(0, 40))}, which is not a round-trip time with a unit (ns, us, µs, ms or s)`,
  }
}

function peerOf({
  address,
  host,
  port,
  name,
  id,
}: Record<string, string | undefined>): Omit<Peer, 'state'> {
  return { name, id, address: address ?? (port ? `${host ?? ''}:${port}` : host) }
}

export function groupNames({ source, flags }: RegExp): string[] {
  // The empty alternative always matches, and a match lists all groups.
  return Object.keys(new RegExp(`|${source}`, flags).exec('')?.groups ?? {})
}
