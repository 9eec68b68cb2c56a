/** The changes in counters and untimed trials, one line each, and their differential flame graph. */

import { shortName } from '../../cost/judgement/describe-change.ts'
import { costMetricNamed } from '../../cost/metrics/cost-metrics.ts'
import { type Block, type Fact, type Part, part } from '../../documents/document.ts'
import { formatBytes, formatDuration, formatNumber, plural } from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { Change, Comparison, Row } from '../../records/comparison.ts'
import type { ProfileDiff } from '../../stacks/diff-profiles.ts'
import { diffSheetOf } from '../../stacks/graph/graph-sheet.ts'
import { MEMORY_GROWTH } from '../changes/trial-changes.ts'

const LABELS: Partial<Record<Change['kind'], string>> = {
  function: 'CPU',
  syscall: 'Syscalls',
  message: 'Messages',
  counter: 'Counters',
}

/** The counters and gauges whose meaning the contract defines. */
const KNOWN_COUNTERS: ReadonlyMap<string, Pick<Change, 'name'> & Partial<Pick<Change, 'unit'>>> =
  new Map([
    ['allocatedBytes', { name: 'allocated memory', unit: 'bytes' }],
    ['liveBytes', { name: 'live memory', unit: 'bytes' }],
    ['broadcastQueue', { name: 'queued broadcasts' }],
  ])

const NOTES_MAX = 2
/** Only the details name such a function. */
const INCIDENTAL = "a thread's loop"

/** The changes that have no row among the metrics and counts. Failures and errors have sentences instead. */
export function secondaryChanges({
  changes = [],
  metrics = [],
  extraRows = [],
}: Comparison): Change[] {
  const ids = new Set([...metrics.map(({ metric }) => metric), ...extraRows.map(({ id }) => id)])
  return changes.filter(({ kind, name }) =>
    kind === 'metric'
      ? !ids.has(name) && !costMetricNamed(name)
      : kind !== 'failure' && kind !== 'error',
  )
}

/** A change in a counter, or one that the untimed trials found. Those list only what is beyond their own margins. */
export function changeRow(change: Change): Row {
  const { kind, name, base, candidate, interval = null, verdict } = change
  return {
    id: name,
    name: `${subjectOf(change)} ${periodText(change)}`,
    unit: inWords(change).unit,
    better: candidate > base === (verdict === 'regression') ? 'lower' : 'higher',
    scale: 'difference',
    base,
    candidate,
    change: candidate - base,
    interval,
    margin: 0,
    verdict,
    clause: changeSentence(change),
    nextStep:
      kind === 'function'
        ? "look at it in the report's flame graph"
        : 'check whether the commit intends that',
    isMinor: true,
  }
}

/**
 * The line on the counts that the timed runs outweigh, apart from any that `headline` names. Empty if there are none.
 * A time under the tools can exceed the whole gain, so only the details have those.
 */
export function notesText({ changes = [] }: Comparison, headline: string): string {
  const clauses = changes
    .filter((change) => change.isNote && !isTime(change))
    // What rose may surprise the author, so it comes first.
    .toSorted((a, b) => Number(b.verdict === 'regression') - Number(a.verdict === 'regression'))
    .map(changeSentence)
    .filter((clause) => !headline.includes(clause))
  if (clauses.length === 0) return ''
  const others = clauses.length - NOTES_MAX
  const rest = others > 0 ? ` The details have ${plural(others, 'more such change')}.` : ''
  return `Note: ${clauses.slice(0, NOTES_MAX).join(', and ')}.${rest}`
}

/** A known counter with its plain name and its unit. The JSON keeps those that the member reported. */
function inWords(change: Change): Change {
  return change.kind === 'counter' ? { ...change, ...KNOWN_COUNTERS.get(change.name) } : change
}

/** Names from the subject keep their case. */
function subjectOf(change: Change): string {
  const { kind, name, unit, isIncidental } = inWords(change)
  if (isIncidental) return `CPU in ${INCIDENTAL}`
  if (kind === 'function') return `CPU in ${shortName(name)}`
  const subjects: Partial<Record<Change['kind'], string>> = {
    syscall: `${unit === 'seconds' ? 'time in' : 'calls of'} ${name}`,
    message: `${name} ${unit === 'bytes' ? 'traffic' : 'messages'}`,
    metric: name === MEMORY_GROWTH ? 'memory growth' : 'instructions',
  }
  return subjects[kind] ?? name
}

