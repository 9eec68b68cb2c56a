/** Which members talk to which, from a run's table of exchanges. */
import { formatCount, plural } from '../../formatting/format.ts'
import type { Exchange, Link } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import { countOf, summed } from '../latency/request-counts.ts'

/** With more messages whose end is unknown, a silent link says nothing. */
const UNKNOWN_SHARE_MAX = 0.05
/** With so many messages on an average link, random targets leave none silent by chance. */
const MESSAGES_MIN = 12

export function summedLinks(links: readonly Link[]): Link[] {
  return summed(links, ({ from, to }) => `${from} ${to}`)
}

/** Empty unless the given `ends` of nearly all messages are known. */
export function linksIn(
  exchanges: readonly Exchange[] = [],
  ends: readonly ('from' | 'to')[] = ['from', 'to'],
): Link[] {
  const known = exchanges
    .flatMap(({ links = [] }) => links)
    .filter((link) => ends.every((end) => link[end] !== UNKNOWN_MEMBER))
  return countOf(known) >= (1 - UNKNOWN_SHARE_MAX) * countOf(exchanges) ? summedLinks(known) : []
}

/** The members that talk to only one other, which is the same for all of them. Undefined unless there are several. */
export function starIn({ exchanges }: RunRecord): { hub: string; leaves: number } | undefined {
  const links = linksIn(exchanges).flatMap((one) => [one, { ...one, from: one.to, to: one.from }])
  const leaves = [...Map.groupBy(links, ({ from }) => from).values()].filter(
    (own) => new Set(own.map(({ to }) => to)).size === 1,
  )
  const [hub, other] = new Set(leaves.flat().map(({ to }) => to))
  const isProven = leaves.length > 1 && countOf(leaves.flat()) >= 2 * MESSAGES_MIN
  return hub !== undefined && other === undefined && isProven
    ? { hub, leaves: leaves.length }
    : undefined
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
  const isSparse = pairs < possible && countOf(links) >= MESSAGES_MIN * possible
  return isSparse ? `only ${pairs} of ${possible} pairs of members talk to each other` : undefined
}
