/**
 * Stores sweeps, which the code also calls surveys. `results/<id>` has the plan in `survey.json`, which is written
 * before the first run, and one folder per run.
 */

import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { z } from 'zod'
import { countFailures } from '../../analysis/judgement/failures/run-failures.ts'
import { countInvalid, isFailedRun } from '../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import type { InvalidRuns } from '../../analysis/records/cpu-delay.ts'
import { decision } from '../../analysis/records/decision.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { STAGES } from '../../analysis/sweep/advising/library-search.ts'
import type { SurveyPoint } from '../../analysis/sweep/survey.ts'
import { refuse } from '../machine/option.ts'
import { readPlan, writeStored } from '../store/json-files.ts'
import {
  BLOCKS_FILE,
  findMeasurement,
  holding,
  recordedFolders,
  SURVEY_FILE,
} from '../store/recorded-folders.ts'
import { listRuns } from '../store/store.ts'

const surveyPlan = z.object({
  schemaVersion: z.literal(1),
  id: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/),
  startedAt: z.iso.datetime(),
  command: z.enum(['simulate', 'compare']),
  /** The equivalent command line. */
  args: z.array(z.string()),
  seed: z.number().int().nonnegative(),
  /** Runs per point, unless the point has its own number. */
  rounds: z.number().int().positive(),
  /** The points of a round are measured at the same time. */
  isSideBySide: z.boolean().optional(),
  /** So many rounds are then measured at the same time. Up to 0.8.0 it was one. */
  roundsAtOnce: z.number().int().positive().optional(),
  /** The `--every` of all rollouts that were given none, if their sizes differ. Up to 0.8.0 each size had its own default. */
  everyMs: z.number().positive().optional(),
  /** The goal of `--advise`: the target full detection time, and the limit on healthy members declared dead per day. */
  wish: z
    .object({ withinS: z.number().positive(), deathsPerDay: z.number().positive() })
    .optional(),
  /**
   * The state of an `--advise` search over a library's settings. `advised` is the label of the confirmed settings, and
   * `runs` is the value of `--runs`.
   */
  search: z
    .object({
      isOver: z.boolean(),
      advised: z.string().optional(),
      runs: z.number().int().positive().optional(),
    })
    .optional(),
  /** The combinations to measure. Each point is a side (the implementation or commit under test) with its settings. */
  points: z
    .array(
      z.object({
        side: z.string(),
        settings: z.record(z.string(), z.string()),
        /** The side's commit or version; absent in simulations. */
        checkout: z.string().optional(),
        /** Why the side could not be installed or built. */
        unavailable: z.string().optional(),
        rounds: z.number().int().positive().optional(),
        /** Added to the plan's seed, so that confirmation runs use different seeds from the search runs. */
        seedOffset: z.number().int().nonnegative().optional(),
        /** The point's role in an `--advise` search. */
        role: z
          .object({ stage: z.enum(STAGES), label: z.string(), suspicionS: z.number().nullable() })
          .optional(),
        /** The equivalent lines for each program's own configuration, by program name. */
        inOtherWords: z.record(z.string(), z.array(z.string())).optional(),
      }),
    )
    .min(1),
  /** Absent while runs are being made, and before version 0.9.0. */
  decision: decision.optional(),
})

const holdsPlan = holding(SURVEY_FILE)

export type SurveyPlan = z.infer<typeof surveyPlan>
type SurveyedPoints = { readonly points: SurveyPoint[]; readonly invalidRuns: InvalidRuns }
export type StoredSurvey = { readonly folder: string; readonly plan: SurveyPlan }

export async function writeSurveyPlan({ folder, plan }: StoredSurvey): Promise<void> {
  await writeStored(folder, SURVEY_FILE, plan)
}

/** `argument` is an id, a unique prefix, `latest` or a folder. With `command`, that command must have started it. */
export async function findSurvey(
  argument: string,
  resultsDir: string,
  command?: SurveyPlan['command'],
): Promise<StoredSurvey> {
  const names = argument === 'latest' ? await recordedFolders(resultsDir, holdsPlan) : []
  for (const name of names.toReversed()) {
    const { folder, plan } = await readSurvey(join(resultsDir, name))
    if (!command || plan.command === command) return findSurvey(folder, resultsDir, command)
  }
  const survey = await readSurvey(await findMeasurement(argument, resultsDir, SURVEY_FILE))
  const { id, command: startedBy } = survey.plan
  if (command === undefined || startedBy === command) return survey
  refuse(
    `${id} was started by ${startedBy}`,
    `To continue it: swimbench ${startedBy} --resume ${id}`,
  )
}

