/** `swimbench compare --cost`: builds both sides, counts what a member of each spends, and writes the report. */

import { basename, join, resolve } from 'node:path'
import { plural } from '../../../analysis/formatting/format.ts'
import { unreachedFindings } from '../../../analysis/judgement/cost/describe-coverage.ts'
import { concludeCost } from '../../../analysis/judgement/cost/judge-cost.ts'
import { inapplicableOf } from '../../../analysis/judgement/cost/required-evidence.ts'
import {
  findingsOfPrograms,
  findingsWithAdvice,
} from '../../../analysis/judgement/findings/assess-sides.ts'
import { judgeStages } from '../../../analysis/judgement/verdicts/judge-stages.ts'
import { findingsOfCommits } from '../../../analysis/metrics/commit-settings.ts'
import type { ProfileDiff } from '../../../analysis/metrics/profiles/diff-profiles.ts'
import type { Comparison } from '../../../analysis/records/comparison.ts'
import type { CostMeasurement } from '../../../analysis/records/cost.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { ComparisonFindings } from '../../../analysis/reports/comparison/comparison-findings.ts'
import { withDecision } from '../../../analysis/reports/comparison/comparison-verdict.ts'
import { Deadline } from '../../experiment/deadline.ts'
import type { Context } from '../../experiment/engine.ts'
import { roughly } from '../../experiment/progress.ts'
import { pinConditions } from '../../experiment/storage.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { rescueFolder } from '../../machine/files/temporary-folder.ts'
import { writeStored } from '../../records/store/json-files.ts'
import type { OutFolders } from '../../records/store/out-folders.ts'
import { COST_FILE } from '../../records/store/recorded-folders.ts'
import { newId } from '../../records/store/run-id.ts'
import type { Destinations, WrittenReport } from '../../records/write-report.ts'
import type { SideName } from '../blocks/block-set.ts'
import { areIdentical } from '../building/identical-builds.ts'
import { describeRevision, type Revision } from '../building/revision.ts'
import { resolveSide } from '../building/side.ts'
import { type ComparisonResult, refuseUnstartable, writeComparison } from '../comparison/compare.ts'
import { identicalFindings } from '../comparison/identical.ts'
import { refuseSameCommit } from '../comparison/named-side.ts'
import { bisectableCommits } from '../comparison/staged-sides.ts'
import { amongOf } from './cost-cluster.ts'
import type { CostPlan } from './cost-rounds.ts'
import { type CostSubjects, describeCluster, openCost, refuseCost } from './cost-setup.ts'
import { CostFile, readCost } from './cost-store.ts'
import type { CostSetup } from './cost-trials.ts'
import { countSides } from './count-sides.ts'
import { COST_BUDGET_MS } from './measure-cost.ts'

export type CostRequest = CostSubjects &
  Pick<Context, 'owner'> &
  OutFolders &
  Pick<CostPlan, 'runs'> & {
    /** A git ref or a subject. An undefined base is the stored one, and an undefined candidate the working tree. */
    readonly base: string | undefined
    readonly candidate: string | undefined
    readonly margin: number
    readonly budgetMs: number | undefined
    /** The folder of the measurement to continue. */
    readonly resumed: string | undefined
    readonly explains: boolean
    readonly bisectFlags: readonly string[]
  }

/** The deadline leaves this much beyond the budget of the rounds, for the last round, the soaks and the explanation. */
const AFTER_ROUNDS_MS = 180_000
const UNJUDGED = ['round trips', 'failure detection', 'logged errors']

export async function compareCost(
  request: CostRequest,
  destinations: Destinations,
): Promise<ComparisonResult> {
  const { margin, runs, seed, resumed, signal, observer } = request
  await refuseCost(request)
  const stored = resumed === undefined ? undefined : await readCost(resumed)
  const revisions = await revisionsOf(request, stored)
  const id = resumed === undefined ? newId('cost') : basename(resolve(resumed))
  const folder = resumed ?? join(request.resultsDir, id)
  const setup = await openCost(revisions, request, join(request.tracesDir, id), stored)
  const { builds, members, conditions } = setup
  // An A/A test, a fixed number of runs and a resumed measurement ask for runs.
  const mayBeSkipped =
    runs === undefined &&
    resumed === undefined &&
    revisions.base.checkout !== revisions.candidate.checkout
  if (mayBeSkipped && (await areIdentical(builds))) {
    const identical = identicalFindings(builds, { margin, seed })
    const cost = { members, among: amongOf(setup), phases: [], functions: [] }
    const findings = { ...identical, comparison: { ...identical.comparison, cost } }
    const written = await writeComparison(findings, undefined, folder, destinations)
    return { ...written, findings, isInterrupted: false }
  }
  const plan = { criteria: { margin }, runs, budgetMs: request.budgetMs ?? COST_BUDGET_MS }
  const programs = { base: builds.base.fingerprint, candidate: builds.candidate.fingerprint }
  const sides = { base: revisions.base.checkout, candidate: revisions.candidate.checkout }
  const settings = { ...sides, ...conditions, ...plan, members, seed }
  await pinConditions(folder, { programs, settings }, request)
  const labels = [revisions.base, revisions.candidate].map(describeRevision)
  const deadline = runs === undefined ? new Deadline(plan.budgetMs + AFTER_ROUNDS_MS) : undefined
  const limit = deadline ? `, at most ${roughly(deadline.totalMs)}` : ''
  observer.note(
    `${labels.join(' against ')}: ${describeCluster(setup)}${limit}; seed ${seed}; ${id}`,
  )
  const file = await CostFile.open(folder, setup)
  const explanation = request.explains ? 'full' : 'none'
  const profiles = await countSides(setup, { ...plan, id, deadline, explanation }, file)
  if (signal.aborted) observer.note(`Interrupted; to continue: swimbench compare --resume ${id}`)
  if (signal.aborted && file.measurement.runs.length === 0)
    throw interrupted('interrupted before a run was finished: there is nothing to compare yet')
  if (!signal.aborted && file.measurement.isUnfinished) {
    const resume = `swimbench compare --resume ${id}`
    if (file.measurement.runs.length === 0)
      throw new UserError('the time was up before a run had finished', {
        suggestion: `Try a larger --budget, fewer --peers, or a less busy machine.`,
      })
    observer.note(`The time is up; to continue: ${resume}`)
  }
  const findings = findingsOf(file.measurement, profiles, setup, request, id)
  const kept = await keepResult(file, findings, folder, destinations)
  if (!file.measurement.isUnfinished && !signal.aborted)
    refuseUnstartable(findings.comparison, folder)
  return { ...kept, isInterrupted: signal.aborted }
}

