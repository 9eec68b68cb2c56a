/**
 * Finds a storm: traffic that stays far above its level from before the faults, after all faults and loads have ended.
 *
 * Four healthy things also raise traffic, and each has an allowance:
 * - Members that joined or restarted lengthen every list. The baseline's packets grow with their number, and its
 *   bytes with the square of it.
 * - Updates and calls enlarge the state. TCP may carry all of it in every sync, and routine datagrams may grow.
 * - Updates and calls leave a backlog of broadcasts. Each is sent a limited number of times, so a backlog explains only
 *   so many bytes. A queue that grows beyond all that was ever submitted is no backlog: the members feed it themselves.
 * - A member that has started, or was cut off, catches up on a state of unknown size. Full packets get more time.
 *
 * A shortage of CPU lowers traffic or delays it, so it does not excuse a storm, and a storm often causes one.
 */
import { formatDurationShort } from '../../formatting/format.ts'
import { runningAt } from '../../metrics/detection/member-lists.ts'
import { queuedBy } from '../levels.ts'
import type { Limits } from '../limits.ts'
import { type Rate, type Rates, ratesIn, rateText, SAMPLE_LAG_S } from '../traffic.ts'
import { type ExpectationResult, type History, MARKS } from '../verdict.ts'
import { isAmong, LOADS, misleads, type Schedule } from './schedule.ts'

/** Every sample of this long a time must be excessive. */
const STORM_S = 8
/** Packets of this mean size may be a transfer of state, which may last this long. */
const TRANSFER = { packetBytes: 1000, forS: 30 }
/** Traffic per member is excessive above `factor` × baseline + `packets` or `bytes` per second. */
const UDP_LIMIT = { factor: 3, packets: 30, bytes: 6000 }
/** The baseline is too short to include a state sync, and one connection takes ten packets. */
const TCP_LIMIT = { factor: 3, packets: 300, bytes: 100_000 }
/** Members that damaged packets have invented may stay in the lists for good, and multiply routine traffic. */
const INVENTED_FACTOR = 3
/** More datagrams than this are not only the routine ones. */
const ROUTINE_PACKETS = { factor: 1.5, packets: 5 }
/** One broadcast is sent at most `transmissions` times by each member, and has at least room for `bytes`. */
const BROADCAST = { transmissions: 16, bytes: 1500 }
/** A queue holds at most `factor` messages per update or call, and `messages` about the members. */
const QUEUED = { factor: 2, messages: 64 }
/** Segments of a large transfer and their acknowledgements have this mean size. */
const SEGMENT_BYTES = 500

const EXPECTED = 'traffic subsides after the faults and loads have ended'

/** The updates and calls of a schedule. */
type Load = { readonly messages: number; readonly bytes: number; readonly largestBytes: number }
type Interval = { readonly fromS: number; readonly toS: number }

/** `pending` while the latest traffic is excessive and may yet become a storm. */
export function stormAfter(
  healedS: number,
  history: History,
  schedule: Schedule,
  limits: Limits,
): ExpectationResult {
  const verdict = (
    state: ExpectationResult['state'],
    observed: string,
    atS = history.endS,
  ): ExpectationResult => ({
    state,
    expected: EXPECTED,
    observed,
    atS,
  })
  if (history.traffic === null) return verdict('met', 'traffic was not recorded')
  const firstFaultS = history.marks.find(({ name }) => name === MARKS.affected)?.atS ?? healedS
  const baseline = ratesIn(history, 0, firstFaultS)
  const load = loadOf(schedule)
  const isMisled = misleads(schedule)
  // Members that a damaged packet has invented cause gossip until all have been declared dead.
  const shortestS = isMisled ? Math.max(STORM_S, limits.detectionS + limits.repairS) : STORM_S
  const intervals = intervalsAfter(history, healedS)
  /** The start of the latest run of excessive samples, and how long that run must last. */
  let sinceS: number | undefined
  let windowS = shortestS
  for (const [index, { fromS, toS }] of intervals.entries()) {
    const usual = usualRates(baseline, growthOf(history, toS), isMisled)
    const rates = ratesIn(history, fromS, toS)
    const hasStart = history.lives.some(({ startedAtS }) => startedAtS > fromS && startedAtS <= toS)
    if (hasStart || fromS !== intervals[index - 1]?.toS) sinceS = undefined
    if (isExcessive(rates, usual, load, isMisled)) sinceS ??= fromS
    else sinceS = undefined
    if (sinceS === undefined) continue
    const isFed = isQueueFed(history, { fromS: sinceS, toS }, load)
    const { bytes, packets } = ratesIn(history, sinceS, toS).all
    const mayBeTransfer = !isFed && bytes > TRANSFER.packetBytes * packets
    windowS = mayBeTransfer ? Math.max(shortestS, TRANSFER.forS) : shortestS
    if (toS - Math.max(sinceS, healedS) < windowS) continue
    const sent = ratesIn(history, toS - windowS, toS).all
    const excessBytes = (sent.bytes - usual.all.bytes) * windowS
    const mayBeBacklog = !isFed && load.messages > 0
    if (mayBeBacklog && excessBytes <= backlogBytes(history, toS - windowS, load)) continue
    const observed = `${formatDurationShort(toS - healedS)} after the last step, the average member still sent ${rateText(sent)}, up from ${rateText(baseline.all)}`
    return verdict('violated', observed, toS)
  }
  const lastS = intervals.at(-1)?.toS
  // Members that send nothing leave no samples.
  if (history.endS - (lastS ?? healedS) > 2 * SAMPLE_LAG_S) return verdict('met', 'no traffic')
  if (lastS === undefined) return verdict('pending', 'traffic was not sampled yet')
  if (sinceS === undefined) return verdict('met', 'traffic back to normal')
  return lastS - Math.max(sinceS, healedS) < windowS
    ? verdict('pending', 'traffic is still high')
    : verdict('met', 'a backlog explains the traffic')
}

