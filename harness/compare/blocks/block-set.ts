/**
 * An interleaved measurement on disk. `blocks.json` has its plan and finished blocks, and each run has a folder beside
 * it.
 */

import { join } from 'node:path'
import { z } from 'zod'
import { runValues } from '../../../analysis/compare/judgement/run-values.ts'
import { requiredMetrics, STAGES } from '../../../analysis/compare/sections/checks.ts'
import { errorShareOf } from '../../../analysis/compare/sections/judge-sections.ts'
import type { FailureCounts } from '../../../analysis/judgement/failures/failed-runs.ts'
import { countFailures } from '../../../analysis/judgement/failures/run-failures.ts'
import {
  defaultPrimary,
  findingsOfDiscarded,
  outcomesOf,
  type SideRuns,
} from '../../../analysis/judgement/findings/assess-sides.ts'
import { countInvalid } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import type { RunValues, SideFinding } from '../../../analysis/records/comparison.ts'
import type { InvalidRuns } from '../../../analysis/records/cpu-delay.ts'
import { commit } from '../../../analysis/records/environment.ts'
import { executed } from '../../../analysis/records/executed.ts'
import { type FailedRun, failedRun } from '../../../analysis/records/failures.ts'
import { lastRunRtt } from '../../../analysis/records/run-footprint.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Revision } from '../../building/checkout/revision.ts'
import { upgradedOptions } from '../../measurements/block-run-options.ts'
import { readAttempt } from '../../measurements/experiment/storage.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { readPlan } from '../../store/json-files.ts'
import {
  BLOCKS_FILE,
  findMeasurement,
  holding,
  recordedFolders,
} from '../../store/recorded-folders.ts'
import { resolveRun, runFolders } from '../../store/store.ts'

const revision = z.object({
  name: z.string(),
  commit,
  checkout: z.string(),
  subject: z.string(),
})

const blockEntry = z.object({
  /** Counts from 1. */
  block: z.number().int().positive(),
  first: z.enum(SIDES),
  /** Run folders; null if that side has no usable run. */
  base: z.string().nullable(),
  candidate: z.string().nullable(),
  /** Why runs failed, even if a later attempt succeeded. */
  problems: z.array(z.string()),
  /** A run was short of CPU, and counts because the other side was affected too. */
  isShortOfCpu: z.literal(true).optional(),
  /** By how much the gaps to other clusters' probes have multiplied each run's median RTT. Only if blocks overlapped. */
  gapFactors: z
    .object({ base: z.number().positive(), candidate: z.number().positive() })
    .optional(),
})

const warmUpRun = z.object({
  side: z.enum(SIDES),
  failure: failedRun.nullable(),
  /**
   * The clusters failed only when they ran simultaneously, so the failure is reported but not attributed to this side.
   */
  isConflict: z.literal(true).optional(),
})

const blockSet = z.object({
  schemaVersion: z.literal(1),
  id: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/),
  startedAt: z.iso.datetime(),
  seed: z.number().int().nonnegative(),
  planned: z.number().int().positive(),
  base: revision,
  candidate: revision,
  /** What each side ran. Absent in files of earlier releases. */
  executed: z.object({ base: executed.optional(), candidate: executed.optional() }).optional(),
  options: z.record(z.string(), z.unknown()).transform(upgradedOptions),
  /** How to judge the result. Older files and bisections do not have it. */
  criteria: z
    .object({
      margin: z.number().positive(),
      /** The share of RTT p50 that a ✓ must rule out, if that is not the margin. */
      bound: z.number().positive().optional(),
      primary: z.array(z.string()).readonly().optional(),
      normalizeBy: z.enum(['none', 'bare-rtt']),
      /** Set if the blocks are a stage of `compare --all`. */
      stage: z.enum(STAGES).optional(),
    })
    .optional(),
  /** The median RTT of the last `run` of this command, and its commit if that had no changes. */
  lastRun: lastRunRtt.optional(),
  /** The settings of each side that is not a build of our agent. `turned` lists those that the user set. */
  settings: z
    .record(
      z.string(),
      z.looseObject({ protocol: z.record(z.string(), z.unknown()), turned: z.array(z.string()) }),
    )
    .optional(),
  /**
   * Absent if the user fixed the number of blocks. With several looks (interim analyses), `alpha` is the significance
   * level of each.
   */
  sequential: z
    .object({
      looks: z.array(z.number().int().positive()).readonly(),
      alpha: z.number().positive().optional(),
      budgetMs: z.number().positive().optional(),
    })
    .optional(),
  /** The time of the last round, divided by its blocks. */
  msPerBlock: z.number().optional(),
  /** The most blocks that measure at the same time. Default: 1. */
  blocksAtOnce: z.number().int().positive().optional(),
  /**
   * Why a sequential measurement ended. Any measurement is `decided` when the candidate is blamed for failures. Only 0.11.0
   * stopped before the verdict, as `answered`.
   */
  stopped: z.enum(['decided', 'answered', 'budget', 'unmeasurable']).optional(),
  blocks: z.array(blockEntry),
  /** The runs of first rounds that were set aside, if any of them failed. Their records are not kept. */
  warmUps: z.array(warmUpRun).readonly().optional(),
  /** Why the measurement was last stopped early: the runs of a side stayed invalid. */
  abandoned: z.string().optional(),
})

