/**
 * The trials of a field comparison. `field.json` is saved after each, and `--resume` or running the command again
 * continues it.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Document, Link } from '../../analysis/documents/document.ts'
import { variantTitle } from '../../analysis/field/conditions.ts'
import { RUNS_MIN } from '../../analysis/field/estimate.ts'
import { fieldDocument } from '../../analysis/field/field-document.ts'
import { fieldOverview } from '../../analysis/field/field-panels.ts'
import { hasValues, VARIANTS, variantsOf } from '../../analysis/field/standings.ts'
import { countInvalid } from '../../analysis/judgement/findings/invalid-runs.ts'
import {
  type Entry,
  FIELD_VERSION,
  type Field,
  type FieldRun,
  fieldJson,
  parseField,
  type RunKind,
  type Variant,
} from '../../analysis/records/field.ts'
import { readEnvironment } from '../machine/environment.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { isSameFile } from '../machine/files/named-paths.ts'
import { writeWhole } from '../machine/files/write.ts'
import { type Context, type Plan, runPlan } from '../measurements/experiment/engine.ts'
import { clusterExecutor } from '../measurements/experiment/executors.ts'
import {
  differences,
  pinConditions,
  refuseChanges,
  refuseOtherRelease,
} from '../measurements/experiment/storage.ts'
import { SCRIPTED, type Trial, type TrialResult } from '../measurements/experiment/trial.ts'
import { exportFile } from '../pages/export-file.ts'
import { unlessFailing } from '../pages/rendering.ts'
import { markdownOf, pageOf } from '../pages/write-report.ts'
import type { Jobs } from '../run/options/common.ts'
import { registerScenario } from '../run/scenarios/find-scenario.ts'
import { readJson, writeStored } from '../store/json-files.ts'
import { FIELD_FILE } from '../store/recorded-folders.ts'
import { type Entrant, openEntrants, withCauses } from './entrants.ts'
import {
  betterOf,
  failureIn,
  type Outcome,
  outcomeOf,
  reasonToRepeat,
  storedFailureIn,
  withEarlierFailure,
} from './outcome.ts'
import { type FullDesign, fieldScenario, initialCluster, USUAL_KINDS } from './scenarios.ts'

export type FieldOptions = Context & {
  readonly sides: readonly string[]
  readonly design: FullDesign
  /** Cluster sizes besides that of the design. */
  readonly moreSizes?: readonly number[]
  /** By entrant: the largest of `moreSizes` at which it is measured. */
  readonly nodesMax?: ReadonlyMap<string, number | undefined>
  readonly kinds?: readonly RunKind[]
  readonly variants?: readonly Variant[]
  readonly rounds: number
  readonly jobs: Jobs
  readonly timeLimitMs: number | undefined
  readonly resultsDir: string
  readonly tracesDir: string
}

type RunKey = Omit<FieldRun, keyof Outcome>
type FieldTrial = Trial & { readonly key: RunKey }

/** How much longer than the first round of serial runs a later one may take. */
const SERIAL_MARGIN = 1.1

/**
 * One round of serial runs comes first, then the parallel rounds, then the other serial rounds. An interrupted
 * measurement therefore has every metric early.
 */
