/** The two sides that a comparison judges, from interleaved blocks, recorded runs or plain samples. */

import { join } from 'node:path'
import type { StageResult } from '../../analysis/compare/judgement/decide-comparison.ts'
import { runValues } from '../../analysis/compare/judgement/run-values.ts'
import { spreadOf } from '../../analysis/compare/metrics/compare-metric.ts'
import { BLOCKS_MIN } from '../../analysis/compare/metrics/judge.ts'
import { isSuite } from '../../analysis/compare/metrics/series-rules.ts'
import { PERCENT } from '../../analysis/compare/samples/units.ts'
import type { CostStage } from '../../analysis/compare/sections/cost-section.ts'
import type { Stages } from '../../analysis/compare/sections/judge-sections.ts'
import { plural } from '../../analysis/formatting/format.ts'
import type { FailureCounts } from '../../analysis/judgement/failures/failed-runs.ts'
import { countFailures, describeFailure } from '../../analysis/judgement/failures/run-failures.ts'
import {
  findingsOfDiscarded,
  findingsOfPrograms,
  outcomesOf,
  type SideRuns,
} from '../../analysis/judgement/findings/assess-sides.ts'
import { countInvalid, invalidRunWarnings } from '../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { usualMetricsOf } from '../../analysis/metrics/catalogue.ts'
import {
  circumstanceName,
  circumstancesOf,
  circumstanceText,
  contradictions,
  groupComparable,
} from '../../analysis/metrics/circumstances.ts'
import { findingsOfCommits, shortList } from '../../analysis/metrics/commit-settings.ts'
import { cpuShortage } from '../../analysis/metrics/cpu-shortage.ts'
import { acksEarly } from '../../analysis/metrics/latency/early-ack.ts'
import { assumptionsIn } from '../../analysis/metrics/latency/rtt-assumptions.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import type {
  Change,
  CompareOptions,
  Comparison,
  Side,
  SideFinding,
} from '../../analysis/records/comparison.ts'
import type { InvalidRuns } from '../../analysis/records/cpu-delay.ts'
import { CODE_FILE } from '../../analysis/records/executed.ts'
import type { Explanation } from '../../analysis/records/explanation.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { Quantity } from '../../analysis/records/quantity.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { describeRevision, type Revision } from '../building/checkout/revision.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { SERIAL_ADVICE } from '../measurements/experiment/untimed.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import type { StoredRun } from '../store/store.ts'
import { isComplete, type MeasuredBlocks, mayStopEarly, runsOf } from './blocks/block-set.ts'
import type { NamedSide, RecordedSide } from './named-side.ts'
import { sampleSides } from './samples/sample-sides.ts'
import type { SampleSource } from './samples/sample-source.ts'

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

/** Both sides must have runs, or both samples. */
export function recordedSides(
  base: NamedSide,
  candidate: NamedSide,
  primary?: readonly string[],
): ComparedSides {
  if (base.kind === 'samples' && candidate.kind === 'samples') {
    const sides = sampleSides({ base: base.samples, candidate: candidate.samples })
    return { ...sides, incidental: primary ? [] : incidentalColumns(sides, base.samples) }
  }
  if (base.kind === 'samples' || candidate.kind === 'samples') {
    const [samples, runs] = base.kind === 'samples' ? [base, candidate] : [candidate, base]
    refuse(
      `cannot compare plain samples (${samples.label}) with runs (${runs.label})`,
      'Give plain samples for both sides: base=before.txt candidate=after.txt',
    )
  }
  const chosen = comparableRuns(preferValid(base), preferValid(candidate))
  const invalidSide = [base, candidate].find(({ runs }) => !runs.some(isValid))
  const recordsOf = (side: SideName) => chosen[side].filter(isValid).map(({ record }) => record)
  const runsOfSide = (side: SideName, named: RecordedSide): SideRuns => ({
    attempts: withSameSettings(named, chosen[side]),
    compared: recordsOf(side),
  })
  const runs = { base: runsOfSide('base', base), candidate: runsOfSide('candidate', candidate) }
  const outcomes = outcomesOf(runs, {
    command: 'compare',
    primary: primary ?? usualMetricsOf(SIDES.flatMap(recordsOf)),
    isPaired: false,
  })
  return {
    base: runSide(base, chosen.base),
    candidate: runSide(candidate, chosen.candidate),
    design: 'recorded',
    facts: ['recorded runs, not interleaved'],
    findings: findingsOfDiscarded(runs),
    warnings: [...chosen.warnings, ...brokenWarnings(base), ...brokenWarnings(candidate)],
    invalidRuns: countInvalid(
      [...base.runs, ...candidate.runs].map(({ record }) => useOfRun(record, 'compare').problem),
    ),
    failures: { base: countFailures(outcomes.base), candidate: countFailures(outcomes.candidate) },
    shortfall:
      invalidSide?.runs[0] &&
      `every run of ${invalidSide.label} is invalid (${useOfRun(invalidSide.runs[0].record, 'compare').problem?.message})`,
    isSelf: false,
  }
}

