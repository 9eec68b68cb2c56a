/** Schedules the runs of a field comparison, and saves the data after each. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { hasValues, RUNS_MIN } from '../../../analysis/figures/field/standings.ts'
import { FIELD_VERSION, type Field, type RunKind } from '../../../analysis/records/field.ts'
import { readEnvironment } from '../../machine/environment.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { FIELD_FILE } from '../../records/store/recorded-folders.ts'
import { type Jobs, RunPool } from '../../run/pool/run-pool.ts'
import { type Entrant, openEntrants } from './entrants.ts'
import { performRun, type RunContext, runLabel, type Task } from './field-run.ts'
import { readField, resumeField, saveField } from './field-store.ts'

export type FieldOptions = RunContext & {
  readonly sides: readonly string[]
  readonly rounds: number
  readonly jobs: Jobs
  readonly timeLimitMs: number | undefined
  readonly note: (text: string) => void
}

const ATTEMPTS_MAX = 2
/** How much longer than the first round of serial runs a later one may take. */
const SERIAL_MARGIN = 1.1

/**
 * One round of serial runs comes first, then the parallel rounds, then the other serial rounds. An interrupted
 * measurement therefore has every metric early.
 */
export async function measureField(options: FieldOptions, perform = performRun): Promise<Field> {
  const { rounds, note, timeLimitMs } = options
  const startedMs = performance.now()
  const { field, entrants } = await openField(options)
  const finished = new Set(field.runs.filter(hasValues).map(runLabel))
  const pending = (kinds: readonly RunKind[], count: number) =>
    tasksOf(entrants, kinds, count).filter(({ key }) => !finished.has(runLabel(key)))
  const serial = pending(
    ['cost', 'join'],
    Math.max(Math.min(rounds, RUNS_MIN), Math.ceil(rounds / 2)),
  )
  const parallel = pending(['failures', 'accuracy'], rounds)
  field.plannedRuns = new Set(
    [...field.runs, ...[...serial, ...parallel].map(({ key }) => key)].map(runLabel),
  ).size
  note(
    `${serial.length} serial and ${parallel.length} parallel runs to go; ${finished.size} already finished.`,
  )
  let saved = saveField(options.resultsDir, field)
  await saved

  const runAll = async (tasks: readonly Task[], jobs: Jobs, reserveMs = 0) => {
    const leftMs = timeLimitMs && startedMs + timeLimitMs - reserveMs - performance.now()
    if (leftMs !== undefined && leftMs <= 0) return
    const limit = new AbortController()
    const timer = leftMs && setTimeout(() => limit.abort(), leftMs)
    const signal = AbortSignal.any([options.signal, limit.signal])
    await using pool = new RunPool(jobs)
    const runs = tasks.map(async (task) => {
      const label = runLabel(task.key)
      for (let attempt = 1; attempt <= ATTEMPTS_MAX && !signal.aborted; attempt++) {
        const outcome = await perform(task, pool, { ...options, signal })
        if (signal.aborted) return
        field.runs = [
          ...field.runs.filter((run) => runLabel(run) !== label),
          { ...task.key, ...outcome },
        ]
        note(`${field.runs.length} of ${field.plannedRuns}  ${label}: ${outcome.problem ?? 'done'}`)
        saved = saved.then(() => saveField(options.resultsDir, field))
        await saved
        if (hasValues(outcome)) return
      }
    })
    await Promise.all(runs).finally(() => {
      clearTimeout(timer)
      limit.abort()
    })
  }

  const first = serial.filter(({ key }) => key.round === serial[0]?.key.round)
  const rest = serial.slice(first.length)
  const firstStartedMs = performance.now()
  await runAll(first, 1)
  const restMs =
    (SERIAL_MARGIN * (performance.now() - firstStartedMs) * rest.length) / Math.max(1, first.length)
  // Under a time limit, the parallel runs leave time for the remaining serial runs, up to 40 % of the limit.
  await runAll(parallel, options.jobs, Math.min(restMs, 0.4 * (timeLimitMs ?? 0)))
  await runAll(rest, 1)
  return field
}

async function openField({ sides, design, note, signal, resultsDir }: FieldOptions) {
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
  const fresh: Field = {
    schemaVersion: FIELD_VERSION,
    startedAt: new Date().toISOString(),
    machine: { cpuModel, cores, kernel, node, swimbench },
    design,
    plannedRuns: 0,
    entries: entrants.map(({ entry }) => entry),
    unavailable,
    runs: [],
  }
  return { entrants, field: stored?.runs.some(hasValues) ? resumeField(stored, fresh) : fresh }
}

/** Round by round. Within a round, the runs with the longest warm-up start first. */
function tasksOf(entrants: readonly Entrant[], kinds: readonly RunKind[], rounds: number): Task[] {
  const ordered = entrants.toSorted((a, b) => b.entry.warmupS - a.entry.warmupS)
  return Array.from({ length: rounds }, (_, index) => index + 1).flatMap((round) =>
    ordered.flatMap(({ entry: { name, warmupS }, setups }) =>
      [...setups].flatMap(([variant, setup]) =>
        kinds.map((kind) => ({ key: { name, variant, kind, round }, setup, warmupS })),
      ),
    ),
  )
}