export async function measureField(options: FieldOptions): Promise<Field> {
  const { observer, timeLimitMs, resultsDir, tracesDir } = options
  const startedMs = performance.now()
  const { field, entrants } = await openField(options)
  const finishedLabels = new Set(field.runs.filter(hasValues).map(labelOf))
  using scenarios = new DisposableStack()
  const pending = trialsOf(entrants, options, scenarios).filter(
    ({ label }) => !finishedLabels.has(label),
  )
  const serial = pending.filter(({ key }) => key.kind === 'cost')
  const parallel = pending.filter(({ key }) => key.kind !== 'cost')
  field.plannedRuns = new Set([...field.runs, ...pending.map(({ key }) => key)].map(labelOf)).size
  observer.note(
    `${serial.length} serial and ${parallel.length} parallel runs to go; ${finishedLabels.size} already finished.`,
  )
  for (const { entry } of entrants) {
    const sizes = moreSizesOf(entry, options)
    const isStored = (nodes: number): boolean =>
      field.runs.some((run) => run.name === entry.name && run.nodes === nodes)
    const skipped = options.moreSizes?.filter((one) => !sizes.includes(one) && !isStored(one)) ?? []
    if (skipped.length === 0) continue
    observer.note(
      `Leaving out ${entry.name} at ${skipped.join(' and ')} members, where it needs most of this machine. To add those runs, name it as an argument afterwards.`,
    )
  }
  const save = (): Promise<void> => {
    const finished = new Set(field.runs.map(labelOf))
    const next = parallel.find(({ label }) => !finished.has(label))
    if (next === undefined) delete field.wholeRounds
    else field.wholeRounds = next.key.round - 1
    return saveField(resultsDir, field)
  }
  await save()

  const outcomes = new Map<string, Outcome>()
  const failures = new Map(field.runs.map((run) => [labelOf(run), storedFailureIn(run)]))
  const plan: Omit<Plan<FieldTrial>, 'groups'> = {
    resultsDir,
    tracesDir,
    reuses: false,
    problemOf(attempt, { key, label }) {
      const outcome = outcomeOf(key.kind, attempt)
      outcomes.set(label, betterOf(outcomes.get(label), outcome))
      const reason = reasonToRepeat(outcome, attempt.record)
      if (reason !== undefined) failures.set(label, failures.get(label) ?? failureIn(attempt))
      return reason
    },
    async finished(results) {
      const [{ trial, rejected, problem }] = results as [TrialResult<FieldTrial>]
      const outcome = outcomes.get(trial.label) ?? { values: {} }
      const run = { ...trial.key, ...withEarlierFailure(outcome, failures.get(trial.label)) }
      field.runs = [...field.runs.filter((one) => labelOf(one) !== trial.label), run]
      // If all attempts were rejected, one of them may still have given values.
      const isKept = problem !== undefined && hasValues(run)
      const keptIndex = isKept ? rejected.findIndex(({ code }) => code === 'short-of-cpu') : -1
      const discarded = rejected.filter((_, index) => index !== keptIndex)
      field.invalidRuns = countInvalid(discarded, field.invalidRuns)
      const position = { finished: field.runs.length, planned: field.plannedRuns }
      await save()
      const line = `${position.finished} of ${position.planned}  ${trial.label}: ${run.problem ?? 'done'}`
      return { ...position, line }
    },
  }
  const run = async (trials: readonly FieldTrial[], jobs: Jobs, reserveMs = 0): Promise<void> => {
    const leftMs =
      timeLimitMs && Math.floor(startedMs + timeLimitMs - reserveMs - performance.now())
    if (leftMs !== undefined && leftMs <= 0) return
    const limit = new AbortController()
    const timer = leftMs && setTimeout(() => limit.abort(), leftMs)
    const signal = AbortSignal.any([options.signal, limit.signal])
    await using executor = options.executor ?? clusterExecutor(jobs)
    const groups = trials.map((trial) => [trial])
    await runPlan({ ...plan, groups }, { observer, signal, executor }).finally(() =>
      clearTimeout(timer),
    )
  }

  const firstSerialRound = serial.filter(({ key }) => key.round === serial[0]?.key.round)
  const laterSerialTrials = serial.slice(firstSerialRound.length)
  const firstStartedMs = performance.now()
  await run(firstSerialRound, 1)
  const laterSerialMs =
    (SERIAL_MARGIN * (performance.now() - firstStartedMs) * laterSerialTrials.length) /
    Math.max(1, firstSerialRound.length)
  // Under a time limit, the parallel runs leave time for the remaining serial runs, up to 40 % of the limit.
  await run(parallel, options.jobs, Math.min(laterSerialMs, 0.4 * (timeLimitMs ?? 0)))
  await run(laterSerialTrials, 1)
  return field
}

