/** Chooses the recorded runs or plain samples of two named sides. */

import { runValues } from '../../analysis/compare/judgement/run-values.ts'
import { spreadOf } from '../../analysis/compare/metrics/compare-metric.ts'
import { isSuite } from '../../analysis/compare/metrics/series-rules.ts'
import { PERCENT } from '../../analysis/compare/samples/units.ts'
import { plural } from '../../analysis/formatting/format.ts'
import { countFailures } from '../../analysis/judgement/failures/run-failures.ts'
import {
  findingsOfDiscarded,
  outcomesOf,
  type SideRuns,
} from '../../analysis/judgement/findings/assess-sides.ts'
import { countInvalid } from '../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { usualMetricsOf } from '../../analysis/metrics/catalogue.ts'
import {
  circumstanceName,
  circumstancesOf,
  circumstanceText,
  contradictions,
  groupComparable,
} from '../../analysis/metrics/circumstances.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import type { StoredRun } from '../store/store.ts'
import type { NamedSide, RecordedSide } from './named-side.ts'
import { sampleSides } from './samples/sample-sides.ts'
import type { SampleSource } from './samples/sample-source.ts'
import type { ComparedSide, ComparedSides } from './sides.ts'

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
