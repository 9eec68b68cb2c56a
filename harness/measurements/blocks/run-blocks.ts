/** The trials of an interleaved measurement. A block is one run of each side, so that drift affects both. */

import { join } from 'node:path'
import { ABSENT, formatDuration } from '../../../analysis/formatting/format.ts'
import { METRICS, usualMetrics } from '../../../analysis/metrics/comparison/metrics.ts'
import { failureOf } from '../../../analysis/metrics/invalid-runs.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { type Context, runPlan } from '../../experiment/engine.ts'
import { clusterExecutor } from '../../experiment/executors.ts'
import { type Position, roughly, type StepView } from '../../experiment/progress.ts'
import {
  adviceFor,
  balancedPairs,
  seedOf,
  type Trial,
  type TrialResult,
} from '../../experiment/trial.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { writeStored } from '../../records/store/json-files.ts'
import { BLOCKS_FILE } from '../../records/store/recorded-folders.ts'
import { withCommonRttSource } from '../../subjects/common-rtt-source.ts'
import { UnmeasurableError } from '../building/build-checkout.ts'
import { describeRevision } from '../building/revision.ts'
import type { Build } from '../building/side.ts'
import { type BlockRunOptions, isParallel } from './block-run-options.ts'
import { type BlockSet, type MeasuredBlock, readBlocks, SIDES, type SideName } from './block-set.ts'
import { reasonToStop } from './stopping.ts'

/** `runBlocks` adds finished blocks to `set`. */
export type Pairing = {
  readonly set: BlockSet
  readonly folder: string
  readonly tracesDir: string
  readonly builds: Readonly<Record<SideName, Build>>
  readonly runOptions: BlockRunOptions
  /** The id to pass to --resume. */
  readonly id: string
  isWarm?: boolean
}

export type Sides = Pick<Pairing, 'builds' | 'runOptions'>

/** The records of a discarded block, and the time that it spent on starting and stopping. */
export type Rehearsal = { readonly records: readonly RunRecord[]; readonly setupMs: number }

type BlockTrial = Trial & { readonly block: number; readonly arm: SideName }

/** Long enough for files to be cached and the CPU to reach its speed. */
const WARM_UP_RUN_MS = 2000
export const WARMING_UP = 'Warming up with one discarded run of each build.'
const WIDE_COLUMNS = 112
const COLUMN_TITLES: Readonly<Record<string, string>> = {
  'rtt.p50': 'p50',
  'rtt.p99': 'p99',
  'detection.first': 'seen',
  'detection.all': 'full',
}
const NO_RTT =
  'This implementation reports no RTTs. Use --scenario crash to compare failure detection instead.'

export function blockTrials(
  { builds, runOptions }: Sides,
  count: number,
  seed: number,
): BlockTrial[][] {
  const programs = SIDES.map((side) => builds[side].program)
  // Other programs need a host each, and then our agent must not have a shorter path.
  const needsHosts = programs.some(({ isOurs }) => !isOurs)
  return balancedPairs<SideName>(...SIDES, count, seed).map((order, index) =>
    order.map((arm, place) => ({
      name: `block-${String(index + 1).padStart(2, '0')}-${arm}`,
      label: `block ${index + 1}, ${arm}`,
      block: index + 1,
      arm,
      options: {
        ...runOptions,
        ...builds[arm].settings,
        ...(needsHosts && { network: 'virtual' }),
        program: withCommonRttSource(builds[arm].program, programs),
        seed: seedOf(seed, index + 1),
        ...(runOptions.isSized && { phasePosition: runOptions.isDuet && place === 1 ? 1 : 0 }),
      },
    })),
  )
}

/**
 * Measures the missing blocks among the first `count`, unless a sequential plan stops before. If the runs of a side stay
 * invalid, it stops, sets `abandoned` and returns the last of them. If they keep failing, it throws.
 */