/** A column that has moved by this factor is never passed over, however noisy it is. */
const INCIDENTAL_FACTOR_MAX = 1.5

/**
 * Beside other measurements, cells such as `1:30` and `12%` are usually a job's elapsed time and CPU share. Releases up to 0.10.0
 * did not read them, so their noise alone must not fail a gate. A change in them still does.
 */
function incidentalColumns(sides: ComparedSides, { files: [file] }: SampleSource): string[] {
  const { metrics = [], primary = [] } = sides
  if (file?.kind !== 'column' || !isSuite(metrics)) return []
  const headings = new Set(
    file
      .all()
      .filter(({ unit, timeUnits }) => unit === PERCENT || timeUnits?.join() === 's')
      .map(({ column, name }) => column ?? name),
  )
  const ids = metrics.flatMap(({ id, series }) =>
    headings.has(series?.column ?? series?.name) ? id : [],
  )
  if (primary.every((id) => ids.includes(id))) return []
  return ids.filter((id) => {
    const levels = SIDES.map(
      (side) =>
        spreadOf(sides[side].side.runs.flatMap(({ values }) => values[id] ?? [])).median ??
        Number.NaN,
    )
    return Math.max(...levels) < INCIDENTAL_FACTOR_MAX * Math.min(...levels)
  })
}

/** A recorded run that ended early still counts, unless its members failed. */
function isValid({ record }: StoredRun): boolean {
  return useOfRun(record, 'compare', ['unfinished', 'interrupted']).problem === undefined
}

/** Counts failures only in runs with the compared settings, because a subject may fail under other settings. */
function withSameSettings({ runs }: RecordedSide, chosen: readonly StoredRun[]): RunRecord[] {
  const [sample] = chosen.map(({ record }) => circumstancesOf(record))
  return runs
    .map(({ record }) => record)
    .filter((record) => contradictions(sample ?? {}, circumstancesOf(record)).length === 0)
}

function preferValid(side: RecordedSide): RecordedSide {
  return side.runs.some(isValid) ? { ...side, runs: side.runs.filter(isValid) } : side
}

function runSide({ label }: RecordedSide, chosen: readonly StoredRun[]): ComparedSide {
  const stored = chosen.filter(isValid)
  const runs = stored.map(({ record }) => runValues(record))
  return { side: { label, runs }, about: describeRuns(chosen), stored }
}

/** `10 runs of commit a1b2c3d4`. */
export function describeRuns(runs: readonly StoredRun[]): string {
  const names = runs.map(({ record: { commit } }) =>
    commit ? `commit ${commit.sha.slice(0, 8)}${commit.dirty ? ' with changes' : ''}` : 'no commit',
  )
  const commits = [...new Set(names)]
  const commitsText = commits.length <= 3 ? commits.join(', ') : plural(commits.length, 'commit')
  return `${plural(runs.length, 'run')} of ${commitsText}`
}

function brokenWarnings({ label, broken }: RecordedSide): Finding[] {
  return broken.map(({ folder, problem }) => ({
    code: 'unreadable-record',
    message: `${folder} was excluded from ${label}: ${problem}`,
    advice: null,
  }))
}

