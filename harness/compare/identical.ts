/** The result for two commits that build the same program. Nothing is measured, so its metrics have no values. */

import { spreadOf } from '../../analysis/compare/metrics/compare-metric.ts'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { decisionOf } from '../../analysis/compare/report/comparison-verdict.ts'
import { METRICS } from '../../analysis/metrics/catalogue.ts'
import {
  type Comparison,
  type MetricComparison,
  SECTION_NAMES,
} from '../../analysis/records/comparison.ts'
import { evidenceFor } from '../../analysis/records/evidence.ts'
import type { Quantity } from '../../analysis/records/quantity.ts'
import { changedPaths } from '../measurements/building/identical-builds.ts'
import { findingsOfIgnored } from '../measurements/building/ignored-files.ts'
import { describeRevision } from '../measurements/building/revision.ts'
import type { Build } from '../measurements/building/side.ts'
import type { SideName } from '../measurements/side-names.ts'

export type Question = Pick<Comparison['options'], 'margin' | 'seed'> & {
  readonly primary?: readonly string[] | undefined
  /** Set by `--all`. */
  readonly hasSections?: boolean
}

const SAME_PROGRAM = 'both commits build the same program'

export function identicalReportInput(
  builds: Readonly<Record<SideName, Build>>,
  { margin, seed, primary = [], hasSections }: Question,
): ComparisonReportInput {
  const labelOf = (side: SideName): string => describeRevision(builds[side].revision)
  const sideOf = (side: SideName) => ({ label: labelOf(side), runs: [] })
  const aboutOf = (side: SideName) => ({
    label: labelOf(side),
    about: builds[side].revision.subject,
  })
  const sections = [...SECTION_NAMES, 'cost' as const].map((name) => ({
    name,
    verdict: 'equivalent' as const,
    summary: SAME_PROGRAM,
  }))
  const primaryMetrics = primary.flatMap((id) => METRICS.filter((one) => one.id === id))
  // `--cost` has no primary metric, and no others either.
  const otherMetrics = primary.length > 0 ? METRICS.filter(({ id }) => !primary.includes(id)) : []
  const isIdle =
    primary.length > 0 &&
    !primary.some((id) => id.startsWith('updates.')) &&
    Object.values(builds).every(({ program }) => program.updates !== undefined)
  const disregarded = changedPaths(builds)
  const comparison: Comparison = {
    schemaVersion: 1,
    base: labelOf('base'),
    candidate: labelOf('candidate'),
    options: { margin, primary, normalizeBy: 'none', design: 'interleaved', seed },
    verdict: 'equivalent',
    isIdentical: true,
    ...(hasSections && { sections }),
    ...(isIdle && !hasSections && { isIdle }),
    ...(!hasSections && { unjudged: [] }),
    disregarded,
    metrics: [
      ...primaryMetrics.map((one) => unmeasured(one, 'primary', margin)),
      ...otherMetrics.map((one) => unmeasured(one, 'exploratory', margin)),
    ],
    changes: [],
    invalidRuns: { cpuShortage: 0, notConverged: 0 },
    evidence: [evidenceFor('the same program on both sides', true)],
    warnings: findingsOfIgnored(Object.values(builds).flatMap(({ ignored = [] }) => ignored)),
  }
  return {
    comparison: { ...comparison, decision: decisionOf(comparison) },
    sides: { base: sideOf('base'), candidate: sideOf('candidate') },
    about: { base: aboutOf('base'), candidate: aboutOf('candidate') },
    facts: [],
    rtts: undefined,
    shift: undefined,
    segments: undefined,
    syscalls: undefined,
    captures: [],
  }
}

/** Programs that read the JSON find the metric where it would be after a measurement. */
function unmeasured(
  { id, title, unit, better }: Quantity,
  role: MetricComparison['role'],
  margin: number,
): MetricComparison {
  return {
    metric: id,
    title,
    unit,
    better,
    role,
    scale: 'ratio',
    margin,
    base: spreadOf([]),
    candidate: spreadOf([]),
    baseLevel: null,
    candidateLevel: null,
    change: null,
    interval: null,
    p: null,
    test: 'sign-flip',
    pAdjusted: null,
    q: null,
    verdict: 'equivalent',
    reason: SAME_PROGRAM,
    blocksToDecide: null,
    blocks: [],
  }
}
