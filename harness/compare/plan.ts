/**
 * What a comparison of two sides is asked (`Request`), and what it will measure (`Plan`). A plan comes from `new-plan.ts` or
 * `resume.ts`, before the first build. No code that follows a plan knows which of them made it.
 */
import type { StageName } from '../../analysis/compare/sections/checks.ts'
import { MARGINS } from '../../analysis/judgement/margins.ts'
import type { CompareOptions } from '../../analysis/records/comparison.ts'
import type { Revision } from '../building/checkout/revision.ts'
import type { CostSize } from '../cost/cost-cluster.ts'
import type { BlockRunOptions, Sizing } from '../measurements/block-run-options.ts'
import type { Deadline } from '../measurements/experiment/deadline.ts'
import type { Context } from '../measurements/experiment/engine.ts'
import type { SideName } from '../measurements/side-names.ts'
import type { SettingsRequest } from '../subjects/settings.ts'
import type { BlockSet } from './blocks/block-set.ts'

/** It chooses the stages. */
export type Question =
  /** No flag names one, so the cost is counted before the timings, where that is quick. */
  | { readonly kind: 'plain' }
  /** A flag such as `--scenario` or `--primary` asks for timings alone. */
  | { readonly kind: 'timed' }
  | { readonly kind: 'all'; readonly stages: Record<LaterStage, Timing>; readonly budgetMs: number }
  | { readonly kind: 'cost'; readonly size: CostSize; readonly bisectFlags: readonly string[] }

export type QuestionOf<Kind extends Question['kind']> = Extract<Question, { kind: Kind }>
export type LaterStage = Exclude<StageName, 'steady'>

/** The timed runs of one stage. */
export type Timing = {
  readonly runOptions: BlockRunOptions
  /** The options that are fitted to the subjects. Undefined outside the steady scenario. */
  readonly sizing: Sizing | undefined
  /** `--blocks`, or a time budget, whose `ms` is undefined for the default. With `--cost`, it limits the counted runs. */
  readonly limit:
    | { readonly kind: 'blocks'; readonly count: number }
    | { readonly kind: 'time'; readonly ms: number | undefined }
  /** It is `settled` if the blocks were planned by an earlier call. */
  readonly design:
    | { readonly state: 'open' }
    | { readonly state: 'settled'; readonly set: BlockSet }
}

export type Criteria = {
  readonly margin: number
  /** The share of RTT p50 that a ✓ must rule out. Undefined if that is the margin. */
  readonly bound: number | undefined
  /** The metrics that decide the verdict; undefined for the scenario's defaults. */
  readonly primary: readonly string[] | undefined
  readonly normalizeBy: CompareOptions['normalizeBy']
}

type GivenCriteria = { readonly [Key in keyof Criteria]?: Criteria[Key] | undefined }

interface Task extends Context, Timing {
  readonly question: Question
  readonly repositoryFolder: string
  /** For sides that are not builds of our agent. */
  readonly settings: SettingsRequest
  /** `--serial`. Cost runs and untimed trials then take turns too. */
  readonly isSerial: boolean
  /** Whether untimed trials may follow. */
  readonly explains: boolean
}

export type Request = Task & {
  /** An undefined base is the stored one, and an undefined candidate the working tree. */
  readonly base: string | undefined
  readonly candidate: string | undefined
  /** `if-possible`: unless the sides name stored results, or nothing says how to start the program. */
  readonly measure: 'always' | 'if-possible' | 'never'
  readonly criteria: GivenCriteria
  readonly seed: number | undefined
  /** The value of `--by`, for tables. */
  readonly by: string | undefined
}

export type Plan = Task & {
  readonly id: string
  readonly folder: string
  readonly seed: number
  readonly revisions: Readonly<Record<SideName, Revision>>
  readonly criteria: Criteria
  /** Whether the sides are measured even if they build the same program. */
  readonly measuresIdentical: boolean
  /** Identifies the noise floor of these runs. */
  readonly noiseKey: string
}

/** The first timed stage sets the deadline for all that follows, unless the number of blocks is fixed. */
export type PlanWithDeadline = Plan & { readonly deadline: Deadline | undefined }

export const DEFAULT_BLOCKS = 10
/** The timed stages of `--all` then take less than four minutes. */
export const ALL_BUDGET_MS = 180_000
export const STEADY_SHARE = 0.45

/** Stored blocks keep the margin as their bound if they were measured for that. */
export function criteriaFrom(given: GivenCriteria = {}, stored: GivenCriteria = given): Criteria {
  return {
    margin: given.margin ?? stored.margin ?? MARGINS.usual,
    bound: given.bound && stored.bound,
    primary: given.primary ?? stored.primary,
    normalizeBy: given.normalizeBy ?? stored.normalizeBy ?? 'none',
  }
}
