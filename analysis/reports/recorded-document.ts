/** All that was measured before, the newest first: what each run, comparison and capture found, and where its report is. */
import { type CheckResult, countsText } from '../conformance/result.ts'
import { formatDuration, formatDurationShort, plural } from '../figures/format.ts'
import type { Bisection } from '../records/bisection.ts'
import type { CaptureRecord } from '../records/capture-record.ts'
import type { Comparison } from '../records/comparison.ts'
import type { RunRecord } from '../records/run-record.ts'
import { VERDICT_TONES, VERDICT_WORDS, verdictSentences } from './comparison/comparison-verdict.ts'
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

/** Something that was recorded, and its report by a path that is relative to the document; undefined where there is none. */
export type Filed<Thing> = { readonly record: Thing; readonly page?: string | undefined }

export type Recorded = {
  readonly runs: readonly Filed<RunRecord>[]
  readonly captures: readonly Filed<CaptureRecord>[]
  readonly bisections?: readonly Filed<Bisection>[]
  readonly checks?: readonly Filed<CheckResult>[]
  readonly surveys: readonly {
    readonly id: string
    readonly startedAt: string
    readonly command: string
    readonly page?: string | undefined
    /** Number of planned runs that have finished. */
    readonly finished: number
    readonly planned: number
  }[]
  /** Comparisons do not store their own creation time. */
  readonly comparisons: readonly (Filed<Comparison> & {
    readonly startedAt: string
    readonly id?: string
  })[]
}

/** Lists stored results. `where` is the directory that was searched. */
export function recordedDocument(recorded: Recorded, where: string): Document {
  const { runs, captures, comparisons, surveys, bisections = [], checks = [] } = recorded
  const counts = presentOf([
    runs.length === 0 ? undefined : plural(runs.length, 'run'),
    surveys.length === 0 ? undefined : plural(surveys.length, 'sweep'),
    comparisons.length === 0 ? undefined : plural(comparisons.length, 'comparison'),
    bisections.length === 0 ? undefined : plural(bisections.length, 'bisection'),
    checks.length === 0 ? undefined : plural(checks.length, 'check'),
    captures.length === 0 ? undefined : plural(captures.length, 'capture'),
  ])
  return {
    command: 'report',
    title: `${counts.join(', ') || 'No runs'} in ${where}`,
    about: [],
    blocks: presentOf<Block>([
      counts.length > 0
        ? undefined
        : {
            kind: 'text',
            text: ['Record a run: ', { text: 'swimbench run --duration 30s', look: 'code' }],
          },
      part('answer', 'runs', 'Runs', [
        listOf('Runs', RUN_COLUMNS, newestFirst(runs, ofRecord).map(runRow)),
      ]),
      part('answer', 'surveys', 'Sweeps', [
        listOf(
          'Sweeps',
          SURVEY_COLUMNS,
          newestFirst(surveys, ({ startedAt }) => startedAt).map(surveyRow),
        ),
      ]),
      part('answer', 'comparisons', 'Comparisons', [
        listOf(
          'Comparisons',
          COMPARISON_COLUMNS,
          newestFirst(comparisons, ({ startedAt }) => startedAt).map(comparisonRow),
        ),
      ]),
      part('answer', 'bisections', 'Bisections', [
        listOf(
          'Bisections',
          BISECTION_COLUMNS,
          newestFirst(bisections, ofRecord).map(bisectionRow),
        ),
      ]),
      part('answer', 'checks', 'Checks', [
        listOf('Checks', CHECK_COLUMNS, newestFirst(checks, ofRecord).map(checkRow)),
      ]),
      part('answer', 'captures', 'Captures', [
        listOf('Captures', CAPTURE_COLUMNS, newestFirst(captures, ofRecord).map(captureRow)),
      ]),
    ]),
  }
}

const text = { holds: 'text' } as const
const number = { holds: 'number' } as const

