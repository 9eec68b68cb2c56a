/** Divides a trace's calls by its probe cycles. Every call counts, including replies to peers and background work. */

import { quantile } from 'simple-statistics'
import { formatPercent } from '../../formatting/format.ts'
import { noCycles, type ProbeCycles } from '../../records/probe-cycles.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'

/** If a larger share of datagrams cannot be decoded, they belong to another protocol or were truncated by the tracer. */
export const UNDECODED_SHARE_MAX = 0.05
/** The error of a period that is estimated from a few gaps. */
const PERIOD_ERROR = 0.05

export function withProbeCycles(report: SyscallReport, probeCycles: ProbeCycles): SyscallReport {
  const { count } = probeCycles
  const perCycle = (calls: number): number | null => (count ? calls / count : null)
  // If the trace alone gave no cycles, its reason is replaced here, but still explains why there is no RTT.
  const ownReason =
    probeCycles.source === 'inferred' && report.protocol === null && report.probeCycles?.reason
  return {
    ...report,
    ...(ownReason && { rttWithheld: ownReason }),
    probeCycles,
    callsPerCycle: perCycle(report.calls),
    bySyscall: report.bySyscall.map((row) => ({ ...row, callsPerCycle: perCycle(row.calls) })),
  }
}

/**
 * A member may pick itself as a target, and those packets never reach the network. If it connects once in every period,
 * its `connect` calls are the cycles. `sentNs` are the times of those that the packets show.
 */
export function withUnseenCycles(report: SyscallReport, sentNs: readonly number[]): SyscallReport {
  const { probeCycles, bySyscall, spanS } = report
  const connects = bySyscall.find(({ name }) => name === 'connect')?.calls ?? 0
  const gapsS = sentNs.slice(1).map((atNs, at) => (atNs - (sentNs[at] ?? 0)) / 1e9)
  if (probeCycles?.source !== 'inferred' || gapsS.length === 0 || connects <= sentNs.length)
    return report
  const periods = (spanS ?? 0) / quantile(gapsS, 0.25)
  const isOnePerPeriod = Math.abs(connects - periods) <= 1 + PERIOD_ERROR * periods
  return isOnePerPeriod ? withProbeCycles(report, { ...probeCycles, count: connects }) : report
}

/** Captures from earlier releases have no `probeCycles`, but may have decoded pings. */
export function cyclesOf({ probeCycles, protocol }: SyscallReport): ProbeCycles {
  return probeCycles ?? decodedCycles(protocol) ?? noCycles('no pings were decoded')
}

/** The pings that the trace shows. Undefined if it has no datagram of a known protocol. */
export function decodedCycles(protocol: SyscallReport['protocol']): ProbeCycles | undefined {
  if (protocol === null) return undefined
  const share = undecodedShare(protocol)
  if (share > UNDECODED_SHARE_MAX) {
    return noCycles(`${formatPercent(share)} of the datagrams could not be decoded`)
  }
  const count = protocol.cycles.pings
  return { count, source: 'decoder', reason: count === 0 ? 'the process sent no ping' : null }
}

export function undecodedShare({
  messages,
  undecoded,
}: NonNullable<SyscallReport['protocol']>): number {
  return undecoded / (undecoded + messages.reduce((sum, { count }) => sum + count, 0))
}
