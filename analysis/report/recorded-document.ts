/** The list of stored results, newest first: the headline of each, and a link to its report. */

import { type CheckResult, countsText } from '../check/result.ts'
import { decisionOf, VERDICT_WORDS } from '../compare/report/comparison-verdict.ts'
import {
  type Block,
  type Cell,
  type ColumnOf,
  type Document,
  numberColumn,
  part,
  presentOf,
  tableOfItems,
  textColumn,
} from '../documents/document.ts'
import { formatDuration, formatDurationShort, plural } from '../formatting/format.ts'
import type { Bisection } from '../records/bisection.ts'
import type { CaptureRecord } from '../records/capture-record.ts'
import type { Comparison } from '../records/comparison.ts'
import type { Field } from '../records/field.ts'
import type { RunRecord } from '../records/run-record.ts'
import { runVerdict } from '../run/report/run-verdict.ts'

/** A stored result, and the path of its report, if any, relative to the list. */
export type StoredResult<Result> = { readonly record: Result; readonly page?: string | undefined }

type Progress = {
  readonly id: string
  readonly startedAt: string
  readonly command: string
  readonly page?: string | undefined
  /** Runs of a sweep, or blocks of a comparison. */
  readonly finished: number
  readonly planned: number
}

export type Recorded = {
  readonly runs: readonly StoredResult<RunRecord>[]
  readonly captures: readonly StoredResult<CaptureRecord>[]
  readonly bisections?: readonly StoredResult<Bisection>[]
  readonly checks?: readonly StoredResult<CheckResult>[]
  readonly fields?: readonly (StoredResult<Field> & { readonly id: string })[]
  /** Sweeps. */
  readonly surveys: readonly Progress[]
  /** Comparisons that were killed before they had a result. */
  readonly unfinished?: readonly Progress[]
  /** `startedAt` is supplied separately, because a comparison record does not store its creation time. */
  readonly comparisons: readonly (StoredResult<Comparison> & {
    readonly startedAt: string
    readonly id?: string
  })[]
}

/** Lists stored results. `directory` is the directory that was searched. */
export function recordedDocument(recorded: Recorded, directory: string): Document {
  const { runs, captures, comparisons, surveys, unfinished, bisections, checks, fields } = recorded
  const sections = presentOf([
    section('runs', 'run', runs.map(flattened), RUN_COLUMNS),
    section('surveys', 'sweep', surveys, progressColumns('runs', 'command')),
    section('comparisons', 'comparison', comparisons.map(comparisonEntry), COMPARISON_COLUMNS),
    section(
      'unfinished',
      'unfinished comparison',
      unfinished,
      progressColumns('blocks'),
      ({ command }) => `swimbench ${command}`,
    ),
    section('bisections', 'bisection', bisections?.map(flattened), BISECTION_COLUMNS),
    section('checks', 'check', checks?.map(flattened), CHECK_COLUMNS),
    section(
      'fields',
      'field result',
      fields?.map(fieldEntry),
      progressColumns('runs', 'implementations'),
    ),
    section('captures', 'capture', captures.map(flattened), CAPTURE_COLUMNS),
  ])
  const hint: Block = {
    kind: 'text',
    text: ['Record a run: ', { text: 'swimbench run --duration 30s', look: 'code' }],
  }
  return {
    command: 'report',
    title: `${sections.map(({ count }) => count).join(', ') || 'No runs'} in ${directory}`,
    about: [],
    blocks: sections.length === 0 ? [hint] : presentOf(sections.map(({ block }) => block)),
  }
}

/** What every row of the list has. */
type Listed = Pick<Progress, 'id' | 'startedAt' | 'page'>

function flattened<Result>({ record, page }: StoredResult<Result>) {
  return { ...record, page }
}

function comparisonEntry({ id, record, page, startedAt }: Recorded['comparisons'][number]) {
  const sides = `${record.base} → ${record.candidate}`
  return { id: id ?? sides, startedAt, page, sides, record }
}

function fieldEntry({ id, record, page }: StoredResult<Field> & { readonly id: string }): Progress {
  const { startedAt, entries, runs, plannedRuns: planned } = record
  const command = entries.map(({ name }) => name).join(', ')
  return { id, page, startedAt, command, finished: runs.length, planned }
}

function section<Entry extends Listed>(
  id: string,
  noun: string,
  entries: readonly Entry[] | undefined,
  otherColumns: readonly ColumnOf<NoInfer<Entry>>[],
  /** Commands are listed below the table, which would cut them off. */
  resumeCommand?: (entry: Entry) => string,
) {
  if (entries === undefined || entries.length === 0) return undefined
  const sorted = entries.toSorted((a, b) => b.startedAt.localeCompare(a.startedAt))
  const commands = resumeCommand && ({ kind: 'code', lines: sorted.map(resumeCommand) } as const)
  const label = `${noun.charAt(0).toUpperCase()}${noun.slice(1)}s`
  const link = textColumn<Listed>(noun, 0, (entry) => ({ text: entry.id, leadsTo: entry.page }))
  const table = { ...tableOfItems(label, sorted, [link, ...otherColumns]), isSortable: true }
  return {
    count: plural(entries.length, noun),
    block: part('answer', id, label, [table, commands]),
  }
}

