/** Reads what the stages of a measured comparison have stored, as the two sides to judge. */

import type { CostStage } from '../../analysis/compare/sections/cost-section.ts'
import { findingsOfCommits } from '../../analysis/metrics/commit-settings.ts'
import type { Explanation } from '../../analysis/records/explanation.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { describeRevision } from '../building/checkout/revision.ts'
import { interrupted } from '../machine/errors.ts'
import type { BlockRunOptions } from '../measurements/block-run-options.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import { holdsBlocks, type MeasuredBlocks, readBlocks, storedPlan } from './blocks/block-set.ts'
import type { BuiltSides } from './build-sides.ts'
import { readCostStage } from './cost-stage.ts'
import { withLongRuns } from './follow-leaks.ts'
import type { Plan } from './plan.ts'
import { type ComparedSide, type ComparedSides, measuredSides } from './sides.ts'
import { readStages } from './stages.ts'
import { storedExplanation } from './traced-trials/explain-sides.ts'

export type LocatedSides = {
  readonly sides: ComparedSides
  /** Absent for recorded runs and samples. */
  readonly blocks?: MeasuredBlocks
  readonly explanation?: Explanation | undefined
  /** The flame graph of a change that was counted just now. */
  readonly picture?: ProfileDiff | undefined
}

export async function locatedSides(blocks: MeasuredBlocks): Promise<LocatedSides> {
  const explanation = await storedExplanation(blocks.folder)
  return { sides: await sidesOf(blocks), blocks, explanation }
}

async function sidesOf(blocks: MeasuredBlocks): Promise<ComparedSides> {
  const sides = measuredSides(blocks)
  const { project } = (blocks.options ?? {}) as BlockRunOptions
  const cost = await readCostStage(blocks.folder, project)
  if (blocks.criteria?.stage !== 'steady') return withCounted(sides, cost, blocks)
  const stages = await withLongRuns(await readStages(blocks), blocks)
  return { ...sides, all: { stages, cost }, commits: bisectableCommits(blocks) }
}

/** What the folder has of a comparison that was interrupted before it timed a block. Throws if that is nothing. */
export async function interruptedSides(plan: Plan, { builds }: BuiltSides): Promise<LocatedSides> {
  const { id, folder, seed, revisions } = plan
  const stored = holdsBlocks(folder) ? await storedPlan(folder, folder) : undefined
  if (stored?.set.blocks.length) return await locatedSides(await readBlocks(stored))
  const cost = await readCostStage(folder, plan.runOptions.project)
  if (typeof cost !== 'object' || cost.runs.length === 0)
    throw interrupted('interrupted before a block was finished: there is nothing to compare yet')
  const sideOf = (side: SideName): ComparedSide => ({
    side: { label: describeRevision(revisions[side]), runs: [] },
    about: revisions[side].subject,
    stored: [],
  })
  const sides: ComparedSides = {
    base: sideOf('base'),
    candidate: sideOf('candidate'),
    design: 'interleaved',
    facts: [`seed ${seed}`, id],
    warnings: [],
    findings: findingsOfCommits(builds.base.executed, builds.candidate.executed),
    shortfall: `the comparison was interrupted before it timed round trips. Continue with swimbench compare --resume ${id}`,
    isSelf: false,
  }
  return { sides: withCounted(sides, cost, revisions) }
}

/** A candidate may be too slow or too broken to be counted, so a failure of the stage denies the ✓. */
export function withCounted(
  sides: ComparedSides,
  cost: CostStage | undefined,
  revisions: Plan['revisions'],
): ComparedSides {
  if (cost === undefined) return sides
  if (typeof cost === 'object')
    return { ...sides, counted: cost, commits: bisectableCommits(revisions) }
  const message = `the cost could not be counted: ${cost}`
  const finding: Finding = { code: 'stopped-early', message, advice: null }
  return { ...sides, findings: [...(sides.findings ?? []), finding] }
}

type Committed = { readonly commit: { readonly sha: string; readonly dirty: boolean } | null }

/** The arguments of `bisect`, if both sides are commits. */
export function bisectableCommits(
  sides: Readonly<Record<SideName, Committed>>,
): string[] | undefined {
  const commits = SIDES.map((side) => sides[side].commit).flatMap((commit) =>
    commit && !commit.dirty ? commit.sha.slice(0, 8) : [],
  )
  return commits.length === SIDES.length ? commits : undefined
}
