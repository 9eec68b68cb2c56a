/** The cluster size in each member's view over time: the member itself plus the peers that it considers alive. */
import type { RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { type Outage, outagesOf } from '../detection/outages.ts'
import { type ViewInterval, viewIntervals } from './view-intervals.ts'

export type ClusterSizes = {
  readonly atS: number
  readonly least: number
  readonly median: number
  readonly most: number
}

/** The number of times at which the sizes are sampled. */
const STEPS = 400

/** Cluster sizes reported by members, at each change. In a large cluster only a subset of members report. */
export function clusterSizesOf(
  changes: readonly ViewChange[],
  members: readonly string[],
  { durationS, faults }: Pick<RunRecord, 'durationS' | 'faults'>,
): ClusterSizes[] {
  const outages = outagesOf(faults)
  const reporting = new Set(changes.map(({ agent }) => agent))
  const sizes = clusterSizes(
    viewIntervals(changes, durationS, outages),
    members.filter((member) => reporting.has(member)),
    outages,
    { endS: durationS, steps: STEPS },
  )
  return changesOf(sizes)
}

/** Keeps only the samples that differ from the previous one. */
export function changesOf<Sizes extends ClusterSizes>(sizes: readonly Sizes[]): Sizes[] {
  const withoutTime = ({ atS: _, ...size }: Sizes) => Object.values(size).join()
  return sizes.filter((size, at) => {
    const before = sizes[at - 1]
    return before === undefined || withoutTime(size) !== withoutTime(before)
  })
}

/**
 * Samples the sizes at `steps` evenly spaced times. A member is excluded while it is down, and after its return until it
 * has seen a peer.
 */
export function clusterSizes(
  intervals: readonly ViewInterval[],
  members: readonly string[],
  outages: readonly Outage[],
  { endS, steps }: { readonly endS: number; readonly steps: number },
): ClusterSizes[] {
  const stepAt = (atS: number) => Math.max(0, Math.ceil((atS / endS) * steps))
  const sizes = new Map(members.map((member) => [member, new Int32Array(steps + 2)]))
  const change = (member: string, fromS: number, toS: number, by: number) => {
    const size = sizes.get(member)
    const [from, to] = [stepAt(fromS), Math.min(steps + 1, stepAt(toS))]
    if (size === undefined || to <= from) return
    size[from] = (size[from] as number) + by
    size[to] = (size[to] as number) - by
  }
  for (const { agent, member, status, fromS, toS } of intervals) {
    if (status === 'alive' && agent !== member)
      change(agent, fromS, toS >= endS ? 2 * endS : toS, 1)
  }
  const isDownByMember = new Map(members.map((member) => [member, new Uint8Array(steps + 1)]))
  for (const { member, fromS, toS } of outages) {
    isDownByMember
      .get(member)
      ?.fill(1, stepAt(fromS), Math.min(steps + 1, stepAt(Math.min(toS, 2 * endS))))
  }
  const alivePeerCounts = new Int32Array(members.length)
  const isExcluded = new Uint8Array(members.length)
  return Array.from({ length: steps + 1 }, (_, step) => step).flatMap((step) => {
    const sortedSizes = members
      .flatMap((member, index) => {
        const alivePeers = (alivePeerCounts[index] as number) + (sizes.get(member)?.[step] ?? 0)
        alivePeerCounts[index] = alivePeers
        if (isDownByMember.get(member)?.[step] === 1) isExcluded[index] = 1
        else if (alivePeers > 0) isExcluded[index] = 0
        return isExcluded[index] === 1 ? [] : [1 + alivePeers]
      })
      .sort((a, b) => a - b)
    const [least] = sortedSizes
    // No member was running.
    if (least === undefined) return []
    const median = sortedSizes[Math.floor(sortedSizes.length / 2)] ?? least
    return { atS: (step / steps) * endS, least, median, most: sortedSizes.at(-1) ?? least }
  })
}
