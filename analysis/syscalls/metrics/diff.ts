/**
 * Compares two system call captures by how often each call is made and how long it takes. Counts are per probe cycle if
 * both captures have cycles, and otherwise per second. Counts differ if a Poisson test is significant at the 5 % level.
 * Times differ if the confidence intervals of their medians do not overlap.
 */

import { assumptionsIn, cycleAssumptions } from '../../metrics/latency/rtt-assumptions.ts'
import type { RttAssumption } from '../../records/round-trip.ts'
import type { CallTiming, SyscallReport, SyscallRow } from '../../records/syscall-report.ts'
import { cyclesOf } from './per-cycle.ts'

/** Two-sided 95 % of a normal distribution. */
const Z = 1.96
/** Smaller counts vary too much to be compared. */
const COUNT_MIN = 10

export type DiffVerdict = 'more' | 'less' | 'same' | 'too-few'

/** `waits` marks a waiting call. Its duration is idle time, and says nothing about the cost of the call. */
export type TimeVerdict = DiffVerdict | 'waits'

/** A side is null if that capture does not have the value. */
export type Sides = { readonly a: number | null; readonly b: number | null }

export type CallDiff = {
  readonly name: string
  readonly presence: 'both' | 'new' | 'vanished'
  readonly calls: Sides & { readonly verdict: DiffVerdict }
  /** Working time per cycle or second. */
  readonly workS: Sides
  /** Median time of one call. */
  readonly p50S: Sides & { readonly verdict: TimeVerdict }
}

export type SyscallDiff = {
  /** Set if the captures had different filters. Only the calls that both traced are compared then. */
  readonly filters?: { readonly a: string; readonly b: string }
  /** The denominator for counts. */
  readonly per: 'cycle' | 'second'
  /** What the cycles of either capture assume, if they were inferred. */
  readonly rttAssumptions?: readonly RttAssumption[]
  /** How many cycles or seconds each capture has. */
  readonly units: { readonly a: number; readonly b: number }
  readonly calls: Sides & { readonly verdict: DiffVerdict }
  readonly workS: Sides
  /** RTT as system calls show it, from sending the ping to receiving the ack; null without cycles. */
  readonly rtt: (Sides & { readonly verdict: DiffVerdict }) | null
  /** Calls whose working time changed most come first. */
  readonly rows: readonly CallDiff[]
}

/** Compares two traces. Undefined if either has neither cycles nor timestamps to normalize by. */
export function diffSummaries(a: SyscallReport, b: SyscallReport): SyscallDiff | undefined {
  const cycles = { a: cyclesOf(a).count ?? 0, b: cyclesOf(b).count ?? 0 }
  const per = cycles.a > 0 && cycles.b > 0 ? 'cycle' : 'second'
  const units = per === 'cycle' ? cycles : { a: a.spanS ?? 0, b: b.spanS ?? 0 }
  if (units.a <= 0 || units.b <= 0) return undefined
  const rowsOf = ({ bySyscall }: SyscallReport) => new Map(bySyscall.map((row) => [row.name, row]))
  const [inA, inB] = [rowsOf(a), rowsOf(b)]
  const names = [...new Set([...inA.keys(), ...inB.keys()])]
  const rows = names.map((name) => callDiff(name, inA.get(name), inB.get(name), units))
  const workChange = ({ workS }: CallDiff) => Math.abs((workS.b ?? 0) - (workS.a ?? 0))
  const countChange = ({ calls }: CallDiff) => Math.abs((calls.b ?? 0) - (calls.a ?? 0))
  rows.sort(
    (x, y) =>
      workChange(y) - workChange(x) ||
      countChange(y) - countChange(x) ||
      (x.name < y.name ? -1 : 1),
  )
  const rttAssumptions = assumptionsIn([a, b].map((one) => cycleAssumptions(one.probeCycles)))
  return {
    per,
    ...(rttAssumptions.length > 0 && { rttAssumptions }),
    units,
    calls: countDiff(a.calls, b.calls, units),
    workS: { a: a.workS / units.a, b: b.workS / units.b },
    rtt:
      per === 'cycle' && a.protocol !== null && b.protocol !== null
        ? timeDiff(a.protocol.cycles.rtt, b.protocol.cycles.rtt)
        : null,
    rows,
  }
}

function callDiff(
  name: string,
  a: SyscallRow | undefined,
  b: SyscallRow | undefined,
  units: SyscallDiff['units'],
): CallDiff {
  const work = (row: SyscallRow | undefined, unit: number) =>
    row === undefined ? null : (row.timing.totalS - row.waitS) / unit
  const p50S = timeDiff(a?.timing, b?.timing)
  const waits = (a ?? b)?.kind === 'wait'
  return {
    name,
    presence: a === undefined ? 'new' : b === undefined ? 'vanished' : 'both',
    calls: countDiff(a?.calls ?? 0, b?.calls ?? 0, units),
    workS: { a: work(a, units.a), b: work(b, units.b) },
    p50S: waits ? { ...p50S, verdict: 'waits' } : p50S,
  }
}

function countDiff(a: number, b: number, units: SyscallDiff['units']): CallDiff['calls'] {
  const [rateA, rateB] = [a / units.a, b / units.b]
  const deviation = Math.sqrt(a / units.a ** 2 + b / units.b ** 2)
  const isSame = Math.abs(rateB - rateA) <= Z * deviation
  const direction = rateB > rateA ? 'more' : 'less'
  const verdict = Math.max(a, b) < COUNT_MIN ? 'too-few' : isSame ? 'same' : direction
  return { a: a === 0 ? null : rateA, b: b === 0 ? null : rateB, verdict }
}

function timeDiff(
  a: CallTiming | undefined,
  b: CallTiming | undefined,
): Sides & { readonly verdict: DiffVerdict } {
  const [inA, inB] = [a?.intervals.p50 ?? null, b?.intervals.p50 ?? null]
  const medians = { a: a?.p50S ?? null, b: b?.p50S ?? null }
  if (inA === null || inB === null) return { ...medians, verdict: 'too-few' }
  if (inB[0] > inA[1]) return { ...medians, verdict: 'more' }
  return { ...medians, verdict: inB[1] < inA[0] ? 'less' : 'same' }
}