async function openField({ sides, design, observer, signal, resultsDir, owner }: FieldOptions) {
  const note = (text: string): void => observer.note(text)
  const path = join(resultsDir, FIELD_FILE)
  const stored = existsSync(path) ? await readField(path) : undefined
  const { entrants, unavailable } = await openEntrants(sides, design, note, signal)
  if (signal.aborted) throw interrupted('interrupted before anything was measured')
  if (entrants.length === 0) {
    throw new UserError(
      `no implementation is available: ${unavailable.map(({ reason }) => reason).join('; ')}`,
      { suggestion: 'Run swimbench doctor to see what to install.' },
    )
  }
  const { cpuModel, cores, kernel, node, swimbench } = await readEnvironment()
  const newField: Field = {
    schemaVersion: FIELD_VERSION,
    startedAt: new Date().toISOString(),
    machine: { cpuModel, cores, kernel, node, swimbench },
    design,
    plannedRuns: 0,
    entries: entrants.map(({ entry }) => entry),
    unavailable,
    runs: [],
  }
  const field = stored?.runs.some(hasValues) ? resumeField(stored, newField) : newField
  const programs = Object.fromEntries(entrants.map(({ entry, files }) => [entry.name, files]))
  await pinConditions(
    resultsDir,
    { programs, settings: {}, isRestart: field === newField },
    { owner },
  )
  return { entrants, field }
}

function labelOf({ name, variant, kind, nodes, round }: RunKey): string {
  return `${name} ${variant} ${kind} n${nodes} ${round}`
}

/** Round by round. Within a round and kind, the implementations that take longest start first. */
function trialsOf(
  entrants: readonly Entrant[],
  options: FieldOptions,
  scenarios: DisposableStack,
): FieldTrial[] {
  const { design, rounds, kinds = USUAL_KINDS, variants = VARIANTS } = options
  const waitS = ({ entry }: Entrant): number =>
    entry.warmupS + (entry.defaults.predictedS?.[1] ?? 0)
  const clusters = entrants
    .toSorted((a, b) => waitS(b) - waitS(a))
    .flatMap(({ entry, setups }) =>
      [...setups].flatMap(([variant, setup]) => {
        const extraSizes = variant === 'defaults' ? moreSizesOf(entry, options) : []
        const sizes = new Set([design.nodes, ...extraSizes])
        return variants.includes(variant)
          ? [...sizes].map((nodes) => ({ entry, variant, setup, nodes }))
          : []
      }),
    )
  const trials = kinds.flatMap((kind) =>
    clusters.flatMap(({ entry: { name, warmupS }, variant, setup, nodes }) => {
      if (kind === 'cost' && (variant === 'tuned' || nodes !== design.nodes)) return []
      const sizedDesign = { ...design, nodes }
      return Array.from({ length: roundsOf(kind, rounds) }, (_, index): FieldTrial => {
        const key = { name, variant, kind, nodes, round: index + 1 }
        const script = fieldScenario(kind, sizedDesign, warmupS, key.round)
        const scenario = scenarios.use(registerScenario(script, `field-${kind}`)).key
        const cluster = initialCluster(kind, sizedDesign, warmupS)
        return {
          key,
          label: labelOf(key),
          name: `run-${labelOf(key).replace(/\W+/g, '-')}`,
          options: {
            ...SCRIPTED,
            ...setup,
            ...cluster,
            scenario,
            seed: 100 * nodes + key.round,
          },
        }
      })
    }),
  )
  return trials.sort((a, b) => a.key.round - b.key.round)
}

function moreSizesOf({ name }: Entry, { moreSizes = [], nodesMax }: FieldOptions): number[] {
  return moreSizes.filter((nodes) => nodes <= (nodesMax?.get(name) ?? nodes))
}

/** Traffic and costs vary little, and a join run has several joins, so fewer of these runs are needed. */
function roundsOf(kind: RunKind, rounds: number): number {
  if (kind !== 'cost' && kind !== 'join') return rounds
  return Math.max(Math.min(rounds, RUNS_MIN), Math.ceil(rounds / 2))
}

export async function readField(path: string): Promise<Field> {
  const advice = { suggestion: `Expected a ${FIELD_FILE} written by swimbench field.`, exitCode: 2 }
  const { value } = await readJson(path, parseField, 'field result', advice)
  return { ...value, entries: value.entries.map(withCauses) }
}