export function measuredSides(measured: MeasuredBlocks): ComparedSides {
  const { base, candidate, blocks, planned, seed, id } = measured
  const isSelf = base.checkout === candidate.checkout
  const stopped = when(
    measured.abandoned !== undefined,
    'stopped-early',
    `stopped after ${blocks.length} of ${plural(planned, 'block')}: ${measured.abandoned}`,
    `When that is fixed: swimbench compare --resume ${id}`,
  )
  return {
    base: sideOf('base', measured, base.subject),
    candidate: sideOf('candidate', measured, isSelf ? 'same build as the base' : candidate.subject),
    design: 'interleaved',
    facts: [
      describeBlocks(measured),
      ...(blocks.some((block) => block.base?.parallel)
        ? ['parallel runs: RTT and CPU not measured']
        : []),
      `seed ${seed}`,
      ...transportsOf(measured),
      id,
    ],
    warnings: [
      ...failedRunWarnings(measured),
      ...shortageWarnings(measured),
      ...stopped,
      ...suppliedCode(measured),
      ...unrunCode(measured),
    ],
    findings: isSelf
      ? []
      : [
          ...findingsOfPrograms(measured.executed?.base, measured.executed?.candidate),
          ...findingsOfCommits(measured.executed?.base, measured.executed?.candidate, {
            exercisesDefaults: measured.options?.['scenario'] !== 'steady',
          }),
          ...(measured.ofDiscarded ?? []),
        ],
    invalidRuns: measured.invalidRuns,
    failures: measured.failures,
    shortfall:
      measured.stopped === 'unmeasurable'
        ? unmeasurable(measured)
        : (measured.abandoned ?? lostBlocks(measured)),
    plannedBlocks: measured.stopped === undefined ? planned : blocks.filter(isComplete).length,
    plan: measured,
    isSelf,
  }
}

function suppliedCode({ executed }: MeasuredBlocks): Finding[] {
  const supplied = { ...executed?.base?.supplied, ...executed?.candidate?.supplied }
  const paths = Object.keys(supplied).filter((path) => CODE_FILE.test(path))
  const message = `a commit that lacks ${shortList(paths)} ran with the working tree's`
  return paths.length > 0 ? [{ code: 'code-supplied', message, advice: null }] : []
}

function unrunCode({ executed }: MeasuredBlocks): Finding[] {
  const paths = executed?.candidate?.unrun ?? []
  const message = `changed, but neither compiled in nor loaded at start-up: ${shortList(paths)}`
  return paths.length > 0 ? [{ code: 'change-not-run', message, advice: null }] : []
}

/** One warning per side, because a side that fails usually does so in the same way each time. */
function failedRunWarnings({ id, blocks, warmUps = [] }: MeasuredBlocks): Finding[] {
  const problems = blocks.flatMap((block) => block.problems)
  const advice = `A failed run is repeated once, and enters no timing. The members' output is in the traces folder, under ${id}.`
  const bySide = Map.groupBy(problems, (text) => /^block \d+, (\w+)/.exec(text)?.[1])
  const conflicts = SIDES.flatMap((side) => {
    const { failure } =
      warmUps.find((run) => run.side === side && run.failure && run.isConflict) ?? {}
    return failure ? describeFailure(failure, `the ${side}`) : []
  })
  return [
    ...[...bySide.values()].map(
      ([first, ...others]): Finding => ({
        code: 'run-failed',
        message: `${first}${others.length === 0 ? '' : ` (and ${plural(others.length, 'more failed run')})`}`,
        advice,
      }),
    ),
    ...when(
      conflicts.length > 0,
      'duet-failed',
      `with several clusters at once, ${conflicts.join(', and ')}`,
      `Fewer then ran at once. ${SERIAL_ADVICE}`,
    ),
  ]
}

/** Marks a result whose subjects could all have been measured with --updates, and were not. */
export function idleMark(runs: readonly RunRecord[]): { readonly isIdle?: true } {
  const isIdle = runs.every(({ implementation, updates }) => implementation.updates && !updates)
  return runs.length > 0 && isIdle ? { isIdle } : {}
}