export async function runBlocks(
  pairing: Pairing,
  count: number,
  context: Context,
): Promise<TrialResult | undefined> {
  const { set, folder, tracesDir, runOptions } = pairing
  const groups = blockTrials(pairing, count, set.seed)
  const showsStored = pairing.isWarm !== true
  delete set.abandoned
  await writeStored(folder, BLOCKS_FILE, set)
  await using executor = context.executor ?? clusterExecutor(runOptions.jobs)
  const complete = set.blocks.filter(({ base, candidate }) => base && candidate).length
  if (!pairing.isWarm && complete < count && set.stopped === undefined) {
    // Only RTT and CPU use depend on a warm machine.
    if (!isParallel(runOptions)) {
      context.observer.note(WARMING_UP)
      await warmUp(pairing, { ...context, executor })
    }
    pairing.isWarm = true
  }
  let hasWarned = false
  let invalid: TrialResult | undefined
  const stop = new AbortController()
  const [startedAtMs, countBefore] = [performance.now(), set.blocks.length]
  const stopIfDone = async (): Promise<void> => {
    if (set.sequential === undefined) return
    const { blocks } = await readBlocks(pairing)
    const elapsedMs = performance.now() - startedAtMs
    const blockMs = elapsedMs / Math.max(1, blocks.length - countBefore)
    set.stopped = reasonToStop(set, { blocks, elapsedMs, blockMs })
    if (set.stopped === undefined) return
    await writeStored(folder, BLOCKS_FILE, set)
    stop.abort()
  }
  if (set.stopped !== undefined) stop.abort()
  const finished = async (results: readonly TrialResult<BlockTrial>[], position: Position) => {
    const lost = results.filter(({ isGivenUp, problem }) => isGivenUp && problem)
    const failed = lost.find(({ problem }) => problem?.kind === 'failed')
    invalid ??= failed ? undefined : lost[0]
    if (invalid !== undefined) {
      set.abandoned = `the runs of the ${invalid.trial.arm} stayed invalid (${invalid.problem?.message})`
      stop.abort()
    }
    const block = await saveBlock(pairing, results)
    if (failed !== undefined) throw givenUp(failed, pairing.id)
    const hasNoRtt = results.some(
      ({ record }) => record?.rtt === null && !record.parallel && record.detection.length === 0,
    )
    if (hasNoRtt && !hasWarned) context.observer.note({ text: NO_RTT, tone: 'attention' })
    hasWarned ||= hasNoRtt
    const isStored = results.every((result) => result.isStored)
    // Stored blocks are judged once, when the last of them has been shown.
    if (invalid === undefined && position.finished >= countBefore && !stop.signal.aborted)
      await stopIfDone()
    return isStored && !showsStored
      ? undefined
      : blockRow(
          block,
          { ...position, ...(set.stopped && { leftMs: 0 }) },
          set.sequential?.alpha !== undefined,
        )
  }
  const isTogether = runOptions.isDuet
  const plan = { groups, isTogether, resultsDir: folder, tracesDir, reuses: true, finished }
  const signal = AbortSignal.any([context.signal, stop.signal])
  await runPlan(plan, { ...context, signal, executor })
  return invalid
}

/** One discarded run of each build, so that the first block is like the others. */
export async function warmUp(sides: Sides, context: Context): Promise<Rehearsal> {
  const { builds, runOptions } = sides
  await using scratch = await temporaryFolder()
  await using opened = new AsyncDisposableStack()
  const executor = context.executor ?? opened.use(clusterExecutor())
  const durationMs = Math.min(WARM_UP_RUN_MS, runOptions.durationMs)
  const records: RunRecord[] = []
  const startedAtMs = performance.now()
  const trials = blockTrials(sides, 1, 0)
    .flat()
    .map(({ options, ...trial }) => {
      return {
        ...trial,
        name: `warm-up-${trial.arm}`,
        label: `warm-up, ${trial.arm}`,
        options: { ...options, durationMs, bareRtt: false },
      }
    })
  await runPlan(
    {
      groups: [trials],
      isTogether: runOptions.isDuet,
      resultsDir: join(scratch.path, 'results'),
      tracesDir: join(scratch.path, 'traces'),
      reuses: false,
      problemOf({ record, error }, { arm }) {
        // The blocks deal with a busy machine, which is no fault of the build.
        if ((!error && record?.outcome === 'complete') || record?.cpuDelay?.isShort) return
        const reason = error?.message ?? (record && failureOf(record))
        const message = `${describeRevision(builds[arm].revision)} cannot be measured: ${reason}`
        throw new (arm === 'base' ? UserError : UnmeasurableError)(message)
      },
      finished: (results) => void records.push(...results.flatMap(({ record }) => record ?? [])),
    },
    { ...context, executor },
  )
  const measuredMs = (runOptions.isDuet ? 1 : 2) * (runOptions.warmupMs + durationMs)
  return { records, setupMs: Math.max(0, performance.now() - startedAtMs - measuredMs) }
}