/** Without sides, a resumed measurement keeps its commits. Installed subjects are looked up again. */
async function revisionsOf(
  { base, candidate, repositoryFolder = process.cwd() }: CostRequest,
  stored: CostMeasurement | undefined,
): Promise<Record<SideName, Revision>> {
  const resolved = async (side: SideName, name: string | undefined): Promise<Revision> => {
    const earlier = base === undefined ? stored?.[side].revision : undefined
    return earlier?.commit ? earlier : await resolveSide(repositoryFolder, earlier?.name ?? name)
  }
  const revisions = {
    base: await resolved('base', base),
    candidate: await resolved('candidate', candidate),
  }
  // The same name twice asks for an A/A test. Two names for one commit are a mistake.
  if (base !== candidate) refuseSameCommit(revisions.base, revisions.candidate)
  return revisions
}

/** Writes the report. If its folder cannot be written, the runs and the report go to the temporary directory. */
async function keepResult(
  file: CostFile,
  findings: ComparisonFindings,
  folder: string,
  destinations: Destinations,
): Promise<WrittenReport & Pick<ComparisonResult, 'findings'>> {
  try {
    if (file.failure !== undefined) throw file.failure
    return { ...(await writeComparison(findings, undefined, folder, destinations)), findings }
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    const spare = rescueFolder(basename(folder))
    const message = `${error.message}; the results were saved in ${spare} instead`
    const { comparison } = findings
    const warning: Finding = { code: 'not-saved', message, advice: error.suggestion ?? null }
    const warnings = [warning, ...comparison.warnings]
    const warned = { ...findings, comparison: { ...comparison, warnings } }
    try {
      await writeStored(spare, COST_FILE, file.measurement)
      return {
        ...(await writeComparison(warned, undefined, spare, destinations)),
        findings: warned,
      }
    } catch {
      const resume = `Then continue with swimbench compare --resume ${basename(folder)}`
      throw new UserError(`${error.message}. The verdict was: ${comparison.decision?.sentence}`, {
        suggestion: [error.suggestion ?? [], resume].flat().join(' '),
      })
    }
  }
}

export function findingsOf(
  measurement: CostMeasurement,
  profiles: ProfileDiff | undefined,
  setup: CostSetup,
  { margin, bisectFlags }: CostRequest,
  id: string,
): ComparisonFindings {
  const { base, candidate, seed, runs, warnings } = measurement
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
  const values: Comparison = {
    schemaVersion: 1,
    base: base.label,
    candidate: candidate.label,
    options: { margin, primary: [], normalizeBy: 'none', design: 'interleaved', seed },
    verdict,
    ...(isSelf ? { isSelf } : { unjudged: UNJUDGED }),
    cost,
    ...(commits && { commits, bisectFlags }),
    metrics: [],
    warnings: [...findingsWithAdvice(findings), ...warnings],
  }
  const aboutOf = (side: SideName) => ({
    label: measurement[side].label,
    about: builds[side].revision.subject,
  })
  const inapplicable = cost.phases.length > 0 ? inapplicableOf(measurement) : []
  const ofBase = runs.filter((run) => run.side === 'base')
  const countedRuns = ofBase.filter(({ isCounted }) => isCounted).length
  const runCounts = [
    ...(countedRuns > 0 ? [plural(countedRuns, 'counted run')] : []),
    ...(countedRuns < ofBase.length ? [plural(ofBase.length - countedRuns, 'plain run')] : []),
  ]
  return {
    comparison: withDecision(judgeStages(values, [{ ...evidence, findings }])),
    sides: {
      base: { label: base.label, runs: [] },
      candidate: { label: candidate.label, runs: [] },
    },
    about: { base: aboutOf('base'), candidate: aboutOf('candidate') },
    facts: [
      describeCluster(setup),
      `${runCounts.join(' and ')} of each side`,
      ...(inapplicable.length > 0 ? [`not applicable: ${inapplicable.join(', ')}`] : []),
      `margin ±${Number((margin * 100).toPrecision(3))} %`,
      `seed ${seed}`,
      id,
    ],
    rtts: undefined,
    shift: undefined,
    segments: undefined,
    syscalls: undefined,
    profiles,
    captures: [],
  }
}