function saveField(folder: string, field: Field): Promise<void> {
  return writeStored(folder, FIELD_FILE, fieldJson(field))
}

/** Adds the stored runs to a new plan. Implementations may be added or left out, but none may have changed. */
export function resumeField(stored: Field, newField: Field): Field {
  if (stored.machine.swimbench !== newField.machine.swimbench)
    refuseOtherRelease('the stored field comparison')
  const resumeConditions = ({ version, fingerprint, warmupS, defaults, tuned }: Entry) => {
    const settings = {
      defaults: defaults.settings,
      tuned: typeof tuned === 'string' ? tuned : tuned.settings,
    }
    return { version, fingerprint, warmupS, ...settings }
  }
  const storedEntryOf = (entry: Entry): Entry =>
    stored.entries.find(({ name }) => name === entry.name) ?? entry
  // Ignore the built-in agent's version: it is the checkout's commit, which becomes dirty as soon as --publish writes
  // its files. `pinConditions` detects changes to the agent's files instead.
  const planned = newField.entries.map((entry) =>
    entry.isOurs ? { ...entry, version: storedEntryOf(entry).version } : entry,
  )
  refuseChanges('the stored field comparison', [
    ...differences(stored.machine, newField.machine),
    ...differences(stored.design, newField.design),
    ...planned.flatMap((entry) =>
      differences(resumeConditions(storedEntryOf(entry)), resumeConditions(entry)).map(
        (text) => `${entry.name} ${text}`,
      ),
    ),
  ])
  const entries = lastByName([...stored.entries, ...planned])
  const unavailable = lastByName([...stored.unavailable, ...newField.unavailable]).filter(
    ({ name }) => !entries.some((entry) => entry.name === name),
  )
  return { ...stored, entries, unavailable }
}

function lastByName<T extends { readonly name: string }>(items: readonly T[]): T[] {
  return [...new Map(items.map((item) => [item.name, item])).values()]
}

const PAGE_FILE = 'field-results.md'

type FieldOrigin = {
  /** Whether the folder held a field comparison before. Otherwise `--name` may have chosen one of the user's. */
  readonly isOwnFolder?: boolean
  /** The file that the data was read from, which is never replaced. */
  readonly from?: string | undefined
}

/**
 * Writes an HTML report, and a Markdown page with its charts. With `publishDir`, the page goes there, together with a
 * copy of the data.
 */
export async function writeField(
  field: Field,
  folder: string,
  publishDir: string | undefined,
  { isOwnFolder, from }: FieldOrigin = {},
): Promise<{ readonly document: Document; readonly files: readonly Link[] }> {
  const document = fieldDocument(field)
  const report = join(folder, 'report.html')
  const writeInFolder = isOwnFolder ? writeWhole : exportFile
  await unlessFailing('report.html', () => writeInFolder(folder, 'report.html', pageOf(document)))
  const write = publishDir === undefined ? writeInFolder : exportFile
  const pageDir = publishDir ?? folder
  const page = [
    '# Field comparison',
    `Generated by \`swimbench field\` from \`${FIELD_FILE}\`. The manual page "Comparing implementations" describes the method. The HTML report of \`swimbench field --from ${FIELD_FILE}\` adds a table for every chart, the tuned settings and their predictions, how long false removals lasted, and notes on each adapter.`,
  ]
  for (const variant of variantsOf(field)) {
    const image = `images/field-${variant}.svg`
    await unlessFailing(image, async () =>
      write(pageDir, image, await fieldOverview(field, variant)),
    )
    page.push(`![${variantTitle(field, variant)}: a bar chart per metric](${image})`)
  }
  page.push(markdownOf(fieldDocument(field, true)))
  await write(pageDir, PAGE_FILE, page.join('\n\n'))
  const isDataThere = from !== undefined && isSameFile(from, join(pageDir, FIELD_FILE))
  if (publishDir !== undefined && !isDataThere)
    await write(publishDir, FIELD_FILE, fieldJson(field))
  const files = [
    { label: 'report', path: report },
    { label: 'Markdown', path: join(pageDir, PAGE_FILE), isInSummary: true },
  ]
  return { document, files }
}