async function saveBlock(
  { set, folder }: Pairing,
  results: readonly TrialResult<BlockTrial>[],
): Promise<MeasuredBlock> {
  const { block, arm: first } = (results[0] as TrialResult<BlockTrial>).trial
  const [base, candidate] = SIDES.map(
    (side) => results.find(({ trial, problem }) => trial.arm === side && !problem)?.record,
  )
  const before = set.blocks.find((one) => one.block === block)
  const failures = results.flatMap(({ trial, rejected }) =>
    rejected.flatMap(({ kind, message }) =>
      kind === 'failed' ? `${trial.label}: ${message}` : [],
    ),
  )
  const common = { block, first, problems: [...(before?.problems ?? []), ...failures] }
  const entry = { ...common, base: base?.id ?? null, candidate: candidate?.id ?? null }
  set.blocks = [...set.blocks.filter((one) => one !== before), entry].sort(
    (a, b) => a.block - b.block,
  )
  await writeStored(folder, BLOCKS_FILE, set)
  return { ...common, base, candidate }
}

function givenUp(lost: TrialResult<BlockTrial>, id: string): UserError {
  const { trial, problem } = lost
  const suggestion =
    `${adviceFor(lost) ?? ''} Finished blocks are saved. Continue with --resume ${id}.`.trim()
  // A bisection skips a commit that is at fault itself.
  const Failure = trial.arm === 'candidate' ? UnmeasurableError : UserError
  return new Failure(`2 blocks in a row failed: ${trial.label}: ${problem?.message}`, {
    suggestion,
  })
}

/** Shows no verdict: stopping by hand on a pleasing interim result finds differences that do not exist. */
export function blockRow(
  { block, first, base, candidate }: MeasuredBlock,
  { planned, leftMs }: Position,
  mayStopEarly = false,
): StepView {
  const hasCrashes = [base, candidate].some((run) => (run?.detection.length ?? 0) > 0)
  const ids = !hasCrashes && (base ?? candidate)?.parallel ? [] : usualMetrics(hasCrashes)
  const row = (number: string, side: string, cells: string[], ...rest: string[]): string =>
    [number.padEnd(7), side.padEnd(9), ...cells.map((cell) => cell.padStart(12)), ...rest].join(
      '  ',
    )
  const left = leftMs > 0 ? [`${mayStopEarly ? '≤ ' : ''}${roughly(leftMs)}`] : []
  return {
    line(columns) {
      const metrics = METRICS.filter(({ id }) => ids.includes(id)).slice(
        0,
        columns >= WIDE_COLUMNS ? 2 : 1,
      )
      const titles = metrics.flatMap(({ id }) => [
        `base ${COLUMN_TITLES[id]}`,
        `cand. ${COLUMN_TITLES[id]}`,
        'change',
      ])
      const heading = row('block', 'first', titles, 'left')
      const number = `${block}/${planned}`
      if (!base || !candidate)
        return { heading, row: row(number, first, [], 'incomplete', ...left) }
      const cells = metrics.flatMap(({ of }) => {
        const [before, after] = [of(base), of(candidate)]
        const change = before && after ? 100 * (after / before - 1) : undefined
        const text =
          change === undefined
            ? ABSENT
            : `${change < 0 ? '−' : '+'}${Math.abs(change).toFixed(1)} %`
        return [formatDuration(before), formatDuration(after), text]
      })
      return { heading, row: row(number, first, cells, ...left) }
    },
  }
}