function changeSentence(change: Change): string {
  if (change.isIncidental) return `${INCIDENTAL} ${timeText(change)}`
  if (isTime(change)) return `${shortName(change.name)}${callerText(change)} ${timeText(change)}`
  return `${subjectOf(change)} went from ${levelTexts(change).join(' to ')} ${periodText(change)}`
}

/**
 * The function or system call that may explain a regression of `measuredS`, as the object of "look at". Its own time was taken under
 * a tool, and includes work outside round trips. If that is more than `measuredS`, it gives way to the scaled time, or to none.
 */
export function suspectClause(
  change: Change,
  measuredS: number,
  rttCause: Comparison['rttCause'],
): string {
  const { name, base, candidate } = change
  if (!isTime(change))
    return `the calls of ${name}, which went from ${levelTexts(change).join(' to ')} ${periodText(change)}`
  const subject = `${shortName(name)}${callerText(change)}`
  if (candidate - base <= measuredS) return `${subject}, which ${timeText(change)}`
  if (rttCause?.site.function === name && rttCause.site.activity === 'works')
    return `${subject}, which adds ${formatDuration(rttCause.addedS)} to a round trip`
  return `${subject}, which takes more ${timeNoun(change)}`
}

/** The function or system call that may explain a gain, without a time of its own. */
export function savingClause(change: Change): string {
  if (!isTime(change)) return changeSentence(change)
  return `${shortName(change.name)}${callerText(change)} takes less ${timeNoun(change)}`
}

/** Whether it is the CPU time of a function, or the time in a system call. */
export function isTime({ kind, unit }: Change): boolean {
  return kind === 'function' || (kind === 'syscall' && unit === 'seconds')
}

function timeText(change: Change): string {
  const { base, candidate } = change
  const amount = `${formatDuration(Math.abs(candidate - base))} ${candidate > base ? 'more' : 'less'}`
  return `takes ${amount} ${timeNoun(change)} ${periodText(change)}`
}

function timeNoun({ kind }: Change): string {
  return kind === 'function' ? 'CPU time' : 'time'
}

export function changeSummary(changes: readonly Change[] = []): Block | undefined {
  const facts = changes.map((change): Fact => [labelOf(change), trialText(change)])
  const byLabel = Map.groupBy(facts, ([label]) => label)
  return facts.length === 0 ? undefined : { kind: 'facts', facts: [...byLabel.values()].flat() }
}

function labelOf({ kind, name }: Change): string {
  return LABELS[kind] ?? (name === MEMORY_GROWTH ? 'Memory' : 'CPU')
}

export function flameGraphPart(diff: ProfileDiff | undefined): Part | undefined {
  return part('detail', 'flame-graph', 'Differential flame graph', [
    diff && { kind: 'graph', sheets: [diffSheetOf(diff)], inWords: [] },
  ])
}

/** Describes a change in a counter, or one that the untimed trials found. */
function trialText(change: Change): string {
  const { kind, name, bytesEach } = change
  const title = kind === 'metric' || kind === 'counter' ? subjectOf(change) : name
  const sizeNote =
    bytesEach === undefined
      ? ''
      : ` (${wholeBytes(bytesEach.base)} → ${wholeBytes(bytesEach.candidate)} each)`
  return `${title}${callerText(change)}: ${levelTexts(change).join(' → ')} ${periodText(change)}${sizeNote}`
}

function levelTexts(change: Change): string[] {
  const { base, candidate, unit } = inWords(change)
  const format = unit === 'seconds' ? formatDuration : unit === 'bytes' ? wholeBytes : formatNumber
  return [base, candidate].map((value) => (value === 0 ? '0' : format(value)))
}

function callerText({ caller }: Change): string {
  return caller === undefined ? '' : ` (called from ${shortName(caller)})`
}

function periodText(change: Change): string {
  const { per, stage } = change
  const period =
    per === undefined
      ? 'on average'
      : `per ${per === 'cycle' ? timedNouns(change).countedCycle : per}`
  return stage === 'updates' && per !== 'update' ? `${period} in the runs with updates` : period
}

function wholeBytes(bytes: number): string {
  return formatBytes(Math.round(bytes))
}