export type BlockSet = z.infer<typeof blockSet>
export type WarmUpRun = z.infer<typeof warmUpRun>
export type StoredBlocks = { readonly folder: string; readonly set: BlockSet }

/** One run of each side. A side without a usable run is undefined, and makes the block incomplete. */
export type MeasuredBlock = Omit<BlockSet['blocks'][number], SideName> &
  Readonly<Record<SideName, RunRecord | undefined>>

export type MeasuredBlocks = Omit<BlockSet, 'blocks'> & {
  readonly folder: string
  readonly outcome: 'complete' | 'interrupted'
  readonly blocks: readonly MeasuredBlock[]
  readonly invalidRuns: InvalidRuns
  /** One entry for each attempt that counts in `failures`. */
  readonly outcomes: Readonly<Record<SideName, readonly (FailedRun | null)[]>>
  readonly failures: FailureCounts
  readonly ofDiscarded?: readonly SideFinding[]
}

/** The usable runs of one side, each with its values and its place in the measurement. */
export function runsOf(
  blocks: readonly MeasuredBlock[],
  side: SideName,
): { readonly record: RunRecord; readonly values: RunValues }[] {
  return blocks.flatMap(({ block, first, gapFactors, [side]: record }) => {
    if (record === undefined) return []
    const values = runValues(record, { block, order: first === side ? 'first' : 'second' })
    return [{ record, values: { ...values, ...(gapFactors && { gapFactor: gapFactors[side] }) } }]
  })
}

export function isComplete(block: Readonly<Record<SideName, unknown>>): boolean {
  return SIDES.every((side) => block[side])
}

/** Whether clusters failed when they ran at the same time, but not when fewer did. */
export function hadConflict({ warmUps = [] }: Pick<BlockSet, 'warmUps'>): boolean {
  return warmUps.some(({ isConflict }) => isConflict)
}

export function mayStopEarly(sequential: BlockSet['sequential']): boolean {
  return sequential?.alpha !== undefined || (sequential?.looks.length ?? 0) > 1
}

/** Whether the measurement ends after two rounds, unless something hints at a change. */
export function isShort({
  criteria,
  sequential,
}: Partial<Pick<BlockSet, 'criteria' | 'sequential'>>): boolean {
  const isLeftToUs = sequential?.alpha !== undefined && sequential.budgetMs === undefined
  return isLeftToUs && criteria?.bound !== undefined && criteria.primary === undefined
}

export const holdsBlocks = holding(BLOCKS_FILE)

/** `name` is an id, a unique prefix, `latest` or a folder. */
export async function storedPlan(name: string, resultsDir: string): Promise<StoredBlocks> {
  const folder = await findMeasurement(name, resultsDir, BLOCKS_FILE)
  return { folder, set: await readPlan(join(folder, BLOCKS_FILE), blockSet) }
}

