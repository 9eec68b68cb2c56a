/** Two captures of system calls side by side, as a table and in words. */

import {
  type Block,
  type Cell,
  type Document,
  numberColumn,
  presentOf,
  type Table,
  tableOfItems,
  textColumn,
  textOf,
} from '../../documents/document.ts'
import {
  ABSENT,
  formatCount,
  formatDuration,
  formatNumber,
  plural,
} from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { CallDiff, DiffVerdict, Sides, SyscallDiff, TimeVerdict } from '../metrics/diff.ts'

const ROWS_SHORT = 16

/** The tools that made the two captures. Durations from different tools are not comparable. */
export type DiffTools = { readonly a: string | null; readonly b: string | null }

type DiffNames = { readonly a: string; readonly b: string }

export type DiffedTraces = {
  readonly diff: SyscallDiff
  readonly names: DiffNames
  readonly tools: DiffTools
}

const COUNT_WORDS: Readonly<Record<DiffVerdict, string>> = {
  more: 'more',
  less: 'fewer',
  same: '',
  'too-few': 'too few',
}
const TIME_WORDS: Readonly<Record<TimeVerdict, string>> = {
  more: 'longer',
  less: 'shorter',
  same: '',
  'too-few': 'too few',
  waits: 'waits',
}

/** The report comparing two traces. `names` are the display names of A and B. */
export function syscallDiffDocument(
  diff: SyscallDiff,
  names: DiffNames,
  tools: DiffTools,
): Document {
  return {
    command: 'trace-syscalls diff',
    title: `${names.a} → ${names.b}`,
    about: [],
    blocks: diffBlocks(diff, names, tools),
  }
}

export function diffBlocks(diff: SyscallDiff, names: DiffNames, tools: DiffTools): Block[] {
  const facts = [
    ['A', names.a],
    ['B', names.b],
  ] as const
  return presentOf<Block>([
    { kind: 'facts', facts },
    diffTable(diff),
    textOf(...diffTexts(diff, tools)),
  ])
}

/** Lists call counts first, then durations. */
function diffTable({ per, rows }: SyscallDiff): Table | undefined {
  if (rows.length === 0) return undefined
  const table = tableOfItems('System calls in A and B', rows, [
    textColumn('call', 0, ({ name }) => name),
    numberColumn(`A per ${per}`, 0, ({ calls }) => formatNumber(calls.a)),
    numberColumn(`B per ${per}`, 0, ({ calls }) => formatNumber(calls.b)),
    numberColumn('change', 1, ({ calls }) => changeText(calls)),
    textColumn('', 0, verdictCell),
    numberColumn(`active time per ${per}, A → B`, 3, ({ workS }) => bothDurationsText(workS)),
    textColumn('p50, A → B', 2, timeText),
  ])
  return { ...table, rowsShort: ROWS_SHORT }
}

/** Highlights increases and decreases in different tones. */
function verdictCell({ presence, calls }: CallDiff): Cell {
  const text = presence === 'both' ? COUNT_WORDS[calls.verdict] : presence
  if (text === 'new' || text === 'more') return { text, tone: 'attention' }
  return text === 'vanished' || text === 'fewer' ? { text, tone: 'good' } : { text, look: 'quiet' }
}

function diffTexts(diff: SyscallDiff, tools: DiffTools): string[] {
  const { per, units, calls, workS, rtt } = diff
  const unit = (count: number) =>
    per === 'cycle' ? plural(count, timedNouns(diff).ping) : `${formatDuration(count)} long`
  const totals =
    `A has ${formatNumber(calls.a)} calls and ${formatDuration(workS.a)} of active time per ${per}; ` +
    `B has ${formatNumber(calls.b)} and ${formatDuration(workS.b)} (${unit(units.a)} and ${unit(units.b)})`
  const texts = [totals]
  if (rtt !== null)
    texts.push(
      `RTT p50 from system calls: ${formatDuration(rtt.a)} in A, ${formatDuration(rtt.b)} in B${verdictText(rtt)}`,
    )
  if (diff.filters !== undefined)
    texts.push(
      `A was traced with --filter ${diff.filters.a} and B with --filter ${diff.filters.b}, so only the calls that both cover are compared`,
    )
  if (tools.a !== tools.b)
    texts.push(
      `A was written by ${tools.a ?? 'an unknown tool'} and B by ${tools.b ?? 'an unknown tool'}: counts can be compared, times cannot`,
    )
  return [
    ...texts,
    'With one capture per side, a difference may be run-to-run variation. Use swimbench compare to compare builds',
  ]
}

/**
 * Compares median durations: `8.67 µs → 47.7 µs, +451 %, longer`. The change is omitted if only one capture has the
 * call.
 */
function timeText({ presence, p50S }: CallDiff): string {
  if (presence !== 'both') return bothDurationsText(p50S)
  const parts = [bothDurationsText(p50S), changeText(p50S), TIME_WORDS[p50S.verdict]]
  return parts.filter((part) => part !== '').join(', ')
}

function verdictText({ a, b, verdict }: Sides & { readonly verdict: DiffVerdict }): string {
  const change = changeText({ a, b })
  const words = {
    more: `significantly longer (${change})`,
    less: `significantly shorter (${change})`,
    same: 'no significant difference',
    'too-few': 'too few cycles for confidence intervals',
  }
  return `, ${words[verdict]}`
}

function bothDurationsText({ a, b }: Sides): string {
  return a === null && b === null ? ABSENT : `${formatDuration(a)} → ${formatDuration(b)}`
}

function changeText({ a, b }: Sides): string {
  if (a === null || b === null || a === 0) return ''
  const percent = 100 * (b / a - 1)
  if (Math.abs(percent) < 0.5) return '0 %'
  if (percent >= 1000) return `× ${formatNumber(b / a)}`
  return `${percent > 0 ? '+' : '−'}${formatCount(Math.abs(percent))} %`
}
