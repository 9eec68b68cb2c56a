/** Describes members that were killed for lack of memory, and those whose memory grows steeply. */

import { formatBytes, plural } from '../../formatting/format.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { MemberExit, MemoryStop } from '../../records/member-exit.ts'
import type { RunRecord } from '../../records/run-record.ts'

/** Growth is steep if it reaches both. A runtime's heap can grow this fast while it warms up, but seldom this far. */
const STEEP = { bytesPerS: 2 ** 20, bytes: 100 * 2 ** 20 } as const

const LEAK_ADVICE = 'Look for a leak or an unbounded queue in the member.'
const SHORTAGE_ADVICE = 'Free some memory, raise the limit, or use fewer --nodes.'

export function memoryAdvice({ isCulprit }: MemoryStop): string {
  return isCulprit ? LEAK_ADVICE : SHORTAGE_ADVICE
}

/** Why one process was killed. */
export function memoryStopText(stop: MemoryStop): string {
  return stop.isCulprit
    ? `killed because it ${useText(stop)}, and ${roomText(stop)}`
    : `killed because ${roomText(stop)}, with ${formatBytes(stop.allMembersBytes)} held by members`
}

/** One clause for all of these exits. Undefined if none was for lack of memory. */
export function describeMemoryStops(
  exits: readonly MemberExit[],
  owner?: string,
): string | undefined {
  const stops = exits
    .flatMap(({ members, memory }) => (memory ? { members, ...memory } : []))
    .sort((a, b) => b.bytes - a.bytes)
  const culprits = stops.filter(({ isCulprit }) => isCulprit)
  const largest = culprits[0] ?? stops[0]
  if (largest === undefined) return undefined
  const name = processName(largest.members) + (owner === undefined ? '' : ` of ${owner}`)
  if (!largest.isCulprit)
    return `short of memory: the cluster was ${memoryStopText(largest)} (the largest, ${name}, ${useText(largest)})`
  const others = culprits.length > 1 ? ` together with ${plural(culprits.length - 1, 'other')}` : ''
  return `${name} ${useText(largest)}, and was killed${others} before memory ran out`
}

/** Describes a shortage of memory that stopped a run, if none of its members caused it. */
export function memoryShortage({ exits = [] }: Pick<RunRecord, 'exits'>): string | undefined {
  return exits.some(({ memory }) => memory?.isCulprit) ? undefined : describeMemoryStops(exits)
}

export type MemoryUse = {
  readonly members: readonly string[]
  readonly bytes: number
  /** The growth of memory that was sustained over `wallS`. */
  readonly growthBytesPerS: number
  readonly wallS: number
}

/** Each process is judged alone, because a mean over the cluster would hide one that leaks. */
export function steepGrowth(uses: readonly MemoryUse[]): Finding[] {
  const [steepest, ...rest] = uses
    .filter(
      ({ growthBytesPerS: rate, wallS }) => rate >= STEEP.bytesPerS && rate * wallS >= STEEP.bytes,
    )
    .sort((a, b) => b.growthBytesPerS - a.growthBytesPerS)
  if (steepest === undefined) return []
  const others =
    rest.length > 0 ? `, and that of ${plural(rest.length, 'other')} also grew steeply` : ''
  const message = `the memory of ${processName(steepest.members)} ${useText(steepest)}${others}`
  const advice = `${LEAK_ADVICE} A longer --duration shows whether the growth ends.`
  return [{ code: 'memory-growth', message, advice }]
}

/** The text after the memory per member in a report. Empty unless the members' mean growth is fast. */
export function growthSuffix({ resources }: Pick<RunRecord, 'resources'>): string {
  const bytesPerS = resources?.rssBytes.growthPerS ?? 0
  return bytesPerS < STEEP.bytesPerS ? '' : `, growing by ${formatBytes(bytesPerS)}/s`
}

function processName(members: readonly string[]): string {
  return members.length === 1
    ? `member ${members[0]}`
    : `the process of ${members[0]} and ${members.length - 1} more`
}

function useText({ bytes, growthBytesPerS }: Pick<MemoryUse, 'bytes' | 'growthBytesPerS'>): string {
  return growthBytesPerS > 0
    ? `grew by ${formatBytes(growthBytesPerS)}/s to ${formatBytes(bytes)}`
    : `held a steady ${formatBytes(bytes)}`
}

function roomText({ limit, limitBytes, availableBytes }: MemoryStop): string {
  return `${limit} had only ${formatBytes(availableBytes)} of its ${formatBytes(limitBytes)} of memory left`
}