/** Earlier releases accepted invalid runs into blocks. Those are left out here. */
export async function readBlocks({ folder, set }: StoredBlocks): Promise<MeasuredBlocks> {
  const runs = await attemptsIn({ folder, set })
  const command = commandOf(set)
  const readUsableRun = async (
    name: string | null,
    acceptsShortage = false,
  ): Promise<RunRecord | undefined> => {
    if (name === null) return undefined
    const record = runs.get(name) ?? (await resolveRun(join(folder, name), folder)).record
    const { problem } = useOfRun(record, command, acceptsShortage ? ['short-of-cpu'] : [])
    return problem === undefined ? record : undefined
  }
  const blocks: MeasuredBlock[] = []
  for (const one of set.blocks) {
    const [base, candidate] = await Promise.all(
      SIDES.map((side) => readUsableRun(one[side], one.isShortOfCpu)),
    )
    blocks.push({ ...one, base, candidate })
  }
  const { planned, abandoned, stopped } = set
  const hasEnded = abandoned !== undefined || stopped !== undefined || blocks.length >= planned
  const usedRunIds = new Set(blocks.flatMap((block) => SIDES.map((side) => block[side]?.id)))
  const invalidRuns = countInvalid(
    [...runs.values()].map((record) =>
      usedRunIds.has(record.id) ? undefined : useOfRun(record, command).problem,
    ),
  )
  const runsOfSide = (side: SideName): SideRuns => ({
    attempts: [...runs].flatMap(([id, record]) => (id.split('-')[2] === side ? record : [])),
    compared: comparedRuns(blocks)[side],
  })
  const sides = { base: runsOfSide('base'), candidate: runsOfSide('candidate') }
  const ofBlocks = outcomesOf(sides, {
    command,
    primary: primaryMetrics(set, blocks),
    isPaired: true,
  })
  const withWarmUps = (side: SideName): (FailedRun | null)[] => [
    ...ofBlocks[side],
    ...(set.warmUps ?? []).flatMap((one) =>
      one.side === side && !one.isConflict ? [one.failure] : [],
    ),
  ]
  const outcomes = { base: withWarmUps('base'), candidate: withWarmUps('candidate') }
  return {
    ...set,
    folder,
    blocks,
    invalidRuns,
    outcomes,
    ofDiscarded: findingsOfDiscarded(sides),
    failures: {
      base: countFailures(outcomes.base),
      candidate: countFailures(outcomes.candidate),
      ...(set.criteria?.stage && { errorShare: errorShareOf(set.criteria.stage) }),
    },
    outcome: hasEnded ? 'complete' : 'interrupted',
  }
}

/** Blocks that a bisection measures have no criteria of their own. */
export function commandOf({ criteria }: Pick<BlockSet, 'criteria'>): 'compare' | 'bisect' {
  return criteria === undefined ? 'bisect' : 'compare'
}

/** A measurement is judged after every block, so each record is read only once. */
const attemptCache = new WeakMap<BlockSet, Map<string, RunRecord>>()

/** Every readable attempt, by its folder name and in that order. */
async function attemptsIn({ folder, set }: StoredBlocks): Promise<Map<string, RunRecord>> {
  const attempts = new Map<string, RunRecord>()
  for (const name of await runFolders(folder)) {
    const record = attemptCache.get(set)?.get(name) ?? (await readAttempt(folder, name))
    if (record !== undefined) attempts.set(name, record)
  }
  attemptCache.set(set, attempts)
  return attempts
}

export function primaryMetrics(
  { criteria }: Pick<BlockSet, 'criteria'>,
  blocks: readonly MeasuredBlock[],
): readonly string[] {
  // CPU time is measured in every steady run, so it cannot show that a side has stopped probing.
  if (criteria?.stage) return requiredMetrics(criteria.stage).slice(0, 1)
  return criteria?.primary ?? defaultPrimary(comparedRuns(blocks))
}

/** The runs of the complete blocks, in the same order on both sides. */
export function comparedRuns(blocks: readonly MeasuredBlock[]): Record<SideName, RunRecord[]> {
  const ofSide = (side: SideName): RunRecord[] =>
    blocks.filter(isComplete).flatMap((block) => block[side] ?? [])
  return { base: ofSide('base'), candidate: ofSide('candidate') }
}

/** The newest finished measurement of two commits. */
export async function findMeasuredBlocks(
  resultsDir: string,
  [base, candidate]: readonly [Revision, Revision],
): Promise<MeasuredBlocks | undefined> {
  for (const name of (await recordedFolders(resultsDir, holdsBlocks)).toReversed()) {
    // A broken plan is reported only when the user names that measurement.
    const stored = await storedPlan(join(resultsDir, name), resultsDir).catch(() => undefined)
    if (stored === undefined) continue
    const { set } = stored
    const isFinished = set.stopped
      ? set.stopped !== 'unmeasurable'
      : set.blocks.length >= set.planned
    if (set.abandoned !== undefined || !isFinished) continue
    const hasCommits =
      set.base.checkout === base.checkout && set.candidate.checkout === candidate.checkout
    if (hasCommits) return readBlocks(stored)
  }
  return undefined
}
