/** Exports on comparisons and histories whose signatures changed. They serve callers of both releases. */

import * as values from '../../compare/judgement/run-values.ts'
import * as sides from '../../compare/metrics/compare-sides.ts'
import * as noise from '../../compare/metrics/judge.ts'
import * as samples from '../../compare/samples/sample-runs.ts'
import * as texts from '../../formatting/metric-text.ts'
import * as histories from '../../history/build-history.ts'
import {
  formerCircumstanceName,
  formerCircumstances,
  withFormerHistory,
} from '../../history/former-history.ts'
import * as metrics from '../../metrics/catalogue.ts'
import * as circumstances from '../../metrics/circumstances.ts'
import * as comparable from '../../metrics/circumstances.ts'
import type {
  Circumstances,
  CompareOptions,
  Comparison,
  RunValues,
  Side,
} from '../../records/comparison.ts'
import { currentName } from '../../records/former-names.ts'
import type { Quantity } from '../../records/quantity.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { currentRecord, withAliases } from './shapes.ts'

type AnyRun = RunValues | (Omit<RunValues, 'bareRttP50S'> & { readonly floorP50S: number | null })
type AnySide = Omit<Side, 'runs'> & { readonly runs: readonly AnyRun[] }
type AnyQuantity =
  | Quantity
  | (Omit<Quantity, 'scalesWithBareRtt'> & { readonly scalesWithFloor: boolean })
type AnyOptions = Omit<CompareOptions, 'normalizeBy' | 'metrics'> & {
  readonly normalizeBy: CompareOptions['normalizeBy'] | 'floor'
  readonly metrics?: readonly AnyQuantity[]
}
type AnyCircumstances = Circumstances | ReadonlyMap<string, string>

export const METRICS: readonly (metrics.Metric & { readonly scalesWithFloor: boolean })[] =
  metrics.METRICS.map(aliasedQuantity)

export function runValues(record: RunRecord, place?: values.Place) {
  return aliasedRun(values.runValues(currentRecord(record), place))
}

export function historyRun(record: RunRecord) {
  const run = histories.historyRun(currentRecord(record))
  return aliasedRun({ ...run, circumstances: readableAsMap(run.circumstances) })
}

export function sampleRuns(...args: Parameters<typeof samples.sampleRuns>) {
  const { runs, quantities } = samples.sampleRuns(...args)
  return { runs: runs.map(aliasedRun), quantities: quantities.map(aliasedQuantity) }
}

export function compareSides(base: AnySide, candidate: AnySide, options: AnyOptions): Comparison {
  return sides.compareSides(currentSide(base), currentSide(candidate), currentOptions(options))
}

export function optionsProblem(options: AnyOptions): string | undefined {
  return noise.optionsProblem(currentOptions(options))
}

export function metricText(
  unit: Parameters<typeof texts.metricText>[0] | 'floors',
  value: number | null,
): string {
  return texts.metricText(unit === 'floors' ? 'bare-rtts' : unit, value)
}

export function circumstancesOf(record: RunRecord): Circumstances & ReadonlyMap<string, string> {
  return readableAsMap(circumstances.circumstancesOf(currentRecord(record)))
}

export function differences(
  here: AnyCircumstances,
  there: AnyCircumstances,
): (comparable.Difference & { readonly name: string })[] {
  const nameOf = here instanceof Map ? String : formerCircumstanceName
  return comparable
    .differences(asObject(here), asObject(there))
    .map((one) => withAliases(one, { name: nameOf(one.key) }))
}

export function groupComparable<R extends { readonly circumstances: AnyCircumstances }>(
  runs: readonly R[],
): R[][] {
  const wrapped = runs.map((run) => ({ run, circumstances: asObject(run.circumstances) }))
  return comparable.groupComparable(wrapped).map((group) => group.map(({ run }) => run))
}

export function buildHistory(request: histories.HistoryRequest) {
  const runs = request.runs.map((run) => ({
    ...run,
    ...currentRun(run),
    circumstances: asObject(run.circumstances),
  }))
  const history = histories.buildHistory({ ...request, runs })
  return history && withFormerHistory(history, withAliases)
}

export function sampleHistory(
  side: AnySide,
  quantities: readonly AnyQuantity[],
  about: string,
  since: number | undefined,
) {
  const history = histories.sampleHistory(
    currentSide(side),
    quantities.map(currentQuantity),
    about,
    since,
  )
  return withFormerHistory(history, withAliases)
}

function aliasedRun<R extends RunValues>(run: R): R & { readonly floorP50S: number | null } {
  const aliases = 'bareRtt.p50' in run.values ? { 'floor.p50': run.values['bareRtt.p50'] } : {}
  return withAliases(
    { ...run, values: withAliases(run.values, aliases) },
    { floorP50S: run.bareRttP50S },
  )
}

function aliasedQuantity<Q extends Quantity>(
  quantity: Q,
): Q & { readonly scalesWithFloor: boolean } {
  return withAliases(quantity, { scalesWithFloor: quantity.scalesWithBareRtt })
}

function currentRun(run: AnyRun): RunValues {
  if ('bareRttP50S' in run) return run
  const renamed = Object.entries(run.values).map(([id, value]) => [currentName(id), value])
  return { ...run, values: Object.fromEntries(renamed), bareRttP50S: run.floorP50S }
}

function currentSide(side: AnySide): Side {
  return { ...side, runs: side.runs.map(currentRun) }
}

function currentQuantity(quantity: AnyQuantity): Quantity {
  if ('scalesWithBareRtt' in quantity) return quantity
  return { ...quantity, id: currentName(quantity.id), scalesWithBareRtt: quantity.scalesWithFloor }
}

function currentOptions({ metrics: quantities, ...options }: AnyOptions): CompareOptions {
  return {
    ...options,
    primary: options.primary.map(currentName),
    normalizeBy: options.normalizeBy === 'floor' ? 'bare-rtt' : options.normalizeBy,
    ...(quantities && { metrics: quantities.map(currentQuantity) }),
  }
}

function asObject(given: AnyCircumstances): Circumstances {
  return given instanceof Map ? Object.fromEntries(given) : (given as Circumstances)
}

/** Circumstances were a Map in 0.1.0 and are a plain object since 0.2.0. */
function readableAsMap(current: Circumstances): Circumstances & ReadonlyMap<string, string> {
  const map = formerCircumstances(current)
  return withAliases(current, {
    size: map.size,
    get: map.get.bind(map),
    has: map.has.bind(map),
    keys: map.keys.bind(map),
    values: map.values.bind(map),
    entries: map.entries.bind(map),
    forEach: map.forEach.bind(map),
    [Symbol.iterator]: map.entries.bind(map),
  })
}