/** Any other workload is one that the user has named. */
export function steadyMark(
  runs: readonly RunRecord[],
): Pick<Comparison, 'steadyMembers' | 'steadyDurationS'> {
  const [first] = runs
  const isSteady = runs.every(
    ({ config, faults, updates, peers }) =>
      config.scenario === 'steady' && faults.length === 0 && !updates && !peers,
  )
  if (first === undefined || !isSteady) return {}
  const steadyDurationS = Math.max(...runs.map(({ durationS }) => durationS))
  return { steadyMembers: first.config.nodes, steadyDurationS }
}

/** Marks a verdict on RTTs of our agent, unless every ping carried trace context and so went through the protocol. */
export function earlyAckMark(
  runs: readonly RunRecord[],
  primary: readonly string[],
): { readonly isAckedEarly?: true } {
  const isAckedEarly = runs.some(acksEarly)
  return isAckedEarly && primary.some((id) => id.startsWith('rtt.')) ? { isAckedEarly } : {}
}

/** Adds what the inferred cycles of any run assume, to the comparison and to its rates per cycle. */
export function withAssumptions(comparison: Comparison, runs: readonly RunRecord[]): Comparison {
  const rttAssumptions = assumptionsIn(runs)
  if (rttAssumptions.length === 0) return comparison
  const changes = comparison.changes && ratesAssuming(comparison.changes, rttAssumptions)
  return { ...comparison, ...(changes && { changes }), rttAssumptions }
}

export function ratesAssuming(
  changes: readonly Change[],
  rttAssumptions: Comparison['rttAssumptions'],
): Change[] {
  return changes.map((change) =>
    rttAssumptions && change.per === 'cycle' ? { ...change, rttAssumptions } : change,
  )
}

/** What `--all` would judge, and a measurement like this one does not. */
export function unjudgedIn(runs: readonly RunRecord[], seeksLeaks = false): string[] {
  return [
    ...(runs.some(({ detection }) => detection.length > 0) ? [] : ['failure detection']),
    ...(idleMark(runs).isIdle ? ['updates'] : []),
    ...(seeksLeaks ? [] : ['leaks']),
    'logged errors',
  ]
}

export function shortageWarnings({ blocks }: Pick<MeasuredBlocks, 'blocks'>): Finding[] {
  const complete = blocks.filter(isComplete)
  const reasons = complete.flatMap((block) =>
    SIDES.flatMap((side) => (block[side] && cpuShortage(block[side])) ?? []).slice(0, 1),
  )
  return when(
    reasons.length > 0,
    'shared-cpu-shortage',
    `the machine was short of CPU in ${reasons.length} of ${plural(complete.length, 'block')} (${reasons[0]}). They are included, and widen the intervals`,
    'The result describes a loaded machine. A quieter one gives a verdict sooner.',
  )
}

function unmeasurable({ blocks }: MeasuredBlocks): string {
  const recordsOf = (side: SideName) => blocks.flatMap((block) => block[side] ?? [])
  const noMetricsText = 'the first block measured none of the primary metrics on both sides'
  if (recordsOf('base').some(({ detection }) => detection.length > 0))
    return `${noMetricsText}. A crash that is not detected in time has no detection time: use a longer --duration, or --blocks to measure regardless`
  const [sideWithoutRtt, ...others] = SIDES.filter((side) =>
    recordsOf(side).every(({ rtt }) => !rtt),
  )
  if (sideWithoutRtt !== undefined && others.length === 0)
    return `only the ${sideWithoutRtt} had no RTT samples in ${plural(blocks.length, 'block')}. Check with swimbench doctor that its probes are answered and reported`
  return `${noMetricsText}. Choose others with --primary, use a longer --duration, or compare failure detection with --scenario crash`
}

function describeBlocks({ blocks, planned, options, sequential, stopped }: MeasuredBlocks): string {
  const order = options?.['isDuet'] ? 'timed side by side' : 'interleaved'
  const runs = `${plural(blocks.length, 'run')} of each side, ${order}`
  if (mayStopEarly(sequential))
    return stopped === 'budget' ? `${runs}, until the time budget was spent` : runs
  return blocks.length < planned ? `${runs}, of ${planned} planned` : runs
}

