/** What a bisection is asked to do, and who is told of its progress. */

import type { Metric } from '../../../analysis/figures/comparison/metrics.ts'
import type { Bisection, BisectionStep } from '../../../analysis/records/bisection.ts'
import type { BlockRunOptions } from '../blocks/block-run-options.ts'
import type { BlocksObserver } from '../blocks/measured-blocks.ts'
import type { SettingsFor } from '../building/side.ts'

export type BisectRequest = {
  /** Git refs. */
  readonly good: string
  readonly bad: string
  /** Where the repository is; the folder of this process by default. */
  readonly repositoryFolder?: string
  readonly metric: Metric
  /** The smallest change that matters, as a share. */
  readonly margin: number
  /** The most blocks that a commit gets. */
  readonly blocks: number
  readonly seed: number
  /** `resultsDir` and `tracesDir` are where the bisection gets its folders. */
  readonly runOptions: BlockRunOptions
  /** What members get that are no build of ours; their defaults when left out. */
  readonly settingsFor?: SettingsFor
  /** The bisection to go on with: its id or a beginning that no other id has, `latest`, or its folder. */
  readonly resumeFrom?: string
  readonly signal: AbortSignal
  readonly observer: BisectObserver
}

export interface BisectObserver extends BlocksObserver {
  /** A commit has its verdict, now or from an earlier time. */
  step(step: BisectionStep, bisection: Bisection): void
}
