/** Sums `perf stat` output over threads, CPUs, intervals and runs. Never throws: other lines are counted and skipped. */

import type { PerfCounter, PerfStatReport, PerfThread } from '../records/perf-stat-report.ts'
import { addCounters } from './add-counters.ts'
import { coreEventsOf, withCoreShares } from './core-types.ts'
import { type CounterLine, type Run, splitRuns } from './perf-stat-runs.ts'

const THREAD = /^(.*)-(\d{1,10})$/s
const ALIASES = new Map([
  ['cs', 'context-switches'],
  ['migrations', 'cpu-migrations'],
  ['faults', 'page-faults'],
  ['cpu-cycles', 'cycles'],
  ['branch-instructions', 'branches'],
])
const MODIFIED = /^(.+?):([ukhIGHpPSDWebR]+)$/
/** These events occur in the kernel, so a counter restricted to user space sees none of them. */
const KERNEL_EVENTS = new Set(['context-switches', 'cpu-migrations'])
/** These events include kernel time regardless of their modifiers. */
const CLOCKS = new Set(['task-clock', 'cpu-clock'])
const UNRECOGNIZED_KEPT_MAX = 5
const LINE_CHARS_KEPT = 160

export type ParsedPerfStat = Omit<PerfStatReport, 'wallS' | 'cycles'>

type Row = { readonly thread: { readonly tid: number; readonly name: string } | undefined } & {
  readonly counter: PerfCounter
}

export function parsePerfStat(text: string): ParsedPerfStat {
  const { wallS: _, runs: __, ...parsed } = parseSavedPerfStat(text)
  return parsed
}

/** One run in the output. `command` and `wallS` are null if the output does not state them. */
export type PerfStatRun = Pick<Run, 'command' | 'wallS'> &
  Partial<Pick<Run, 'repeats' | 'cpuS'>> &
  Pick<PerfStatReport, 'counters'>

/** Also returns the runs that were added up, and the elapsed time, or null if the output does not state it. */
export function parseSavedPerfStat(
  text: string,
): ParsedPerfStat & { readonly wallS: number | null; readonly runs: readonly PerfStatRun[] } {
  const { runs, skipped } = splitRuns(text)
  const events = eventsOf(runs)
  const eventIn = (line: CounterLine) => events.get(line.event) ?? eventOf(line.event)
  const rowsByRun = runs.map((run) =>
    withCoreShares(run, (line) => eventIn(line).event).map((line) => rowOf(line, eventIn(line))),
  )
  const rows = rowsByRun.flat()
  const first = skipped
    .slice(0, UNRECOGNIZED_KEPT_MAX)
    .map((line) => line.slice(0, LINE_CHARS_KEPT))
  const wallS = runs.reduce((sum, run) => sum + (run.wallS ?? Number.NaN), 0)
  const allThreads = byThread(rows)
  const threads = allThreads.filter(hasRun).sort((a, b) => clockMs(b) - clockMs(a))
  return {
    counters: addCounters(rows.map(({ counter }) => counter)),
    threads,
    threadsIdle: allThreads.length - threads.length,
    unrecognized: { count: skipped.length, first },
    wallS: wallS > 0 ? wallS : null,
    runs: runs.map(({ command, wallS, repeats, cpuS }, index) => ({
      command,
      ...(repeats !== undefined && { repeats }),
      ...(cpuS.user !== undefined && { cpuS }),
      wallS,
      counters: addCounters((rowsByRun[index] ?? []).map(({ counter }) => counter)),
    })),
  }
}

/** If not, a ratio or rate of the sums would set one run's counter against another's. */
export function haveSameEvents(runs: readonly PerfStatRun[]): boolean {
  const eventsIn = ({ counters }: PerfStatRun) =>
    `${counters.flatMap(({ event, value }) => (value === null ? [] : event)).sort()}`
  return new Set(runs.map(eventsIn)).size <= 1
}

type PerfEvent = {
  /** The name to report and sum by. */
  readonly event: string
  /** Without modifiers, and with aliases resolved. */
  readonly base: string
  readonly spelling: string
  readonly modifiers: string
  readonly isUserOnly: boolean
}

