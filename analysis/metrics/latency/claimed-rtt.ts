/**
 * Checks an RTT that members timed themselves. Their interval contains that of the packets, so it can be any amount
 * longer, above all on a busy machine, but never much shorter. Only lower limits are therefore tested.
 */
import { formatDuration } from '../../formatting/format.ts'
import type { Distribution, RunRecord } from '../../records/run-record.ts'

type Run = Pick<RunRecord, 'rtt'> &
  Partial<
    Pick<RunRecord, 'world' | 'measuredUnder' | 'packetRtt' | 'bareRtt' | 'hosts' | 'perAgent'>
  >

/** Two processes and four system calls take longer than this on any machine. */
const RTT_S_MIN = 1e-6
/** The baseline runs on cold cores, so members that probe without a pause can be several times faster. */
const BASELINE_FACTOR = 10
/** Members that poll on warm cores come near this, however slow a busy machine makes the baseline. */
const BASELINE_LIMIT_S_MAX = 5e-6
/** Allows for a member that reads its clock only after the call that sends the ping. */
const PACKET_FACTOR = 2
/** The packets show the members' own cycles if the two counts are within this ratio. */
const SAME_COUNT_RATIO = 1.25
/** From this count on, the cycles in the packets are taken for probes, even if they cover only a part of the run. */
const PART_CYCLES_MIN = 100

/** Why the RTT that the members reported cannot be right. Undefined if it can be, and if they reported none. */
export function implausibleRtt(run: Run): string | undefined {
  const { rtt, world, measuredUnder, perAgent = [] } = run
  const source = measuredUnder?.rttSource ?? 'events'
  if (!rtt?.count || world === 'simulated' || (source !== 'events' && source !== 'log'))
    return undefined
  const claims = [
    { who: 'the members', rtt, limit: sameCyclesLimit(run, rtt) },
    ...[{ agent: 'the members', rtt }, ...perAgent].flatMap(({ agent, rtt }) =>
      rtt?.count ? limitsOf(run).map((limit) => ({ who: agent, rtt, limit })) : [],
    ),
  ]
  for (const { who, rtt, limit } of claims) {
    if (limit !== undefined && medianBounds(rtt)[1] < limit.s)
      return `${who} reported an RTT of ${formatDuration(rtt.p50 ?? rtt.mean)}, but ${limit.reason}`
  }
  if (rtt.min === null || rtt.min >= RTT_S_MIN) return undefined
  return `a member reported an RTT of ${formatDuration(rtt.min)}, but no round trip takes less than ${formatDuration(RTT_S_MIN)}`
}

type Limit = { readonly s: number; readonly reason: string }

/** Medians are comparable only over the same cycles. */
function sameCyclesLimit({ packetRtt, hosts }: Run, { count }: Distribution): Limit | undefined {
  if (
    !packetRtt ||
    hosts ||
    Math.abs(Math.log(packetRtt.count / count)) > Math.log(SAME_COUNT_RATIO)
  )
    return undefined
  const reason = `their packets took ${formatDuration(packetRtt.p50 ?? packetRtt.mean)}`
  return { s: medianBounds(packetRtt)[0] / PACKET_FACTOR, reason }
}

/** The limits that hold for each member's median. Packets on several hosts are stamped by clocks that are too inexact. */
function limitsOf({ rtt, packetRtt, bareRtt, hosts }: Run): Limit[] {
  const limits: Limit[] = []
  const cyclesMin = Math.min(PART_CYCLES_MIN, (rtt?.count ?? 0) / SAME_COUNT_RATIO)
  if (packetRtt?.min && !hosts && packetRtt.count >= cyclesMin) {
    const reason = `the fastest round trip of the packets took ${formatDuration(packetRtt.min)}`
    limits.push({ s: packetRtt.min / PACKET_FACTOR, reason })
  }
  const baselineS = Math.min(bareRtt?.before?.min ?? Infinity, bareRtt?.after?.min ?? Infinity)
  if (Number.isFinite(baselineS)) {
    const reason = `the fastest round trip of the baseline took ${formatDuration(baselineS)}`
    limits.push({ s: Math.min(BASELINE_LIMIT_S_MAX, baselineS / BASELINE_FACTOR), reason })
  }
  return limits
}

/** The median's confidence interval, or the range of a sample that is too small for one. */
function medianBounds({ intervals, min, max }: Distribution): readonly [number, number] {
  return intervals.p50 ?? [min ?? 0, max ?? Infinity]
}