function lostBlocks({ blocks, invalidRuns }: MeasuredBlocks): string | undefined {
  const lost = blocks.filter((block) => !isComplete(block))
  const reason = invalidRunWarnings(invalidRuns)[0]?.message ?? lost[0]?.problems[0]
  if (!reason || lost.length === 0 || blocks.length - lost.length >= BLOCKS_MIN) return undefined
  return `${lost.length} of ${plural(blocks.length, 'block')} lost a run (${reason})`
}

function sideOf(name: SideName, measured: MeasuredBlocks, about: string): ComparedSide {
  const sideRuns = runsOf(measured.blocks, name)
  return {
    side: { label: describeRevision(measured[name]), runs: sideRuns.map(({ values }) => values) },
    about,
    stored: sideRuns.map(({ record }) => {
      return { id: record.id, folder: join(measured.folder, record.id), record }
    }),
  }
}

/** `transport dgram → ffi`, if the builds chose different ones. */
function transportsOf({ blocks }: MeasuredBlocks): string[] {
  const [before, after] = (['base', 'candidate'] as const).map((side) => {
    const used = blocks.flatMap((block) => block[side]?.implementation.transport ?? [])
    return [...new Set(used)].join(' and ')
  })
  return before === after || !before || !after ? [] : [`transport ${before} → ${after}`]
}

type ChosenRuns = Readonly<Record<'base' | 'candidate', readonly StoredRun[]>>

/**
 * Chooses the runs of two sides that were measured under the same conditions. If there are none, commits are refused.
 * Runs that the user named are compared anyway, with a warning, because the user may want to compare those conditions.
 */
export function comparableRuns(
  base: RecordedSide,
  candidate: RecordedSide,
): ChosenRuns & { readonly warnings: readonly Finding[] } {
  const candidateGroups = groupsOf(candidate)
  const pairs = groupsOf(base).flatMap((one) =>
    candidateGroups.map((other) => ({
      chosen: { base: one.runs, candidate: other.runs },
      count: Math.min(one.runs.length, other.runs.length),
      differing: contradictions(one.circumstances, other.circumstances),
    })),
  )
  // The groups whose conditions differ least, and among those the largest.
  const [best] = pairs.sort((a, b) => a.differing.length - b.differing.length || b.count - a.count)
  if (best === undefined) throw new Error('cannot compare a side that has no runs')
  const { chosen, differing } = best
  if (differing.length > 0 && !(base.kind === 'records' && candidate.kind === 'records')) {
    const texts = differing.map(({ key, here, there }) => {
      const [one, other] = [here, there].map((value) => circumstanceText(key, value ?? ''))
      return `${circumstanceName(key)} ${one} against ${other}`
    })
    throw new UserError(
      `the recorded runs of ${base.label} and ${candidate.label} have different settings: ${texts.join('; ')}`,
      {
        suggestion:
          'Record runs with the same flags, or measure both now: with --start, and without --no-measure.',
      },
    )
  }
  return {
    ...chosen,
    warnings: [
      ...exclusionWarnings(base, chosen.base),
      ...exclusionWarnings(candidate, chosen.candidate),
    ],
  }
}

function groupsOf({ runs }: RecordedSide) {
  const described = runs.map((run) => ({ run, circumstances: circumstancesOf(run.record) }))
  return groupComparable(described).map((group) => ({
    runs: group.map(({ run }) => run),
    circumstances: group[0]?.circumstances ?? {},
  }))
}

function exclusionWarnings({ label, runs }: RecordedSide, chosen: readonly StoredRun[]): Finding[] {
  const excludedCount = runs.length - chosen.length
  const message = `${plural(excludedCount, 'run')} of ${label} ${excludedCount === 1 ? 'was' : 'were'} excluded because of different settings`
  const advice = 'To choose other runs, name them by folder or glob pattern.'
  return excludedCount === 0 ? [] : [{ code: 'runs-left-out', message, advice }]
}
