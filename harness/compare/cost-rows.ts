/** The rows of `--cost`, whose verdict comes from the counts alone. */

import { unreachedFindings } from '../../analysis/cost/judgement/describe-coverage.ts'
import { concludeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import { inapplicableOf } from '../../analysis/cost/judgement/required-evidence.ts'
import { plural } from '../../analysis/formatting/format.ts'
import {
  findingsOfPrograms,
  findingsWithAdvice,
} from '../../analysis/judgement/findings/assess-sides.ts'
import { findingsOfCommits } from '../../analysis/metrics/commit-settings.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import type { CostMeasurement } from '../../analysis/records/cost.ts'
import { describeCluster } from '../cost/cost-setup.ts'
import type { CostSetup } from '../cost/cost-trials.ts'
import { bisectableCommits, type ComparedSides } from './sides.ts'

type Reporting = {
  readonly id: string
  readonly margin: number
  readonly bisectFlags: readonly string[]
}

const UNJUDGED = ['round trips', 'failure detection', 'logged errors']

export function costRows(
  measurement: CostMeasurement,
  setup: CostSetup,
  { id, margin, bisectFlags }: Reporting,
): Required<Pick<ComparedSides, 'rows' | 'facts'>> {
  const { base, candidate, seed, runs, warnings, members, unformedMembers } = measurement
  const { builds } = setup
  const { cost, verdict, evidence } = concludeCost(measurement, { margin })
  const isSelf = builds.base.revision.checkout === builds.candidate.revision.checkout
  const ofPrograms = isSelf
    ? []
    : findingsOfPrograms(builds.base.executed, builds.candidate.executed)
  const unreached = verdict === 'regression' ? [] : unreachedFindings(cost)
  const ofCommits = findingsOfCommits(builds.base.executed, builds.candidate.executed)
  const findings = [...ofPrograms, ...ofCommits, ...(evidence.findings ?? []), ...unreached]
  const commits = bisectableCommits(measurement)
  const sizeFlags = unformedMembers ? ['--nodes', String(members)] : []
  const values: Comparison = {
    schemaVersion: 1,
    base: base.label,
    candidate: candidate.label,
    options: { margin, primary: [], normalizeBy: 'none', design: 'interleaved', seed },
    verdict,
    ...(isSelf ? { isSelf } : { unjudged: UNJUDGED }),
    cost,
    ...(commits && { commits, bisectFlags: [...bisectFlags, ...sizeFlags] }),
    metrics: [],
    warnings: [...findingsWithAdvice(findings), ...warnings],
  }
  const inapplicable = cost.phases.length > 0 ? inapplicableOf(measurement) : []
  const ofBase = runs.filter((run) => run.side === 'base')
  const countedRuns = ofBase.filter(({ isCounted }) => isCounted).length
  const runCounts = [
    ...(countedRuns > 0 ? [plural(countedRuns, 'counted run')] : []),
    ...(countedRuns < ofBase.length ? [plural(ofBase.length - countedRuns, 'plain run')] : []),
  ]
  return {
    rows: { values, stages: [{ ...evidence, findings }] },
    facts: [
      describeCluster({ ...setup, members }),
      `${runCounts.join(' and ')} of each side`,
      ...(inapplicable.length > 0 ? [`not applicable: ${inapplicable.join(', ')}`] : []),
      `margin ±${Number((margin * 100).toPrecision(3))} %`,
      `seed ${seed}`,
      id,
    ],
  }
}
