/** The two sides that a comparison judges. They come from interleaved blocks, recorded runs or plain samples. */

import type { StageResult } from '../../analysis/compare/judgement/decide-comparison.ts'
import type { CostStage } from '../../analysis/compare/sections/cost-section.ts'
import type { Stages } from '../../analysis/compare/sections/judge-sections.ts'
import type { FailureCounts } from '../../analysis/judgement/failures/failed-runs.ts'
import type {
  CompareOptions,
  Comparison,
  Side,
  SideFinding,
} from '../../analysis/records/comparison.ts'
import type { InvalidRuns } from '../../analysis/records/cpu-delay.ts'
import type { Explanation } from '../../analysis/records/explanation.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { Quantity } from '../../analysis/records/quantity.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { describeRevision, type Revision } from '../building/checkout/revision.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import type { StoredRun } from '../store/store.ts'
import type { MeasuredBlocks } from './blocks/block-set.ts'

export type ComparedSide = {
  readonly side: Side
  /** For example `10 runs of commit a1b2c3d4`. */
  readonly about: string
  /** The same runs in the same order; empty for plain samples. */
  readonly stored: readonly StoredRun[]
}

export type ComparedSides = {
  readonly base: ComparedSide
  readonly candidate: ComparedSide
  readonly design: CompareOptions['design']
  /** How the runs were measured. */
  readonly facts: readonly string[]
  readonly warnings: readonly Finding[]
  readonly invalidRuns?: InvalidRuns
  /** Findings about the sides' programs. */
  readonly findings?: readonly SideFinding[]
  /** Absent for plain samples. */
  readonly failures?: FailureCounts
  /** Explains why there are too few valid runs or no primary metrics, if that is the case. */
  readonly shortfall?: string | undefined
  /** The metrics of plain samples. */
  readonly metrics?: readonly Quantity[]
  /** For files with several series: the metrics that decide the verdict by default, of which there can be any number. */
  readonly primary?: readonly string[]
  /** Those among them that need not be shown equivalent. */
  readonly incidental?: readonly string[]
  /** The timed runs of `--all`. */
  readonly workloads?: Stages
  /** The runs that were counted beside the timed ones, or why there are none. */
  readonly counted?: CostStage | undefined
  /** The flame graph of a change that was counted just now. */
  readonly picture?: ProfileDiff | undefined
  /** What the tracing found. */
  readonly explanation?: Explanation | undefined
  /** The result of a question that times nothing: `--cost`, or two builds of one program. */
  readonly rows?: Rows
  /** The arguments of `bisect`, if both sides are commits. */
  readonly commits?: readonly string[] | undefined
  readonly plannedBlocks?: number
  readonly plan?: MeasuredBlocks
  /** Both sides are the same build, as in an A/A test. */
  readonly isSelf: boolean
  /** This command has measured nothing. */
  readonly isStored?: true
}

/** The judged measurements, and what each stage has found beside them. `decideComparison` takes both. */
export type Rows = { readonly values: Comparison; readonly stages: readonly StageResult[] }

/** Two revisions before their first stage. */
export function sidesWithoutRuns(revisions: Readonly<Record<SideName, Revision>>): ComparedSides {
  const emptySide = (revision: Revision): ComparedSide => ({
    side: { label: describeRevision(revision), runs: [] },
    about: revision.subject,
    stored: [],
  })
  return {
    base: emptySide(revisions.base),
    candidate: emptySide(revisions.candidate),
    design: 'interleaved',
    facts: [],
    warnings: [],
    commits: bisectableCommits(revisions),
    isSelf: false,
  }
}

type Committed = { readonly commit: { readonly sha: string; readonly dirty: boolean } | null }

export function bisectableCommits(
  sides: Readonly<Record<SideName, Committed>>,
): string[] | undefined {
  const commits = SIDES.map((side) => sides[side].commit).flatMap((commit) =>
    commit && !commit.dirty ? commit.sha.slice(0, 8) : [],
  )
  return commits.length === SIDES.length ? commits : undefined
}
