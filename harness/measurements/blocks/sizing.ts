/**
 * Fits the runs of a steady-state comparison to its subjects: fast probes, enough members and samples, and both sides at
 * once. A discarded trial run shows what the subjects allow. Options that the user set are never changed.
 */
import { availableParallelism } from 'node:os'
import { hasNotConverged } from '../../../analysis/metrics/record-warnings.ts'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Context } from '../../experiment/engine.ts'
import type { Values } from '../../experiment/storage.ts'
import { busySettings } from '../../inspect/target/target-or-cluster.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import type { BlockRunOptions } from './block-run-options.ts'
import { type Rehearsal, type Sides, WARMING_UP, warmUp } from './run-blocks.ts'

/** The run options that the user left open. */
export type Sizing = readonly ('durationMs' | 'nodes' | 'bareRtt' | 'isDuet')[]

export type Sized = { readonly runOptions: BlockRunOptions; readonly blockMs: number }

/** Four members then give a p99 in five seconds. */
const PROBE_INTERVAL_MS = 50
const WARMUP_MS = 1000
const DURATION_MS_MIN = 5000
/** Unless a metric that the user named needs more. Beyond this, more blocks reduce the noise better than longer ones. */
const DURATION_MS_MAX = 10_000
const SAMPLES_WANTED = samplesFor('rtt.p99') * 1.05
const SAMPLES_SPARE = 1.25
/** Members that probe slowly get company, if they start quickly. */
const LARGER_NODES = 16
const SLOW_SAMPLES_PER_S = 20
const QUICK_SETUP_MS = 5000
/** Of all cores. Busier clusters would take CPU from each other. */
const DUET_CPU_SHARE_MAX = 0.25
const NOT_CONVERGED =
  'The members did not all see each other, and such runs are invalid. A program without gossip needs {peers} instead of {seeds} (in an adapter: member.peers).'

export function withFastProbes(settings: SettingsRequest = {}): SettingsRequest {
  return {
    ...settings,
    preferred: (subject) => busySettings(subject, PROBE_INTERVAL_MS, 'tracing'),
  }
}

/** The options before the subjects have been tried. `settings` are those for both sides. */
export function beforeSizing(
  options: BlockRunOptions,
  sizing: Sizing,
  { preferred, ...settings }: SettingsRequest = {},
): BlockRunOptions {
  const fast = { ...settings, preferred: { probeIntervalMs: PROBE_INTERVAL_MS } }
  return {
    ...options,
    isSized: true,
    ...(preferred !== undefined && { protocol: chooseSettings(swimbench, fast).protocol }),
    ...(options.isDefaultWarmup === true && { warmupMs: WARMUP_MS }),
    ...(sizing.includes('bareRtt') && { bareRtt: false }),
    ...(sizing.includes('isDuet') && { isDuet: true }),
  }
}

/** The choices of a stored measurement, for resuming or reusing it. */
export function asSizedBefore(
  options: BlockRunOptions,
  sizing: Sizing,
  stored: Values,
): BlockRunOptions {
  return { ...options, ...Object.fromEntries(sizing.map((key) => [key, stored[key]])) }
}

/** `metrics`: those that the user named, which must have their samples. */
export async function sizeRuns(
  sides: Sides,
  sizing: Sizing,
  metrics: readonly string[],
  context: Context,
): Promise<Sized> {
  const note = (text: string): void => context.observer.note(text)
  const attempt = (runOptions: BlockRunOptions) =>
    warmUp({ ...sides, runOptions }, context).catch((error: unknown) => {
      if (!(error instanceof UserError) || context.signal.aborted) throw error
    })
  note(WARMING_UP)
  let options = sides.runOptions
  let tried = options.isDuet ? await attempt(options) : undefined
  if (tried === undefined || isTooBusy(tried)) {
    const reason = tried ? 'use too much CPU to run at once' : 'failed when they ran at once'
    options = { ...options, isDuet: undefined }
    tried = await warmUp({ ...sides, runOptions: options }, context)
    if (sides.runOptions.isDuet && !context.signal.aborted)
      note(`The two clusters ${reason}, so they take turns.`)
  }
  if (tried.records.some(hasNotConverged) && !context.signal.aborted)
    context.observer.note({ text: NOT_CONVERGED, tone: 'attention' })
  const isSlow = rateOf(tried) < SLOW_SAMPLES_PER_S && tried.setupMs < QUICK_SETUP_MS
  if (sizing.includes('nodes') && isSlow && !context.signal.aborted) {
    const larger = { ...options, nodes: LARGER_NODES }
    const again = await attempt(larger)
    const hasFormed = again?.records.every(({ convergenceS }) => convergenceS !== null)
    if (again && hasFormed && rateOf(again) > 2 * rateOf(tried) && !isTooBusy(again)) {
      note(`Members probe slowly, so each cluster has ${LARGER_NODES}; --nodes sets another size.`)
      ;[options, tried] = [larger, again]
    }
  }
  if (context.signal.aborted) throw interrupted('interrupted before anything was measured')
  if (sizing.includes('durationMs'))
    options = { ...options, durationMs: durationFor(rateOf(tried), metrics) }
  const blockMs = tried.setupMs + (options.isDuet ? 1 : 2) * (options.warmupMs + options.durationMs)
  return { runOptions: options, blockMs }
}

/** RTT samples per second of the side that has fewer. */
function rateOf({ records }: Rehearsal): number {
  const rates = records.map(({ rtt, durationS }) => (rtt?.count ?? 0) / (durationS || 1))
  return rates.length === 0 ? 0 : Math.min(...rates)
}

function isTooBusy({ records }: Rehearsal): boolean {
  const coresOf = ({ cpu, config }: RunRecord): number => (cpu.perAgent ?? 0) * config.nodes
  const cores = records.reduce((sum, record) => sum + coresOf(record), 0)
  return cores > DUET_CPU_SHARE_MAX * availableParallelism()
}

export function durationFor(samplesPerS: number, metrics: readonly string[]): number {
  if (samplesPerS === 0) return DURATION_MS_MAX
  const timeFor = (samples: number): number => 1000 * Math.ceil(samples / samplesPerS)
  const named = metrics.map((id) => timeFor(samplesFor(id) * SAMPLES_SPARE))
  return Math.max(DURATION_MS_MIN, Math.min(DURATION_MS_MAX, timeFor(SAMPLES_WANTED)), ...named)
}
