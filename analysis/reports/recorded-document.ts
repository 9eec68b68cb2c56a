/** The list of stored results, newest first: the main finding of each, and a link to its report. */
import { type CheckResult, countsText } from '../conformance/result.ts'
import { formatDuration, formatDurationShort, plural } from '../formatting/format.ts'
import type { Bisection } from '../records/bisection.ts'
import type { CaptureRecord } from '../records/capture-record.ts'
import type { Comparison } from '../records/comparison.ts'
import type { Field } from '../records/field.ts'
import type { RunRecord } from '../records/run-record.ts'
import { decisionOf, VERDICT_WORDS, verdictSentences } from './comparison/comparison-verdict.ts'
import {
  type Block,
  type Cell,
  type Column,
  type Document,
  part,
  presentOf,
  type Table,
} from './document.ts'
import { verdictOf } from './run/run-verdict.ts'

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
    section('runs', 'run', runs, RUN_COLUMNS, runRow),
    section('surveys', 'sweep', surveys, progressColumns('runs'), progressRow),
    section('comparisons', 'comparison', comparisons, COMPARISON_COLUMNS, comparisonRow),
    section(
      'unfinished',
      'unfinished comparison',
      unfinished,
      progressColumns('blocks').slice(0, -1),
      (one) => progressRow(one).slice(0, -1),
      ({ command }) => `swimbench ${command}`,
    ),
    section('bisections', 'bisection', bisections, BISECTION_COLUMNS, bisectionRow),
    section('checks', 'check', checks, CHECK_COLUMNS, checkRow),
    section('fields', 'field result', fields, progressColumns('runs', 'implementations'), fieldRow),
    section('captures', 'capture', captures, CAPTURE_COLUMNS, captureRow),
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

type Dated = { readonly startedAt: string }

function section<Entry extends Dated | StoredResult<Dated>>(
  id: string,
  noun: string,
  entries: readonly Entry[] | undefined,
  otherColumns: readonly Column[],
  row: (entry: Entry) => Cell[],
  /** Commands are listed below the table, which would cut them off. */
  resumeCommand?: (entry: Entry) => string,
) {
  if (entries === undefined || entries.length === 0) return undefined
  const dateOf = (one: Dated | StoredResult<Dated>) =>
    ('startedAt' in one ? one : one.record).startedAt
  const sorted = entries.toSorted((a, b) => dateOf(b).localeCompare(dateOf(a)))
  const rows = sorted.map(row)
  const commands = resumeCommand && ({ kind: 'code', lines: sorted.map(resumeCommand) } as const)
  const label = `${noun.charAt(0).toUpperCase()}${noun.slice(1)}s`
  const columns = [{ name: noun, ...text, rank: 0 }, ...otherColumns]
  const table: Table = { kind: 'table', label, columns, rows, isSortable: true }
  return {
    count: plural(entries.length, noun),
    block: part('answer', id, label, [table, commands]),
  }
}

const text = { holds: 'text' } as const
const number = { holds: 'number' } as const

const RUN_COLUMNS: readonly Column[] = [
  { name: 'when', ...text, rank: 5 },
  { name: 'RTT p50', ...number, rank: 0 },
  { name: 'RTT p99', ...number, rank: 3 },
  { name: 'slowest detection', ...number, rank: 1 },
  { name: 'verdict', ...text, rank: 2, mayBeCut: true },
  { name: 'scenario', ...text, rank: 8 },
  { name: 'nodes', ...number, rank: 7 },
  { name: 'duration', ...number, rank: 6 },
  { name: 'commit', ...text, rank: 4 },
]

function runRow({ record, page }: StoredResult<RunRecord>): Cell[] {
  const { id, startedAt, config, durationS, rtt, commit } = record
  const verdict = verdictOf(record)
  return [
    { text: id, leadsTo: page },
    whenText(startedAt),
    { text: formatDuration(rtt?.p50), sortBy: rtt?.p50 ?? undefined },
    { text: formatDuration(rtt?.p99), sortBy: rtt?.p99 ?? undefined },
    detectionCell(record),
    verdict.tone === 'good' ? verdict.text : verdict,
    record.world === 'simulated' ? `${config.scenario}, simulated` : config.scenario,
    { text: String(config.nodes), sortBy: config.nodes },
    { text: formatDurationShort(durationS), sortBy: durationS },
    commitText(commit),
  ]
}

