/** Which members talk to which, from a run's table of exchanges. */
import { sum } from 'simple-statistics'
import { formatCount, plural } from '../../formatting/format.ts'
import type { Exchange } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'

export type Link = { readonly from: string; readonly to: string; readonly count: number }

/** With more messages whose end is unknown, a silent link says nothing. */
const UNKNOWN_SHARE_MAX = 0.05
/** With so many messages on its link, or on an average one, random targets leave none silent by chance. */
const MESSAGES_MIN = 12

/** A link occurs once for each exchange. Empty unless the given `ends` of nearly all messages are known. */
export function linksIn(
  exchanges: readonly Exchange[] = [],
  ends: readonly ('from' | 'to')[] = ['from', 'to'],
): Link[] {
  const known = exchanges
    .flatMap(({ links = {} }) => Object.entries(links))
    .flatMap(([from, counts]) => Object.entries(counts).map(([to, count]) => ({ from, to, count })))
    .filter((link) => ends.every((end) => link[end] !== UNKNOWN_MEMBER))
  return totalOf(known) >= (1 - UNKNOWN_SHARE_MAX) * totalOf(exchanges) ? known : []
}

export function totalOf(counted: readonly { readonly count: number }[]): number {
  return sum(counted.map(({ count }) => count))
}

/** The members that talk to only one other, which is the same for all of them. Undefined unless there are several. */
export function starIn({ exchanges }: RunRecord): { hub: string; leaves: number } | undefined {
  const links = linksIn(exchanges).flatMap((one) => [one, { ...one, from: one.to, to: one.from }])
  const hubs = [...Map.groupBy(links, ({ from }) => from).values()].flatMap((own) => {
    const [hub, other] = new Set(own.map(({ to }) => to))
    return other === undefined && totalOf(own) >= MESSAGES_MIN ? (hub ?? []) : []
  })
  const [hub] = hubs
  const isStar = hub !== undefined && hubs.length > 1 && hubs.every((one) => one === hub)
  return isStar ? { hub, leaves: hubs.length } : undefined
}

/** Undefined if all members talk to each other, if the messages are too few to tell, or if a fault may be the cause. */
export function topologyText(record: RunRecord): string | undefined {
  const { config, faults, perAgent } = record
  if (faults.length > 0) return undefined
  const star = starIn(record)
  if (star !== undefined) {
    const hub = star.hub === perAgent[0]?.agent ? 'the seed' : `one member, ${star.hub}`
    return `${formatCount(star.leaves)} of ${plural(config.nodes, 'member')} talk only to ${hub}, so they form a star`
  }
  const links = linksIn(record.exchanges)
  const pairs = new Set(links.map(({ from, to }) => [from, to].sort().join())).size
  const possible = (config.nodes * (config.nodes - 1)) / 2
  const isSparse = pairs < possible && totalOf(links) >= MESSAGES_MIN * possible
  return isSparse ? `only ${pairs} of ${possible} pairs of members talk to each other` : undefined
}
