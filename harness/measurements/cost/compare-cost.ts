/** `swimbench compare --cost`: builds both sides, counts what a member of each spends, and writes the report. */
import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { plural } from '../../../analysis/formatting/format.ts'
import { judgeCost } from '../../../analysis/judgement/cost/judge-cost.ts'
import { flawsOfPrograms, flawWarnings } from '../../../analysis/judgement/flaws/assess-sides.ts'
import { settle } from '../../../analysis/judgement/verdicts/comparison.ts'
import type { Comparison } from '../../../analysis/records/comparison.ts'
import type { ComparisonFindings } from '../../../analysis/reports/comparison/comparison-findings.ts'
import { decisionOf } from '../../../analysis/reports/comparison/comparison-verdict.ts'
import { requireWritableFolder } from '../../machine/files/writable.ts'
import { requireLinux } from '../../machine/platform.ts'
import type { OutFolders } from '../../records/store/out-folders.ts'
import { newId } from '../../records/store/run-id.ts'
import type { Destinations } from '../../records/write-report.ts'
import { describeRevision } from '../building/revision.ts'
import { resolveSide } from '../building/side.ts'
import { type ComparisonResult, refuseUnstartable, writeComparison } from '../comparison/compare.ts'
import { refuseSameCommit } from '../comparison/named-side.ts'
import { refuseCostSize } from './cost-cluster.ts'
import type { CostSetup, CostSide } from './cost-runs.ts'
import { type CostSubjects, describeCluster, openCost } from './cost-setup.ts'
import { type MeasuredCost, measureAndExplain } from './cost-with-cause.ts'
import { COST_BUDGET_MS, type CostPlan } from './measure-cost.ts'

export type CostRequest = Omit<CostSubjects, 'seed'> &
  OutFolders &
  Pick<CostPlan, 'runs'> & {
    /** A git ref or a subject. An undefined candidate is the working tree. */
    readonly base: string
    readonly candidate: string | undefined
    readonly margin: number
    readonly budgetMs: number | undefined
    readonly seed: number | undefined
    readonly explains: boolean
    readonly bisectFlags: readonly string[]
  }

const UNJUDGED = ['round trips', 'failure detection', 'logged errors']

export async function compareCost(
  request: CostRequest,
  destinations: Destinations,
): Promise<ComparisonResult> {
  const { repositoryFolder = process.cwd(), margin, signal, observer } = request
  requireLinux('--cost')
  refuseCostSize(request.size)
  await requireWritableFolder(request.resultsDir)
  await requireWritableFolder(request.tracesDir)
  const revisions = {
    base: await resolveSide(repositoryFolder, request.base),
    candidate: await resolveSide(repositoryFolder, request.candidate),
  }
  // The same name twice asks for an A/A test. Two names for one commit are a mistake.
  if (request.base !== request.candidate) refuseSameCommit(revisions.base, revisions.candidate)
  const id = newId('cost')
  const folder = join(request.resultsDir, id)
  const seed = request.seed ?? randomInt(2 ** 32)
  const setup = await openCost(revisions, { ...request, seed }, join(request.tracesDir, id))
  const labels = [revisions.base, revisions.candidate].map(describeRevision)
  observer.note(`${labels.join(' against ')}: ${describeCluster(setup)}; seed ${seed}; ${id}`)
  const plan = { ...request, criteria: { margin }, budgetMs: request.budgetMs ?? COST_BUDGET_MS }
  const measured = await measureAndExplain(setup, plan, folder, request.explains)
  const findings = findingsOf(measured, setup, request, id)
  const written = await writeComparison(findings, undefined, folder, destinations)
  if (!signal.aborted) refuseUnstartable(findings.comparison, folder)
  return { ...written, findings, isInterrupted: signal.aborted }
}

function findingsOf(
  { measurement, profiles }: MeasuredCost,
  setup: CostSetup,
  { margin, bisectFlags }: CostRequest,
  id: string,
): ComparisonFindings {
  const { base, candidate, seed, runs, warnings } = measurement
  const { builds } = setup
  const { cost, verdict, evidence } = judgeCost(measurement, { margin })
  const isSelf = builds.base.revision.checkout === builds.candidate.revision.checkout
  const ofPrograms = isSelf ? [] : flawsOfPrograms(builds.base.executed, builds.candidate.executed)
  const flaws = [...ofPrograms, ...(evidence.flaws ?? [])]
  const commits = [base, candidate].flatMap(({ commit }) =>
    commit && !commit.dirty ? commit.sha.slice(0, 8) : [],
  )
  const values: Comparison = {
    schemaVersion: 1,
    base: base.label,
    candidate: candidate.label,
    options: { margin, primary: [], normalizeBy: 'none', design: 'interleaved', seed },
    verdict,
    ...(isSelf ? { isSelf } : { unjudged: UNJUDGED }),
    cost,
    ...(commits.length === 2 && { commits, bisectFlags }),
    metrics: [],
    warnings: [...flawWarnings(flaws), ...warnings],
  }
  const settled = settle(values, { ...evidence, flaws })
  const aboutOf = (side: CostSide) => ({
    label: measurement[side].label,
    about: builds[side].revision.subject,
  })
  const runsPerSide = runs.filter((run) => run.side === 'base').length
  return {
    comparison: { ...settled, decision: decisionOf(settled) },
    sides: {
      base: { label: base.label, runs: [] },
      candidate: { label: candidate.label, runs: [] },
    },
    about: { base: aboutOf('base'), candidate: aboutOf('candidate') },
    facts: [
      describeCluster(setup),
      `${plural(runsPerSide, 'run')} of each side`,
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