/** The longest full detection time. */
function detectionCell({ detection, falsePositives }: RunRecord): Cell {
  if (detection.length === 0) return ''
  if (falsePositives.deaths === null) return 'unknown'
  const detectionTimes = detection.flatMap(({ allDeadS }) => allDeadS ?? [])
  if (detectionTimes.length < detection.length) return { text: 'missed', tone: 'bad' }
  const longestS = Math.max(...detectionTimes)
  return { text: formatDuration(longestS), sortBy: longestS }
}

function progressColumns(trials: string, subject = 'command'): Column[] {
  return [
    { name: 'when', ...text, rank: 2 },
    { name: trials, ...text, rank: 0 },
    { name: subject, ...text, rank: 1, mayBeCut: true },
  ]
}

function fieldRow({ id, record, page }: StoredResult<Field> & { readonly id: string }): Cell[] {
  const { startedAt, entries, runs, plannedRuns: planned } = record
  const command = entries.map(({ name }) => name).join(', ')
  return progressRow({ id, page, startedAt, command, finished: runs.length, planned })
}

function progressRow({ id, startedAt, command, page, finished, planned }: Progress): Cell[] {
  const runs = `${finished} of ${planned}`
  return [
    { text: id, leadsTo: page },
    whenText(startedAt),
    finished < planned ? { text: runs, tone: 'attention' } : runs,
    { text: command, look: 'code' },
  ]
}

const COMPARISON_COLUMNS: readonly Column[] = [
  { name: 'sides', ...text, rank: 1, mayBeCut: true },
  { name: 'when', ...text, rank: 3 },
  { name: 'verdict', ...text, rank: 0 },
  { name: 'result', ...text, rank: 2, mayBeCut: true },
]

function comparisonRow({ id, record, page, startedAt }: Recorded['comparisons'][number]): Cell[] {
  const { base, candidate, verdict } = record
  const sides = `${base} → ${candidate}`
  return [
    { text: id ?? sides, leadsTo: page },
    sides,
    whenText(startedAt),
    { text: VERDICT_WORDS[verdict], tone: decisionOf(record).mark },
    verdictSentences(record).join(' '),
  ]
}

const BISECTION_COLUMNS: readonly Column[] = [
  { name: 'when', ...text, rank: 2 },
  { name: 'metric', ...text, rank: 1 },
  { name: 'result', ...text, rank: 0 },
]

function bisectionRow({ record, page }: StoredResult<Bisection>): Cell[] {
  const { id, startedAt, metric, culprit, outcome } = record
  const result = culprit?.sha.slice(0, 8) ?? outcome.replace('-', ' ')
  return [{ text: id, leadsTo: page }, whenText(startedAt), metric, result]
}

const CHECK_COLUMNS: readonly Column[] = [
  { name: 'when', ...text, rank: 2 },
  { name: 'implementation', ...text, rank: 1 },
  { name: 'cases', ...text, rank: 0 },
]

function checkRow({ record, page }: StoredResult<CheckResult>): Cell[] {
  const { id, startedAt, implementation, cases } = record
  return [{ text: id, leadsTo: page }, whenText(startedAt), implementation.name, countsText(cases)]
}

const CAPTURE_COLUMNS: readonly Column[] = [
  { name: 'when', ...text, rank: 5 },
  { name: 'target', ...text, rank: 1 },
  { name: 'tool', ...text, rank: 4 },
  { name: 'duration', ...number, rank: 3 },
  { name: 'outcome', ...text, rank: 2 },
  { name: 'commit', ...text, rank: 6 },
]

function captureRow({ record, page }: StoredResult<CaptureRecord>): Cell[] {
  const { id, startedAt, target, tool, durationS, outcome, commit } = record
  return [
    { text: id, leadsTo: page },
    whenText(startedAt),
    target.address ?? `pid ${target.pid}`,
    tool.name,
    { text: formatDurationShort(Number(durationS.toPrecision(3))), sortBy: durationS },
    outcome === 'complete' ? outcome : { text: outcome.replace('-', ' '), tone: 'attention' },
    commitText(commit),
  ]
}

function whenText(startedAt: string): string {
  return `${startedAt.slice(0, 10)} ${startedAt.slice(11, 16)}`
}

/** The short commit hash, followed by `+` if there were uncommitted changes. */
function commitText(commit: RunRecord['commit']): string {
  return commit === null ? '' : `${commit.sha.slice(0, 8)}${commit.dirty ? '+' : ''}`
}