/** Whether `argument` unambiguously names a sweep. `latest` means the newest sweep or comparison. */
export async function holdsSurvey(argument: string, resultsDir: string): Promise<boolean> {
  if (existsSync(argument)) return holdsPlan(argument)
  if (argument === 'latest') {
    const last = (await recordedFolders(resultsDir, holding(SURVEY_FILE, BLOCKS_FILE))).at(-1)
    return last !== undefined && holdsPlan(join(resultsDir, last))
  }
  const ids = await recordedFolders(resultsDir, () => true)
  const [id = '', ...others] = ids.filter((one) => one.startsWith(argument))
  return (id === argument || others.length === 0) && holdsPlan(join(resultsDir, id))
}

export async function readSurvey(folder: string): Promise<StoredSurvey> {
  return { folder, plan: await readPlan(join(folder, SURVEY_FILE), surveyPlan) }
}

export function plannedRuns(plan: SurveyPlan): number {
  return plan.points.reduce(
    (sum, { unavailable }, point) => sum + (unavailable ? 0 : roundsOf(plan, point)),
    0,
  )
}

export function roundsOf({ rounds, points }: SurveyPlan, point: number): number {
  return points[point]?.rounds ?? rounds
}

/** The folder of a run: `point-02-run-005`. Both count from 1. */
export function surveyRunName(point: number, round: number): string {
  return `point-${String(point).padStart(2, '0')}-run-${String(round).padStart(3, '0')}`
}

/** Drops the parts of a record that a sweep does not use, because there may be thousands of records. */
export function withoutDetails(record: RunRecord): RunRecord {
  return { ...record, perAgent: [], slowest: [] }
}

/** The plan's points, each with its usable runs. Later attempts at a run add a number to its folder name. */
export async function surveyedPoints({ folder, plan }: StoredSurvey): Promise<SurveyedPoints> {
  const { runs } = await listRuns(folder)
  const usable = new Map(
    runs
      .filter(({ record }) => !useOfRun(record, 'sweep').problem)
      .map(({ id, record }) => [/^point-\d+-run-\d+/.exec(id)?.[0], withoutDetails(record)]),
  )
  const points = plan.points.map(({ side, settings, inOtherWords, role }, point) => {
    const names = Array.from({ length: roundsOf(plan, point) }, (_, round) =>
      surveyRunName(point + 1, round + 1),
    )
    const records = names.flatMap((name) => usable.get(name) ?? [])
    const attempts = runs.filter(({ id }) => Number(id.split('-')[1]) === point + 1)
    const failures = countFailures(
      attempts.flatMap(({ record }) => {
        const { problem, failure } = useOfRun(record, 'sweep')
        // A run that ended early for another reason proves nothing.
        return failure ?? (isFailedRun(problem) ? [] : [null])
      }),
    )
    return {
      side,
      settings,
      records,
      ...(failures.failed > 0 && { failures }),
      ...(inOtherWords && { inOtherWords }),
      ...(role && { role }),
    }
  })
  const problems = runs.map(({ record }) => useOfRun(record, 'sweep').problem)
  return { points, invalidRuns: countInvalid(problems) }
}

/** The command that repeats one run of a simulated sweep. */
export async function commandOfRun(folder: string, { seed, config }: RunRecord): Promise<string> {
  const { plan } = await readSurvey(dirname(folder))
  const [, point = ''] = /^point-(\d+)/.exec(basename(folder)) ?? []
  const settings = Object.entries(plan.points[Number(point) - 1]?.settings ?? {})
  const pointArgs = settings.flatMap(([flag, value]) => {
    if (value === 'default') return []
    // A library's own settings are named like `ProbeInterval` or `probe_period`.
    if (/^[A-Z]|_/.test(flag)) return ['--set', `${flag}=${value}`]
    if (value === 'no') return []
    return value === 'yes' ? [`--${flag}`] : [`--${flag}`, value]
  })
  // An `--advise` search has its own default scenario and duration, so the command must state them.
  const workload = plan.wish
    ? ['--scenario', config.scenario, '--duration', `${config.requestedDurationS}s`]
    : []
  const replaced = ['sweep', 'runs', 'seed', 'out', 'advise', 'false-deaths']
    .map((name) => `--${name}`)
    .concat(workload.filter((word) => word.startsWith('--')))
  const keptArgs = plan.args.filter(
    (word, at) =>
      !replaced.includes(word.replace(/=.*/, '')) && !replaced.includes(plan.args[at - 1] ?? ''),
  )
  const words = [...keptArgs, ...workload, ...pointArgs, '--runs 1', `--seed ${seed}`]
  return ['swimbench', plan.command, ...words].join(' ')
}