const RUN_COLUMNS: readonly ColumnOf<RunRecord>[] = [
  textColumn('when', 5, whenText),
  numberColumn('RTT p50', 0, ({ rtt }) => durationCell(rtt?.p50)),
  numberColumn('RTT p99', 3, ({ rtt }) => durationCell(rtt?.p99)),
  numberColumn('slowest detection', 1, detectionCell),
  { ...textColumn('verdict', 2, verdictCell), mayBeCut: true },
  textColumn('scenario', 8, ({ world, config }) =>
    world === 'simulated' ? `${config.scenario}, simulated` : config.scenario,
  ),
  numberColumn('nodes', 7, ({ config }) => ({ text: String(config.nodes), sortBy: config.nodes })),
  numberColumn('duration', 6, (run) => lengthCell(run.durationS)),
  textColumn('commit', 4, commitText),
]

function verdictCell(record: RunRecord): Cell {
  const verdict = runVerdict(record)
  return verdict.tone === 'good' ? verdict.text : verdict
}

/** The longest full detection time. */
function detectionCell({ detection, falsePositives }: RunRecord): Cell {
  if (detection.length === 0) return ''
  if (falsePositives.deaths === null) return 'unknown'
  const detectionTimes = detection.flatMap(({ allDeadS }) => allDeadS ?? [])
  if (detectionTimes.length < detection.length) return { text: 'missed', tone: 'bad' }
  return durationCell(Math.max(...detectionTimes))
}

/** The command is shown only if its column has a heading, `subject`. */
function progressColumns(trials: string, subject?: string): ColumnOf<Progress>[] {
  const progress = ({ finished, planned }: Progress): Cell => {
    const text = `${finished} of ${planned}`
    return finished < planned ? { text, tone: 'attention' } : text
  }
  const command = ({ command: text }: Progress): Cell => ({ text, look: 'code' })
  return [
    textColumn('when', 2, whenText),
    textColumn(trials, 0, progress),
    ...(subject ? [{ ...textColumn(subject, 1, command), mayBeCut: true }] : []),
  ]
}

const COMPARISON_COLUMNS: readonly ColumnOf<ReturnType<typeof comparisonEntry>>[] = [
  { ...textColumn('sides', 1, ({ sides }) => sides), mayBeCut: true },
  textColumn('when', 3, whenText),
  textColumn('verdict', 0, ({ record }) => ({
    text: decisionOf(record).label ?? VERDICT_WORDS[record.verdict],
    tone: decisionOf(record).mark,
  })),
  {
    ...textColumn('result', 2, ({ record }) => decisionOf(record).sentence),
    mayBeCut: true,
  },
]

const BISECTION_COLUMNS: readonly ColumnOf<Bisection>[] = [
  textColumn('when', 2, whenText),
  textColumn('metric', 1, ({ metric }) => metric),
  textColumn('result', 0, (one) => one.culprit?.sha.slice(0, 8) ?? one.outcome.replace('-', ' ')),
]

const CHECK_COLUMNS: readonly ColumnOf<CheckResult>[] = [
  textColumn('when', 2, whenText),
  textColumn('implementation', 1, ({ implementation }) => implementation.name),
  textColumn('cases', 0, ({ cases }) => countsText(cases)),
]

const CAPTURE_COLUMNS: readonly ColumnOf<CaptureRecord>[] = [
  textColumn('when', 5, whenText),
  textColumn('target', 1, ({ target }) => target.address ?? `pid ${target.pid}`),
  textColumn('tool', 4, ({ tool }) => tool.name),
  numberColumn('duration', 3, ({ durationS }) =>
    lengthCell(durationS, Number(durationS.toPrecision(3))),
  ),
  textColumn('outcome', 2, ({ outcome }) =>
    outcome === 'complete' ? outcome : { text: outcome.replace('-', ' '), tone: 'attention' },
  ),
  textColumn('commit', 6, commitText),
]

function durationCell(seconds: number | null | undefined): Cell {
  return { text: formatDuration(seconds), sortBy: seconds ?? undefined }
}

function lengthCell(seconds: number, shownS = seconds): Cell {
  return { text: formatDurationShort(shownS), sortBy: seconds }
}

function whenText({ startedAt }: Pick<Listed, 'startedAt'>): string {
  return `${startedAt.slice(0, 10)} ${startedAt.slice(11, 16)}`
}

/** The short commit hash, followed by `+` if there were uncommitted changes. */
function commitText({ commit }: Pick<RunRecord, 'commit'>): string {
  return commit === null ? '' : `${commit.sha.slice(0, 8)}${commit.dirty ? '+' : ''}`
}