/** An event that was counted in several ways (`cycles`, `cycles:u`) keeps each spelling, so they are not summed. Different runs may use different aliases for one way. */
function eventsOf(runs: readonly Run[]): Map<string, PerfEvent> {
  const events = new Map<string, PerfEvent>()
  const textsByRun = runs.map((run) => new Set([...run.lines.values()].map(({ event }) => event)))
  const texts = new Set(textsByRun.flatMap((ofRun) => [...ofRun]))
  const coreEvents = coreEventsOf(texts)
  const parse = (text: string) => eventOf(coreEvents.get(text)?.spelling ?? text)
  for (const group of Map.groupBy(texts, (text) => parse(text).base).values()) {
    const coreTypes = new Set(group.map((text) => coreEvents.get(text)?.coreType))
    const ways = new Set(
      group.map((text) => `${coreEvents.get(text)?.coreType} ${parse(text).modifiers}`),
    )
    const isRepeatedIn = (ofRun: ReadonlySet<string>) =>
      group.filter((text) => ofRun.has(text)).length > coreTypes.size
    const isAmbiguous =
      ways.size > coreTypes.size || (group.length > coreTypes.size && textsByRun.some(isRepeatedIn))
    for (const text of group) {
      const parsed = parse(text)
      events.set(text, isAmbiguous ? { ...parsed, event: parsed.spelling } : parsed)
    }
  }
  return events
}

function eventOf(text: string): PerfEvent {
  const spelling = text.replace(/:$/, '')
  const [, name = spelling, modifiers = ''] = MODIFIED.exec(spelling) ?? []
  const base = ALIASES.get(name) ?? name
  const isKernelOnly = modifiers.includes('k') && !modifiers.includes('u')
  return {
    event: isKernelOnly ? spelling : base,
    base,
    spelling,
    modifiers,
    isUserOnly: modifiers.includes('u') && !modifiers.includes('k') && !CLOCKS.has(base),
  }
}

function rowOf(line: CounterLine, perfEvent: PerfEvent): Row {
  const { scope, value, unit, percent, isLowerBound } = line
  const { event, base, isUserOnly } = perfEvent
  const [, name = '', tid] = THREAD.exec(scope) ?? []
  const status = statusOf(value, perfEvent)
  // A clock without a unit is either whole nanoseconds or fractional milliseconds, depending on perf's version.
  const isNs = unit === 'ns' || (unit === '' && CLOCKS.has(base) && Number.isInteger(value))
  const isTime = isNs || unit === 'msec' || CLOCKS.has(base)
  return {
    thread: tid === undefined ? undefined : { tid: Number(tid), name },
    counter: {
      event: isTime || unit === '' ? event : `${event} (${unit})`,
      unit: isTime ? 'ms' : 'count',
      value: status === 'counted' ? Number(value) / (isNs ? 1e6 : 1) : null,
      status,
      isUserOnly,
      countedShare: status === 'counted' ? Math.min(1, Math.max(0, percent / 100)) : 0,
      ...(isLowerBound && { isLowerBound }),
    },
  }
}

function statusOf(
  value: CounterLine['value'],
  { base, isUserOnly }: PerfEvent,
): PerfCounter['status'] {
  if (value === 'not-supported') return value
  if (isUserOnly && KERNEL_EVENTS.has(base)) return 'not-permitted'
  return value === 'not-counted' ? value : 'counted'
}

function byThread(rows: readonly Row[]): PerfThread[] {
  const groups = Map.groupBy(rows, ({ thread }) => thread && `${thread.tid} ${thread.name}`)
  return [...groups.values()].flatMap((own) => {
    const thread = own[0]?.thread
    return thread ? { ...thread, counters: addCounters(own.map(({ counter }) => counter)) } : []
  })
}

function hasRun({ counters }: PerfThread): boolean {
  return counters.some(({ status }) => status === 'counted')
}

function clockMs({ counters }: PerfThread): number {
  return counters.find(({ event }) => event === 'task-clock')?.value ?? 0
}
