/** Reads what the stages of a measured comparison have stored, as the two sides to judge. */

import type { CostStage } from '../../analysis/compare/sections/cost-section.ts'
import { findingsOfCommits } from '../../analysis/metrics/commit-settings.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { BlockRunOptions } from '../measurements/block-run-options.ts'
import { describeRevision } from '../measurements/building/revision.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import type { MeasuredBlocks } from './blocks/block-set.ts'
import type { Begun, BuiltSides } from './blocks/measure-blocks.ts'
import { readCostStage } from './cost-stage.ts'
import { withLongRuns } from './follow-leaks.ts'
import { type ComparedSide, type ComparedSides, measuredSides } from './sides.ts'
import { readStages } from './stages.ts'

export async function sidesOf(blocks: MeasuredBlocks): Promise<ComparedSides> {
  const sides = measuredSides(blocks)
  const { project } = (blocks.options ?? {}) as BlockRunOptions
  const cost = await readCostStage(blocks.folder, project)
  if (blocks.criteria?.stage !== 'steady') return withCounted(sides, cost, blocks)
  const stages = await withLongRuns(await readStages(blocks), blocks)
  return { ...sides, all: { stages, cost }, commits: bisectableCommits(blocks) }
}

/** The sides of a comparison that was interrupted before its first block. Undefined if nothing was counted either. */
export async function untimedSides(
  begun: Begun,
  { builds }: BuiltSides,
  project: BlockRunOptions['project'],
): Promise<ComparedSides | undefined> {
  const cost = await readCostStage(begun.folder, project)
  if (typeof cost !== 'object' || cost.runs.length === 0) return undefined
  const sideOf = (side: SideName): ComparedSide => ({
    side: { label: describeRevision(begun[side]), runs: [] },
    about: begun[side].subject,
    stored: [],
  })
  const sides: ComparedSides = {
    base: sideOf('base'),
    candidate: sideOf('candidate'),
    design: 'interleaved',
    facts: [`seed ${begun.seed}`, begun.id],
    warnings: [],
    findings: findingsOfCommits(builds.base.executed, builds.candidate.executed),
    shortfall: `the comparison was interrupted before it timed round trips. Continue with swimbench compare --resume ${begun.id}`,
    isSelf: false,
  }
  return withCounted(sides, cost, begun)
}

/** A candidate may be too slow or too broken to be counted, so a failure of the stage denies the ✓. */
export function withCounted(
  sides: ComparedSides,
  cost: CostStage | undefined,
  begun: Begun,
): ComparedSides {
  if (cost === undefined) return sides
  if (typeof cost === 'object')
    return { ...sides, counted: cost, commits: bisectableCommits(begun) }
  const message = `the cost could not be counted: ${cost}`
  const finding: Finding = { code: 'cost-undecided', message, advice: null }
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