function loadOf({ steps }: Schedule): Load {
  const loads = steps
    .filter(({ kind }) => isAmong(LOADS, kind))
    .map(({ amount = 0, bytes = BROADCAST.bytes }) => ({ amount, bytes }))
  return {
    messages: loads.reduce((sum, { amount }) => sum + amount, 0),
    bytes: loads.reduce((sum, { amount, bytes }) => sum + amount * bytes, 0),
    largestBytes: Math.max(BROADCAST.bytes, ...loads.map(({ bytes }) => bytes)),
  }
}

/** All members are sampled at the same times. */
function intervalsAfter({ traffic }: History, atS: number): Interval[] {
  const later = (traffic ?? []).filter(({ toS }) => toS > atS)
  return [...new Map(later.map((sample) => [sample.fromS, sample])).values()]
}

/** How many times more peers a member has ever known than it had at the start. */
function growthOf(history: History, atS: number): number {
  const lives = history.lives.filter(({ startedAtS }) => startedAtS <= atS).length
  return Math.max(1, lives - 1) / Math.max(1, runningAt(history, 0).length - 1)
}

/** In the worst case each member sends every peer that it has ever known a packet about all of them. */
function usualRates(baseline: Rates, growth: number, isMisled: boolean): Rates {
  const invented = isMisled ? INVENTED_FACTOR : 1
  const grown = ({ packets, bytes }: Rate): Rate => ({
    packets: invented * growth * packets,
    bytes: invented * growth ** 2 * bytes,
  })
  return { udp: grown(baseline.udp), tcp: grown(baseline.tcp), all: grown(baseline.all) }
}

function isExcessive({ udp, tcp }: Rates, baseline: Rates, load: Load, isMisled: boolean): boolean {
  const mayHaveLargerState = load.messages > 0 || isMisled
  const isRoutine =
    udp.packets <= ROUTINE_PACKETS.factor * baseline.udp.packets + ROUTINE_PACKETS.packets
  const isUdpExcessive = exceeds(udp, baseline.udp, UDP_LIMIT) && !(mayHaveLargerState && isRoutine)
  // In a sync, both sides send their state.
  const stateBytes = 2 * load.bytes
  const tcpLimit = {
    factor: TCP_LIMIT.factor,
    packets: TCP_LIMIT.packets + stateBytes / SEGMENT_BYTES,
    bytes: TCP_LIMIT.bytes + stateBytes,
  }
  return isUdpExcessive || exceeds(tcp, baseline.tcp, tcpLimit)
}

function exceeds(rate: Rate, baseline: Rate, limit: typeof UDP_LIMIT): boolean {
  return (['packets', 'bytes'] as const).some(
    (unit) => rate[unit] > limit.factor * baseline[unit] + limit[unit],
  )
}

/** Whether the longest queue has grown, and beyond what the load can have put there. */
function isQueueFed(history: History, { fromS, toS }: Interval, load: Load): boolean {
  const longestAt = (atS: number): number => Math.max(0, ...queuedBy(history, atS))
  return (
    longestAt(toS) > Math.max(longestAt(fromS), QUEUED.factor * load.messages + QUEUED.messages)
  )
}

/** The most bytes that the average member can send for the broadcasts that wait at `atS`. */
function backlogBytes(history: History, atS: number, load: Load): number {
  const queues = queuedBy(history, atS)
  // Without gauges, all of the load may still be waiting.
  const waiting = queues.length === 0 ? load.messages : queues.reduce((sum, one) => sum + one, 0)
  return Math.min(waiting, load.messages) * BROADCAST.transmissions * load.largestBytes
}
