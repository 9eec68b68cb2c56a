/**
 * The whole of `swimbench compare`, from what somebody names to a verdict on disk: the runs of both sides are
 * found or measured, judged, and written as a report.
 */

import type { ComparisonFindings } from '../../../analysis/reports/comparison/comparison-findings.ts'
import { ableToMeasure } from '../blocks/block-run-options.ts'
import { refuseParallel } from '../blocks/refuse-parallel.ts'
import { findSides } from './find-sides.ts'
import { type JudgeOptions, judgeSides } from './judge-sides.ts'
import { keepNoiseFloor } from './noise-floor.ts'
import { type CompareRequest, withStoredPlan } from './resume.ts'
import { type Destinations, type WrittenComparison, writeComparison } from './write-comparison.ts'

export type ComparisonResult = WrittenComparison & {
  readonly findings: ComparisonFindings
  /** There are fewer blocks than planned. */
  readonly isInterrupted: boolean
}

export async function compare(
  asked: CompareRequest,
  askedJudging: JudgeOptions,
  destinations: Destinations,
): Promise<ComparisonResult> {
  const { request, judging } = await withStoredPlan(asked, askedJudging)
  const { margin, primary, normalizeBy } = judging
  await refuseParallel(request.runOptions, {
    metrics: primary,
    isNormalized: normalizeBy !== 'none',
    hasLivePage: request.observer.spectator !== undefined,
  })
  const runOptions = ableToMeasure(request.runOptions, primary)
  const criteria = { margin, primary, normalizeBy }
  const { sides, folder, isInterrupted } = await findSides({ ...request, runOptions, criteria })
  const findings = await judgeSides(sides, folder, judging)
  const noise =
    sides.isSelf && !isInterrupted
      ? await keepNoiseFloor(judging.resultsDir, findings.comparison, sides.base.side, new Date())
      : undefined
  const written = await writeComparison(findings, noise, folder, destinations)
  return { ...written, findings, isInterrupted }
}
