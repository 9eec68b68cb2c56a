/** Reads the traffic counters of a cluster, with the time at which they had these values. */
import type { MemberTraffic } from '../../../analysis/records/traffic.ts'
import type { Cluster } from './cluster.ts'

export type TrafficReading = { readonly atNs: number; readonly members: readonly MemberTraffic[] }

/** One per cent of a short run. */
const REPLY_NS_MAX = 50e6
const ATTEMPTS = 5

/**
 * Another process holds the counters, and its reply can wait for seconds while the harness analyzes a profile. The
 * counts would then be older than their time, and a rate wrong, so a late reply is requested again. Returns undefined
 * if the cluster has no counters.
 */
export async function readTraffic(
  cluster: Pick<Cluster, 'traffic' | 'nowNs'>,
  attempts: number = ATTEMPTS,
): Promise<TrafficReading | undefined> {
  const askedAtNs = cluster.nowNs()
  const members = await cluster.traffic?.()
  if (members === undefined) return undefined
  const atNs = cluster.nowNs()
  const isLate = atNs - askedAtNs > REPLY_NS_MAX
  return isLate && attempts > 1 ? await readTraffic(cluster, attempts - 1) : { atNs, members }
}
