/** Judges and writes a comparison whose verdict comes from the counts alone, as with `--cost`. */

import { basename } from 'node:path'
import { decideComparison } from '../../analysis/compare/judgement/decide-comparison.ts'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { withDecision } from '../../analysis/compare/report/comparison-verdict.ts'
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
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { describeCluster } from '../cost/cost-setup.ts'
import type { CostFile } from '../cost/cost-store.ts'
import type { CostSetup } from '../cost/cost-trials.ts'
import { UserError } from '../machine/errors.ts'
import { rescueFolder } from '../machine/files/temporary-folder.ts'
import type { Destinations, WrittenReport } from '../pages/write-report.ts'
import { writeStored } from '../store/json-files.ts'
import { COST_FILE } from '../store/recorded-folders.ts'
import { bisectableCommits } from './staged-sides.ts'
import { reportWithoutRuns, writeComparison } from './write-comparison.ts'

type Reporting = { readonly margin: number; readonly bisectFlags: readonly string[] }
type CostReport = WrittenReport & { readonly reportInput: ComparisonReportInput }

const UNJUDGED = ['round trips', 'failure detection', 'logged errors']

/** Writes the report. If its folder cannot be written, the runs and the report go to the temporary directory. */
export async function writeCost(
  file: CostFile,
  reportInput: ComparisonReportInput,
  folder: string,
  destinations: Destinations,
): Promise<CostReport> {
  try {
    if (file.failure !== undefined) throw file.failure
    return { ...(await writeComparison(reportInput, undefined, folder, destinations)), reportInput }
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    const spare = rescueFolder(basename(folder))
    const message = `${error.message}; the results were saved in ${spare} instead`
    const { comparison } = reportInput
    const warning: Finding = { code: 'not-saved', message, advice: error.suggestion ?? null }
    const warnings = [warning, ...comparison.warnings]
    const warned = { ...reportInput, comparison: { ...comparison, warnings } }
    try {
      await writeStored(spare, COST_FILE, file.measurement)
      return {
        ...(await writeComparison(warned, undefined, spare, destinations)),
        reportInput: warned,
      }
    } catch {
      const resume = `Then continue with swimbench compare --resume ${basename(folder)}`
      throw new UserError(`${error.message}. The verdict was: ${comparison.decision?.sentence}`, {
        suggestion: [error.suggestion ?? [], resume].flat().join(' '),
      })
    }
  }
}

export function costReportInput(
  measurement: CostMeasurement,
  profiles: ProfileDiff | undefined,
  setup: CostSetup,
  { margin, bisectFlags }: Reporting,
  id: string,
): ComparisonReportInput {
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
    ...reportWithoutRuns(
      withDecision(decideComparison(values, [{ ...evidence, findings }])),
      builds,
    ),
    facts: [
      describeCluster({ ...setup, members }),
      `${runCounts.join(' and ')} of each side`,
      ...(inapplicable.length > 0 ? [`not applicable: ${inapplicable.join(', ')}`] : []),
      `margin ±${Number((margin * 100).toPrecision(3))} %`,
      `seed ${seed}`,
      id,
    ],
    profiles,
  }
}
