/** Exports on records and probe tables whose signatures changed. They serve callers of both releases. */
import type { Chart } from '../../charts/chart.ts'
import * as agreement from '../../metrics/detection/agreement.ts'
import * as outages from '../../metrics/detection/outages.ts'
import * as warnings from '../../metrics/record-warnings.ts'
import * as thresholds from '../../metrics/thresholds.ts'
import { withFormerFields } from '../../records/former-fields.ts'
import * as csv from '../../records/probe-csv.ts'
import type { ProbeCycle, ProbeTable } from '../../records/probe-table.ts'
import * as builder from '../../records/probe-table-builder.ts'
import * as records from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import * as swimRs from '../../report/swim-rs/tables.ts'
import * as visualization from '../../report/visualization.ts'
import type { TimeChartInput } from '../../run/charts/rtt-over-time.ts'
import * as charts from '../../run/charts/run-charts.ts'
import {
  type AnyFaults,
  type AnyProbeTable,
  currentFaults,
  currentProbes,
  currentRecord,
  forBothFormats,
  withAliases,
} from './shapes.ts'

type AliasedTable = ProbeTable & { readonly rttS: Float64Array }
type Aliased<T> = T & { readonly probes: AliasedTable }
type Tables = { readonly probes: AnyProbeTable; readonly faults: AnyFaults }
type WithAnyTables<T> = Omit<T, keyof Tables> & Tables

export function parseRunRecord(text: string) {
  const parsed = records.parseRunRecord(text)
  return parsed.ok ? { ...parsed, record: withFormerFields(parsed.record, withAliases) } : parsed
}

export const recordWarnings = forBothFormats(warnings.recordWarnings)
export const checkThresholds = forBothFormats(thresholds.checkThresholds)

type Detected = Parameters<typeof agreement.checkDetection>[0]
type FormerlyDetected = Omit<Detected, 'implementation'> & {
  readonly config: { readonly protocol: Detected['implementation']['settings'] }
}

export function checkDetection(
  record: Detected | FormerlyDetected,
): ReturnType<typeof agreement.checkDetection> {
  if ('implementation' in record) return agreement.checkDetection(currentRecord(record))
  // 0.1.0 measured only its own agent, and kept the settings in the config.
  const implementation = {
    name: 'swimbench',
    version: null,
    transport: null,
    settings: record.config.protocol,
    ownDefaults: [],
    suspicion: null,
  }
  return agreement.checkDetection({ ...record, implementation })
}

export function outagesOf(faults: AnyFaults): outages.Outage[] {
  return outages.outagesOf(currentFaults(faults))
}

export function runCharts(
  record: records.RunRecord,
  probes: AnyProbeTable | undefined,
  changes: readonly ViewChange[],
): Chart[] {
  return charts.runCharts(currentRecord(record), probes && currentProbes(probes), changes)
}

export function probeCharts(input: WithAnyTables<TimeChartInput>): Chart[] {
  return charts.probeCharts({ ...input, ...currentTables(input) })
}

export function visualize(
  input: WithAnyTables<visualization.Measurements>,
): visualization.Visualization {
  return visualization.visualize({ ...input, ...currentTables(input) })
}

export function parseProbeTable(text: string | Iterable<string>): Aliased<csv.ParsedProbes> {
  return aliased(csv.parseProbeTable(text))
}

export function swimRsTables(
  ...args: Parameters<typeof swimRs.swimRsTables>
): Aliased<swimRs.SwimRsTables> {
  return aliased(swimRs.swimRsTables(...args))
}

export class ProbeTableParser extends csv.ProbeTableParser {
  override end(): Aliased<csv.ParsedProbes> {
    return aliased(super.end())
  }
}

export class ProbeTableBuilder extends builder.ProbeTableBuilder {
  override append(
    row: ProbeCycle | (Omit<ProbeCycle, 'answerS'> & { readonly rttS: number }),
    cycles = 1,
  ): void {
    super.append('answerS' in row ? row : { ...row, answerS: row.rttS }, cycles)
  }

  override build(): AliasedTable {
    return aliased({ probes: super.build() }).probes
  }
}

function aliased<T extends { readonly probes: ProbeTable }>(result: T): Aliased<T> {
  return { ...result, probes: withAliases(result.probes, { rttS: result.probes.answerS }) }
}

function currentTables({ probes, faults }: Tables) {
  return { probes: currentProbes(probes), faults: currentFaults(faults) }
}
