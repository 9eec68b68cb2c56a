/** Batch statistics of 0.1.0, as adapters over the streaming classes that replaced them. */

import { bareRttP50S } from '../../metrics/catalogue.ts'
import { Accusations } from '../../metrics/detection/accusations.ts'
import { detectionOf } from '../../metrics/detection/detections.ts'
import type { Outage } from '../../metrics/detection/outages.ts'
import { figuresOf } from '../../metrics/latency/cycle-figures.ts'
import { durationFor } from '../../metrics/latency/missing-percentile.ts'
import { samplesNeeded } from '../../metrics/latency/quantile-interval.ts'
import {
  PERCENTILE_LABELS,
  PERCENTILE_NAMES,
  PERCENTILES,
} from '../../metrics/latency/summarize-latency.ts'
import { blameOf, type Usual } from '../../metrics/latency/why-slow.ts'
import type { BisectionCommit } from '../../records/bisection.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { formatProbeTable, PROBE_CSV_HEADER } from '../../records/probe-csv.ts'
import { cycleAt, type ProbeCycle } from '../../records/probe-table.ts'
import { ProbeTableBuilder } from '../../records/probe-table-builder.ts'
import type { Accusation, Detection, Distribution, SlowCycle } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { type AnyProbeTable, currentProbes, forBothFormats } from './shapes.ts'

/** @deprecated Use `BisectionCommit`. */
export type CommitLine = BisectionCommit

/** @deprecated Use `CycleFigures.takeSplit`. */
export type SplitCycles = {
  /** Rows of the probe table. */
  readonly rows: Uint32Array
  /** One column per segment, with a value for each of those rows. */
  readonly durationsS: readonly Float64Array[]
}

/** @deprecated Use `usualMetrics`. */
export const DEFAULT_PRIMARY = ['rtt.p50', 'rtt.p99'] as const

/** @deprecated Use `bareRttP50S`. */
export const floorP50S = forBothFormats(bareRttP50S)

/** @deprecated Use `Accusations`. */
export function accusationsOf(
  changes: readonly ViewChange[],
  outages: readonly Outage[],
  { fromS, toS, graceS }: { readonly fromS: number; readonly toS: number; readonly graceS: number },
): Accusation[] {
  const accusations = new Accusations(graceS, Number.POSITIVE_INFINITY, fromS)
  accusations.take(inTimeOrder(changes), outages, toS)
  return accusations.conclude(outages).accusations
}

/** @deprecated Use `Accusations.conclude`. */
export function countFalsePositives(accusations: readonly Accusation[]): {
  suspicions: number
  deaths: number
} {
  const deaths = accusations.filter(({ outcome }) => outcome === 'confirmed').length
  return { suspicions: accusations.length, deaths }
}

/** @deprecated Use `Detections`. */
export function detectionsOf(
  outages: readonly Outage[],
  changes: readonly ViewChange[],
  agents: readonly string[],
  endS: number,
): (Detection & { crashedAtS: number; restartedAtS: number | null })[] {
  const byMember = Map.groupBy(inTimeOrder(changes), ({ member }) => member)
  return outages
    .filter(({ kind }) => kind === 'crash')
    .map((crash) => detectionOf(crash, outages, byMember.get(crash.member) ?? [], agents, endS))
    .map((one) => ({ ...one, crashedAtS: one.goneAtS, restartedAtS: one.backAtS }))
}

/** @deprecated Use `figuresOf`. */
export function probeLatencies(
  table: AnyProbeTable,
): { agent: string; rttS: Float64Array; lagS: Float64Array }[] {
  const byAgent = Map.groupBy(cyclesOf(table), ({ agent }) => agent)
  return table.addresses.flatMap((agent) => {
    const cycles = byAgent.get(agent)
    if (cycles === undefined) return []
    const rttS = Float64Array.from(cycles, ({ answerS }) => answerS).filter(Number.isFinite)
    return [{ agent, rttS, lagS: Float64Array.from(cycles, lagOf) }]
  })
}

/** @deprecated Use `CycleFigures.segments`. */
export function summarizeSegments(split: SplitCycles, table: AnyProbeTable): Usual['segments'] {
  const probes = currentProbes(table)
  const figures = figuresOf(probes)
  for (const [index, row] of split.rows.entries()) {
    figures.takeSplit(row, cycleAt(probes, row).agent, durationsAt(split, index))
  }
  return figures.segments
}

/** @deprecated Use `CycleFigures.slowest`. */
export function blameSlowest<Cycle extends Pick<SlowCycle, 'agent' | 'atS'>>(
  slowest: readonly Cycle[],
  table: AnyProbeTable,
  split: SplitCycles,
  { lag, rtt }: Pick<Usual, 'lag'> & { readonly rtt: Pick<Usual, 'segments'> },
): (Cycle & Pick<SlowCycle, 'blame'>)[] {
  const probes = currentProbes(table)
  const cycles = Array.from(split.rows, (row) => cycleAt(probes, row))
  return slowest.map((slow) => {
    const index = cycles.findIndex(
      (one) => one.agent === slow.agent && one.intendedAtS === slow.atS,
    )
    const cycle = cycles[index]
    const usual = { lag, segments: rtt.segments }
    return {
      ...slow,
      // A spread skips the alias that parseRunRecord adds.
      ...('rttS' in slow && { rttS: slow.rttS }),
      blame: cycle === undefined ? null : blameOf(lagOf(cycle), durationsAt(split, index), usual),
    }
  })
}

/** @deprecated A withheld percentile is null, and `samplesNeeded` gives the count it needs. */
export function latencyWarnings(
  distribution: Distribution,
  name: string,
  samplesPerSecond: number,
): Finding[] {
  const missing = PERCENTILE_NAMES.filter((percentile) => distribution[percentile] === null)
  if (missing.length === 0) return []
  const labels = missing.map((percentile) => PERCENTILE_LABELS[percentile]).join(', ')
  const needed = missing.map((percentile) => samplesNeeded(PERCENTILES[percentile]))
  const message = `too few samples for ${labels} of ${name}: have ${distribution.count}, need ${needed.join(', ')}`
  const advice =
    samplesPerSecond > 0
      ? `Measure for at least ${durationFor(Math.max(...needed), samplesPerSecond)}.`
      : null
  return [{ code: 'few-samples', message, advice }]
}

/** @deprecated Use `formatProbeTable`, which also writes the header. */
export function formatProbeRows(table: AnyProbeTable, from = 0, to = table.length): string {
  const rows = new ProbeTableBuilder()
  for (const cycle of cyclesOf(table, from, to)) rows.append(cycle)
  return [...formatProbeTable(rows.build())].join('').slice(`${PROBE_CSV_HEADER}\n`.length)
}

function cyclesOf(table: AnyProbeTable, from = 0, to = table.length): ProbeCycle[] {
  const probes = currentProbes(table)
  return Array.from({ length: to - from }, (_, index) => cycleAt(probes, from + index))
}

function lagOf({ sentAtS, intendedAtS }: ProbeCycle): number {
  return sentAtS - intendedAtS
}

function durationsAt({ durationsS }: SplitCycles, index: number): number[] {
  return durationsS.map((column) => column[index] ?? Number.NaN)
}

function inTimeOrder(changes: readonly ViewChange[]): ViewChange[] {
  return changes.toSorted((a, b) => a.atS - b.atS)
}