const RUN_COLUMNS: readonly Column[] = [
  { name: 'run', ...text, rank: 0 },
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

function runRow({ record, page }: Filed<RunRecord>): Cell[] {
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

/** Until the last survivor knew of the crash that took longest. */
function detectionCell({ detection, falsePositives }: RunRecord): Cell {
  if (detection.length === 0) return ''
  if (falsePositives.deaths === null) return 'unknown'
  const known = detection.flatMap(({ allDeadS }) => allDeadS ?? [])
  if (known.length < detection.length) return { text: 'missed', tone: 'bad' }
  const longestS = Math.max(...known)
  return { text: formatDuration(longestS), sortBy: longestS }
}

const SURVEY_COLUMNS: readonly Column[] = [
  { name: 'sweep', ...text, rank: 0 },
  { name: 'when', ...text, rank: 2 },
  { name: 'runs', ...text, rank: 0 },
  { name: 'command', ...text, rank: 1, mayBeCut: true },
]

function surveyRow(survey: Recorded['surveys'][number]): Cell[] {
  const { id, startedAt, command, page, finished, planned } = survey
  const runs = `${finished} of ${planned}`
  return [
    { text: id, leadsTo: page },
    whenText(startedAt),
    finished < planned ? { text: runs, tone: 'attention' } : runs,
    { text: command, look: 'code' },
  ]
}

const COMPARISON_COLUMNS: readonly Column[] = [
  { name: 'comparison', ...text, rank: 0 },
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
    { text: VERDICT_WORDS[verdict], tone: VERDICT_TONES[verdict] },
    verdictSentences(record).join(' '),
  ]
}

const BISECTION_COLUMNS: readonly Column[] = [
  { name: 'bisection', ...text, rank: 0 },
  { name: 'when', ...text, rank: 2 },
  { name: 'metric', ...text, rank: 1 },
  { name: 'result', ...text, rank: 0 },
]

function bisectionRow({ record, page }: Filed<Bisection>): Cell[] {
  const { id, startedAt, metric, culprit, outcome } = record
  const result = culprit?.sha.slice(0, 8) ?? outcome.replace('-', ' ')
  return [{ text: id, leadsTo: page }, whenText(startedAt), metric, result]
}

const CHECK_COLUMNS: readonly Column[] = [
  { name: 'check', ...text, rank: 0 },
  { name: 'when', ...text, rank: 2 },
  { name: 'implementation', ...text, rank: 1 },
  { name: 'cases', ...text, rank: 0 },
]

function checkRow({ record, page }: Filed<CheckResult>): Cell[] {
  const { id, startedAt, implementation, cases } = record
  return [{ text: id, leadsTo: page }, whenText(startedAt), implementation.name, countsText(cases)]
}

const CAPTURE_COLUMNS: readonly Column[] = [
  { name: 'capture', ...text, rank: 0 },
  { name: 'when', ...text, rank: 5 },
  { name: 'target', ...text, rank: 1 },
  { name: 'tool', ...text, rank: 4 },
  { name: 'duration', ...number, rank: 3 },
  { name: 'outcome', ...text, rank: 2 },
  { name: 'commit', ...text, rank: 6 },
]

function captureRow({ record, page }: Filed<CaptureRecord>): Cell[] {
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

function listOf(
  label: string,
  columns: readonly Column[],
  rows: readonly (readonly Cell[])[],
): Table | undefined {
  return rows.length === 0 ? undefined : { kind: 'table', label, columns, rows, isSortable: true }
}

function newestFirst<Thing>(things: readonly Thing[], startedAt: (thing: Thing) => string) {
  return things.toSorted((a, b) => startedAt(b).localeCompare(startedAt(a)))
}

function ofRecord({ record }: Filed<{ readonly startedAt: string }>): string {
  return record.startedAt
}

function whenText(startedAt: string): string {
  return `${startedAt.slice(0, 10)} ${startedAt.slice(11, 16)}`
}

/** With a plus where something had been changed since. */
function commitText(commit: RunRecord['commit']): string {
  return commit === null ? '' : `${commit.sha.slice(0, 8)}${commit.dirty ? '+' : ''}`
}
