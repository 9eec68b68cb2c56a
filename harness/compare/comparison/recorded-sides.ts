/** Both sides of a comparison as they are judged, made of runs that were recorded, or of plain samples. */

import { runValues } from '../../../analysis/figures/comparison/run-values.ts'
import { plural } from '../../../analysis/figures/format.ts'
import type { CompareOptions, Side } from '../../../analysis/records/comparison.ts'
import type { Quantity } from '../../../analysis/records/quantity.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import type { StoredRun } from '../../records/store/store.ts'
import { comparableRuns } from './comparable-runs.ts'
import type { NamedSide, RecordedSide, SampleSide } from './named-side.ts'

export type ComparedSide = {
  /** The numbers of its runs. */
  readonly side: Side
  /** What its runs are, in words: `10 runs of commit a1b2c3d4`. */
  readonly about: string
  /** Where these runs are stored, in the same order; none of plain samples. */
  readonly stored: readonly StoredRun[]
}

export type ComparedSides = {
  readonly base: ComparedSide
  readonly candidate: ComparedSide
  readonly design: CompareOptions['design']
  /** How the runs were made, in words. */
  readonly facts: readonly string[]
  readonly warnings: readonly Warning[]
  /** What was measured, where it is not the metrics of run records. */
  readonly metrics?: readonly Quantity[]
  readonly plannedBlocks?: number
  /** One build was measured against itself: what differs is noise. */
  readonly isSelf: boolean
}

/** Of two sides that both have runs, or samples. */
export function recordedSides(base: NamedSide, candidate: NamedSide): ComparedSides {
  if (base.kind === 'samples') {
    if (candidate.kind === 'samples') return ofSamples(base, candidate)
    throw mixed(base, candidate)
  }
  if (candidate.kind === 'samples') throw mixed(candidate, base)
  const chosen = comparableRuns(withEnoughCpu(base), withEnoughCpu(candidate))
  return {
    base: ofRuns(base, chosen.base),
    candidate: ofRuns(candidate, chosen.candidate),
    design: 'recorded',
    facts: ['recorded runs, not interleaved'],
    warnings: [
      ...chosen.warnings,
      ...brokenWarnings(base),
      ...brokenWarnings(candidate),
      ...[base, candidate].flatMap(shortageWarnings),
    ],
    isSelf: false,
  }
}

function isShortOfCpu({ record }: StoredRun): boolean {
  return record.cpuDelay?.isShort === true
}

function withEnoughCpu(side: RecordedSide): RecordedSide {
  const runs = side.runs.filter((run) => !isShortOfCpu(run))
  if (runs.length > 0) return { ...side, runs }
  throw new UserError(`every run of ${side.label} was short of CPU`, {
    suggestion: 'Measure again with fewer --jobs, or on an idle machine.',
  })
}

function shortageWarnings({ label, runs }: RecordedSide): Warning[] {
  return runs.filter(isShortOfCpu).map(({ id }) => ({
    code: 'short-of-cpu',
    message: `${id} was excluded from ${label}: it was short of CPU`,
    advice: null,
  }))
}

function ofRuns({ label }: RecordedSide, stored: readonly StoredRun[]): ComparedSide {
  const runs = stored.map(({ record }) => runValues(record))
  return { side: { label, runs }, about: describeRuns(stored), stored }
}

/** `10 runs of commit a1b2c3d4`. */
export function describeRuns(runs: readonly StoredRun[]): string {
  const commits = [
    ...new Set(
      runs.map(({ record: { commit } }) =>
        commit === null
          ? 'no commit'
          : `commit ${commit.sha.slice(0, 8)}${commit.dirty ? ' with changes' : ''}`,
      ),
    ),
  ]
  const of = commits.length <= 3 ? commits.join(', ') : plural(commits.length, 'commit')
  return `${plural(runs.length, 'run')} of ${of}`
}

function ofSamples(base: SampleSide, candidate: SampleSide): ComparedSides {
  const metrics = new Map(
    [base, candidate].flatMap(({ samples }) =>
      samples.quantities.map((quantity) => [quantity.id, quantity] as const),
    ),
  )
  const sideOf = ({ samples: { side, about } }: SampleSide) => ({ side, about, stored: [] })
  return {
    base: sideOf(base),
    candidate: sideOf(candidate),
    design: 'recorded',
    facts: ['plain samples, not interleaved'],
    warnings: [base, candidate].flatMap(({ samples }) =>
      samples.problems.map((message) => ({ code: 'unreadable-sample', message, advice: null })),
    ),
    metrics: [...metrics.values()],
    isSelf: false,
  }
}

function mixed(samples: SampleSide, runs: RecordedSide): UserError {
  return new UserError(
    `cannot compare plain samples (${samples.label}) with runs (${runs.label})`,
    {
      suggestion: 'Give plain samples for both sides: base=before.txt candidate=after.txt',
      exitCode: 2,
    },
  )
}

function brokenWarnings({ label, broken }: RecordedSide): Warning[] {
  return broken.map(({ folder, problem }) => ({
    code: 'unreadable-record',
    message: `${folder} was excluded from ${label}: ${problem}`,
    advice: null,
  }))
}
