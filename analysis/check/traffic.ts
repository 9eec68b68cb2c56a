/** Expectations that traffic returns to its level from before the first fault. */

import { formatBytes, formatDurationShort, formatNumber } from '../formatting/format.ts'
import { runningAt } from '../metrics/detection/member-lists.ts'
import { UNKNOWN_MEMBER } from '../records/traffic.ts'
import {
  type Expectation,
  type ExpectationResult,
  type History,
  MARKS,
  type Period,
} from './verdict.ts'

/** Traffic per member per second. */
export type Rate = { packets: number; bytes: number }
export type Rates = Readonly<Record<'udp' | 'tcp' | 'all', Rate>>

type TrafficLimit = {
  readonly expected: string
  readonly windowS: number
  /** The latest time, from the start of the period, at which a window with normal traffic may begin. */
  readonly deadlineS: number
  /** Describes how a window exceeds the baseline, if it does. */
  excess(rates: Rates, baseline: Rates): string | undefined
}

const PROTOCOLS = ['udp', 'tcp'] as const
/** Traffic is sampled once a second, so the newest part of a running case is incomplete. */
export const SAMPLE_LAG_S = 1.25
/**
 * Traffic above `factor` × baseline + `packets` or `bytes` is a storm. The limit allows for attempts to reconnect to
 * dead members.
 */
const STORM = { factor: 3, packets: 50, bytes: 20_000 }
const LEAK = { factor: 2, packets: 1, bytes: 100 }
/** Leaked state makes sync packets larger long before it doubles the total traffic. */
const PAYLOAD_GROWTH = { factor: 1.5, bytes: 8 }
/** IPv4 and transport headers; TCP with Linux's default timestamp option. */
const HEADER_BYTES = { udp: 28, tcp: 52 }

export const quiet: Expectation = (history, period, { settleS, repairS }) =>
  returnsToBaseline(history, period, {
    expected: 'traffic subsides after the fault',
    windowS: settleS,
    deadlineS: repairS,
    excess: (rates, baseline) => excessRate(rates.all, baseline.all, STORM),
  })

export const forgotten: Expectation = (history, period, { trafficWindowS, retentionS, settleS }) =>
  returnsToBaseline(history, period, {
    expected: 'departed members are forgotten: traffic and packet sizes return to normal',
    windowS: trafficWindowS,
    deadlineS: (retentionS ?? 0) + 2 * settleS,
    excess: (rates, baseline) =>
      excessRate(rates.all, baseline.all, LEAK) ?? excessSize(rates, baseline),
  })

function returnsToBaseline(
  history: History,
  { fromS, toS }: Period,
  limit: TrafficLimit,
): ExpectationResult {
  const { windowS, deadlineS } = limit
  const expected = `${limit.expected} within ${formatDurationShort(deadlineS)}`
  const firstFaultS = Math.min(
    history.marks.find(({ name }) => name === MARKS.affected)?.atS ?? fromS,
    history.lives.find(({ startedAtS }) => startedAtS > 0)?.startedAtS ?? fromS,
  )
  const baseline = ratesIn(history, Math.max(0, firstFaultS - windowS), firstFaultS)
  for (let waitedS = 0; fromS + waitedS + windowS + SAMPLE_LAG_S <= toS; waitedS++) {
    const atS = fromS + waitedS + windowS
    const excess = limit.excess(ratesIn(history, atS - windowS, atS), baseline)
    if (excess === undefined)
      return { state: 'met', expected, observed: 'traffic back to normal', atS }
    if (waitedS < deadlineS) continue
    const observed = `after ${formatDurationShort(waitedS)}, ${excess}`
    return { state: 'violated', expected, observed, atS }
  }
  return {
    state: 'pending',
    expected,
    observed: 'traffic was not observed for long enough',
    atS: toS,
  }
}

/** The traffic of the average member that was running at `fromS`. */
export function ratesIn(history: History, fromS: number, toS: number): Rates {
  const running = runningAt(history, fromS)
  const zero = (): Rate => ({ packets: 0, bytes: 0 })
  const rates = { udp: zero(), tcp: zero(), all: zero() }
  for (const sample of history.traffic ?? []) {
    const overlapS = Math.min(toS, sample.toS) - Math.max(fromS, sample.fromS)
    const isOfRunning = running.includes(sample.member) || sample.member === UNKNOWN_MEMBER
    if (overlapS <= 0 || !isOfRunning) continue
    const weight = overlapS / (sample.toS - sample.fromS) / (toS - fromS) / running.length
    for (const protocol of PROTOCOLS) {
      for (const rate of [rates[protocol], rates.all]) {
        rate.packets += weight * sample[protocol].packets
        rate.bytes += weight * sample[protocol].bytes
      }
    }
  }
  return rates
}

function excessRate(rate: Rate, baseline: Rate, allowed: typeof STORM): string | undefined {
  const exceeds = (unit: keyof Rate) => rate[unit] > allowed.factor * baseline[unit] + allowed[unit]
  return exceeds('packets') || exceeds('bytes')
    ? `the average member sent ${rateText(rate)}, up from ${rateText(baseline)}`
    : undefined
}

export function rateText({ packets, bytes }: Rate): string {
  return `${formatNumber(packets)} packets/s (${formatBytes(bytes)}/s)`
}

function excessSize(rates: Rates, baseline: Rates): string | undefined {
  for (const protocol of PROTOCOLS) {
    const [currentRate, baselineRate] = [rates[protocol], baseline[protocol]]
    if (currentRate.packets === 0 || baselineRate.packets === 0) continue
    const payload = ({ bytes, packets }: Rate) =>
      Math.max(0, bytes / packets - HEADER_BYTES[protocol])
    const [size, baselineSize] = [payload(currentRate), payload(baselineRate)]
    if (size <= PAYLOAD_GROWTH.factor * baselineSize + PAYLOAD_GROWTH.bytes) continue
    return `${protocol.toUpperCase()} payloads averaged ${formatBytes(size)}, up from ${formatBytes(baselineSize)}`
  }
  return undefined
}
