/** The options that all runs of a comparison, sweep or bisection share. */

import { isFrom, needs, usualMetrics } from '../../analysis/metrics/catalogue.ts'
import { writeDuration } from '../machine/duration.ts'
import { UserError } from '../machine/errors.ts'
import type { Jobs } from '../run/options/common.ts'
import type { RunOptions } from '../run/run-options.ts'
import { findScenario } from '../run/scenarios/find-scenario.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { storable, type Values } from './experiment/storage.ts'
import type { ProjectCommands } from './sides/side.ts'

export type BlockRunOptions = Omit<
  RunOptions,
  | 'name'
  | 'seed'
  | 'program'
  | 'report'
  | 'signal'
  | 'thresholds'
  | 'tool'
  | 'launch'
  | 'partner'
  | 'phasePosition'
> & {
  readonly project?: ProjectCommands | undefined
  /** The options were chosen by sizing.ts to suit the subjects, and the members' probe phases are staggered. */
  readonly isSized?: true | undefined
  /** Both runs of a block measure at the same time. */
  readonly isDuet?: true | undefined
  /** Set if only one side reports its probes, so that both must be timed from their packets. */
  readonly isRttFromPackets?: true | undefined
  /** Default: 1. */
  readonly jobs?: Jobs | undefined
  /** `warmupMs` is the command's default, and is raised to what the subjects need. */
  readonly isDefaultWarmup?: boolean | undefined
}

/** The run options that the user did not set, and that sizing may therefore choose. */
export type Sizing = readonly ('durationMs' | 'bareRtt' | 'isDuet')[]

export function isParallel({ jobs = 1 }: Pick<BlockRunOptions, 'jobs'>): boolean {
  return jobs !== 1
}

/**
 * Only a virtual network counts traffic. Only the `peers` metrics allow for the wait for rest: a commit that shortens it
 * would raise any other rate, such as the mean CPU use.
 */
export function ableToMeasure(
  options: BlockRunOptions,
  metrics: readonly string[] = [],
): BlockRunOptions {
  const needsCounts = metrics.some((id) => needs(id, 'traffic-counts'))
  const needsOneLength = metrics.length > 0 && !metrics.some((id) => isFrom(id, 'peers'))
  const { untilRest: _, ...ofOneLength } = options
  const timed = needsOneLength ? ofOneLength : options
  return needsCounts ? { ...timed, network: 'virtual' } : timed
}

/** All sides get the longest warm-up that any of them needs, so that their runs stay comparable. */
export function withWarmup(
  options: BlockRunOptions,
  subjects: readonly (Pick<MemberProgram, 'warmupMs' | 'facts'> | undefined)[],
  note: (text: string) => void,
): BlockRunOptions {
  const hasFaults = options.scenario !== 'steady' || options.weather !== undefined
  const warming = subjects.filter((one) => hasFaults || !one?.facts?.warmsUpForDetection)
  const warmupMs = Math.max(...[options, ...warming].map((one) => one?.warmupMs ?? 0))
  if (options.isDefaultWarmup === true) return { ...options, warmupMs }
  if (warmupMs > options.warmupMs) {
    note(`Warning: members need --warmup ${writeDuration(warmupMs)} to reach their steady state.`)
  }
  return options
}

/** Leaves out the folders, which may move, and masks credentials. */
export function storedOptions(options: BlockRunOptions): Values {
  const { resultsDir: _r, tracesDir: _t, isDefaultWarmup: _w, jobs, ...rest } = options
  return storable({ ...rest, jobs: isParallel(options) ? jobs : undefined })
}

/**
 * Returns the options that must match when stored options are compared. The number of jobs may differ, but serial and
 * parallel runs cannot be mixed.
 */
export function decisiveOptions(stored: Values): Values {
  return { ...stored, jobs: stored['jobs'] === undefined ? 'serial' : 'parallel' }
}

/** Translates the options that earlier releases stored. */
export function upgradedOptions({ floor, crashes, ...rest }: Values): Values {
  return {
    ...rest,
    ...(floor !== undefined && { bareRtt: floor }),
    ...(typeof crashes === 'number' && { scenarioOptions: { crashes } }),
  }
}

type Question = {
  /** The metrics that decide the verdict; undefined for the scenario's defaults. */
  readonly metrics: readonly string[] | undefined
  readonly isNormalized?: boolean
  readonly hasLivePage?: boolean
}

const DISTORTION_REASON = "clusters that run at once distort each other's RTT and CPU use"

/** Refuses `--jobs` for questions that parallel runs cannot answer, before anything is built. */
export async function refuseParallel(
  options: Pick<BlockRunOptions, 'jobs' | 'scenario' | 'hosts' | 'updates'>,
  { metrics, isNormalized, hasLivePage }: Question,
): Promise<void> {
  if (!isParallel(options)) return
  if (options.hosts) refuse('--hosts: it cannot measure CPU shortage on other machines')
  if (hasLivePage) refuse('--ui: the live page shows one cluster')
  if (isNormalized) refuse(`--normalize: ${DISTORTION_REASON}`)
  if (options.scenario === 'steady') {
    const suggestion = 'Add --scenario crash to compare failure detection, or remove --jobs.'
    refuse(`the steady scenario: ${DISTORTION_REASON}`, suggestion)
  }
  const { crashMs } = await findScenario(options.scenario)
  const serialOnlyMetric = (
    metrics ?? usualMetrics(crashMs !== undefined, options.updates !== undefined)
  ).find((id) => needs(id, 'serial-runs'))
  if (serialOnlyMetric === undefined) return
  refuse(
    `the metric ${serialOnlyMetric}: ${DISTORTION_REASON}`,
    'Remove --jobs, or choose a metric such as detection.all or falsePositives.deaths with --primary (bisect: --metric).',
  )
}

function refuse(conflict: string, suggestion = 'Remove one of the two flags.'): never {
  throw new UserError(`--jobs cannot be used with ${conflict}`, { suggestion, exitCode: 2 })
}

/** Whether the program needs a warm-up even without faults, as a JVM does. */
export function startsSlowly({ warmupMs, facts }: MemberProgram): boolean {
  return !!warmupMs && !facts?.warmsUpForDetection
}
