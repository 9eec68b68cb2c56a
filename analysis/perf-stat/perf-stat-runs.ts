/** Splits `perf stat` output into runs (`--append` writes several) and makes sure that nothing counts twice. */

import stripAnsi from 'strip-ansi'
import { linesOf } from '../records/text-lines.ts'
import { type Beginning, excerptSeconds } from './intervals.ts'

const RUN_START = /^(?:# started on |Performance counter stats for )/
const COMMAND = /^Performance counter stats for ('.*'|.*?(?=(?: \(\d+ runs\))?:$))/
const REPEATS = / \((\d{1,9}) runs\):$/
const TABLE_START = /^(?:Performance counter stats for |#\s+time\s)/
/** Identifies a table that was copied without its heading. */
const COMMON_EVENT =
  /^(?:\w+\/)?(?:(?:task|cpu)-clock|context-switches|page-faults|(?:cpu-)?cycles|instructions)\b/
/** A line with only a derived metric: `TopdownL1 (cpu_core) # 11.9 % tma_retiring`, or `,,,,,11.9,% tma_retiring`. */
const METRIC_ONLY = /^(?:Topdown\w+ )?(?:\(\w+\) )?# |^[,;|].*(?:Topdown|tma_)/
/** Continues the row above it. With `-I`, it starts with the time. */
const FURTHER_METRIC = /^\s+(?:\d{1,10}\.\d{9}\s+)?#\s/
/** Some versions name the core type after the event: `cycles [cpu_atom]`. */
const CORE_TYPE_SUFFIX = / ([A-Za-z][\w:.-]{0,80}) \[(cpu_(?:core|atom|lowpower))\]/
const INTEL_CORE_TYPE = /^cpu_(?:core|atom)\//
/** Hardware cache events, which some versions of perf print once per core type without naming the type. */
const CACHE_EVENT = /^(?:L1-[di]cache|LLC|[di]TLB|branch|node)-(?:load|store|prefetch)/
const CPUS_UTILIZED = /(\d{1,6}[.,]\d{3,6})"?[\s,;|]+(?:"metric-unit" ?: ?")?CPUs utilized/
const COMMAND_CHARS_MAX = 4096
const TIME = /^(\d{1,10}(?:[.,]\d+)?)\s+(?:\+-\s+\S+\s+)?seconds (time elapsed|user|sys)/

export class Run {
  /** What was measured, as the heading of a table quotes it. CSV and JSON have no heading. */
  command: string | null = null
  /** With `perf stat -r`, the number of runs of which the values are the mean. Only a table's heading states it. */
  repeats: number | undefined
  readonly lines = new Map<string, CounterLine>()
  /** Null if the output does not state it. */
  wallS: number | null = null
  /** The CPU time below a table, which perf prints for a command that it started. */
  readonly cpuS: { user?: number; kernel?: number } = {}
  hasIntervals = false
  #isHybrid = false
  #heading: Beginning['heading']
  #clock: Beginning['clock']

  noteHeading(text: string): void {
    if (text.startsWith('# started on ')) this.#heading = 'file'
    if (text.startsWith('# time ') && this.lines.size === 0) this.#heading ??= 'table'
  }

  /** Keeps the first CPU time that has "CPUs utilized" beside it. `counter` was read from `text`. */
  noteClock(text: string, counter: CounterLine): void {
    if (this.#clock || counter.unit !== 'msec' || typeof counter.value !== 'number') return
    const cpus = CPUS_UTILIZED.exec(text)?.[1]
    if (cpus) this.#clock = { cpuS: counter.value / 1000, cpus: parseDecimal(cpus) }
  }

  /** False for a duplicate, such as an event that was counted in two groups. */
  add(line: CounterLine): boolean {
    const { timeS, scope, cgroup, event, value } = line
    // The totals that --summary prints after the intervals.
    if (this.hasIntervals && timeS === undefined) return true
    this.#isHybrid ||= INTEL_CORE_TYPE.test(event)
    let key = `${timeS} ${scope} ${cgroup} ${event}`
    if (this.#isHybrid && this.lines.has(key) && CACHE_EVENT.test(event)) key += ' on other cores'
    if (this.lines.has(key)) return false
    this.lines.set(key, line)
    if (timeS !== undefined) {
      this.hasIntervals = true
      this.wallS = timeS
    } else if (event.startsWith('duration_time') && typeof value === 'number')
      this.wallS = value / 1e9
    return true
  }

  /** An excerpt covers only its own intervals. If it begins within one, that one is dropped, so that all events cover the same time. */
  fitToExcerpt(): void {
    if (!this.hasIntervals) return
    const intervals = Map.groupBy(this.lines, ([, { timeS = 0 }]) => timeS)
    const endsS = [...intervals.keys()].sort((a, b) => a - b)
    const coveredS = excerptSeconds(endsS, { heading: this.#heading, clock: this.#clock })
    if (coveredS === undefined) return
    const [first = [], second = []] = endsS.slice(0, 2).map((endS) => intervals.get(endS))
    const eventsIn = (lines: typeof first): number =>
      new Set(lines.map(([, line]) => line.event)).size
    this.wallS = coveredS
    if (eventsIn(first) >= eventsIn(second)) return
    for (const [key] of first) this.lines.delete(key)
    const [startS = 0, ...laterS] = endsS
    const sinceStartS = laterS.map((endS) => endS - startS)
    this.wallS = excerptSeconds(sinceStartS, {}) ?? sinceStartS.at(-1) ?? null
  }

  /** A cgroup's counts include those of the cgroups inside it, which must not be added to them. */
  dropNestedCgroups(): void {
    const counted = new Set(
      [...this.lines.values()].map(({ event, cgroup }) => `${event} ${cgroup}`),
    )
    for (const [key, { event, cgroup }] of this.lines) {
      const parts = cgroup === '' ? [] : cgroup.split('/')
      if (parts.some((_, depth) => counted.has(`${event} ${parts.slice(0, depth).join('/')}`)))
        this.lines.delete(key)
    }
  }
}

export function splitRuns(text: string): {
  readonly runs: readonly Run[]
  readonly skipped: readonly string[]
} {
  let run = new Run()
  const runs = [run]
  const skipped: string[] = []
  let isInTable = false
  // On a terminal, perf colours its metrics.
  for (const line of linesOf(withPercentsInRow(stripAnsi(text)))) {
    const trimmed = line.trim().replace(/\s+/g, ' ')
    const [, seconds, clock] = TIME.exec(trimmed) ?? []
    isInTable ||= TABLE_START.test(trimmed)
    if (RUN_START.test(trimmed)) {
      const isSummary = run.hasIntervals && !trimmed.startsWith('#')
      if (!isSummary) {
        run = new Run()
        runs.push(run)
      }
      run.command ??= COMMAND.exec(trimmed)?.[1]?.slice(0, COMMAND_CHARS_MAX) ?? null
      run.repeats ??= Number(REPEATS.exec(trimmed)?.[1]) || undefined
    } else if (seconds !== undefined) {
      if (clock === 'time elapsed') run.wallS = parseDecimal(seconds)
      else run.cpuS[clock === 'user' ? 'user' : 'kernel'] = parseDecimal(seconds)
      isInTable = false
    } else if (trimmed !== '' && !METRIC_ONLY.test(trimmed)) {
      const row = parseTableLine(line)
      isInTable ||= COMMON_EVENT.test(row?.event ?? '')
      const counter = parseCsvOrJsonLine(line.trimEnd()) ?? (isInTable ? row : undefined)
      if (counter) run.noteClock(trimmed, counter)
      if (counter === undefined || !run.add(counter)) skipped.push(line)
    }
    run.noteHeading(trimmed)
  }
  for (const one of runs) {
    one.dropNestedCgroups()
    one.fitToExcerpt()
  }
  return { runs: runs.filter(({ lines }) => lines.size > 0), skipped }
}

/** A counter with several metrics takes several lines, and perf prints its running time at the end of the last. */
function withPercentsInRow(text: string): string {
  const lines = text.split('\n')
  let rowAt = 0
  for (const [at, line] of lines.entries()) {
    if (line.length > LINE_CHARS_MAX || !FURTHER_METRIC.test(line)) {
      rowAt = at
      continue
    }
    const row = lines[rowAt]?.trimEnd() ?? ''
    const [percent] = TABLE_PERCENT.exec(line.trimEnd()) ?? []
    const lacksPercent = row.length <= LINE_CHARS_MAX && !TABLE_PERCENT.test(row)
    if (percent && lacksPercent && parseTableLine(row)) lines[rowAt] = `${row} ${percent}`
  }
  return lines.join('\n')
}

export type CounterLine = {
  /** End of the interval, with `-I`. */
  readonly timeS: number | undefined
  /** `name-tid` with `--per-thread`, `CPU3` with `-A`, `S0` with `--per-socket`; otherwise empty. */
  readonly scope: string
  /** With `-G`, its path without outer slashes. Empty for the root, and for none. */
  readonly cgroup: string
  readonly value: number | 'not-counted' | 'not-supported'
  readonly unit: string
  /** Including modifiers: `cycles:u`. */
  readonly event: string
  /** How much of the time the counter was running. */
  readonly percent: number
  /** For how long it was running; 0 in a table, which does not state it. */
  readonly runningNs: number
  /** The value covers a part of the time, and cannot be scaled up. */
  readonly isLowerBound?: boolean
}

type Fields = Partial<
  Record<
    'time' | 'scope' | 'cgroup' | 'value' | 'unit' | 'event' | 'percent' | 'running',
    string | undefined
  >
>

const LINE_CHARS_MAX = 1024
const MISSING = '<not counted>|<not supported>'
const DECIMAL = String.raw`\d{1,20}(?:[.,]\d+)?`
const GROUPED = String.raw`\d{1,20}(?:[.,'’ ]\d{2,3}){0,6}(?:[.,]\d+)?`
const VALUE = new RegExp(`^(?:${DECIMAL}|${MISSING})$`)

/** The optional time and scope columns. A thread name may contain the separator. */
function leadingColumns(separator: string): string {
  const scope = String.raw`.*-\d{1,10}|CPU\d+|[SN]\d[\w-]*${separator}\d+`
  return String.raw`^(?: *(?:(?<time>\d{1,10}\.\d{9})|summary)${separator})?(?:(?<scope>${scope})${separator})?`
}

const CSV_LINES = [',', ';', '\t', '\\|'].map((separator) => {
  const columns = [
    `(?<value>${DECIMAL}|${MISSING})`,
    '(?<unit>[A-Za-z]*)',
    // With -G the cgroup follows the event, and with -r the relative deviation.
    String.raw`(?<event>\w+/[^/]*/:?\w*|[^${separator}]+)(?:${separator}(?<cgroup>(?:[^\d${separator}][^${separator}]*)?))?(?:${separator}${DECIMAL}%)?`,
    String.raw`(?<running>\d+)`,
    `(?<percent>${DECIMAL})(?:${separator}|$)`,
  ]
  return new RegExp(leadingColumns(separator) + columns.join(separator), 's')
})

const TABLE_LINE = new RegExp(
  String.raw`${leadingColumns(' ')}(?<value>${GROUPED}|${MISSING}) (?:(?<unit>msec|ns|Joules|MiB) )?(?<event>[A-Za-z]\S*)(?: (?<cgroup>[^\s#([]\S*))?(?: [#([]|$)`,
)
const EVENT_NAME = /[-_:./]\w|^(?:cycles|instructions|branches|cs|faults|migrations|r[0-9a-f]+)$/
const TABLE_PERCENT = new RegExp(String.raw`[([] ?(${DECIMAL})%[)\]]$`)

/** Parses a counter line of CSV (`-x`) or JSON (`-j`) output. Like the default table, it may use any number locale. */
function parseCsvOrJsonLine(line: string): CounterLine | undefined {
  if (line.length > LINE_CHARS_MAX) return undefined
  if (line.startsWith('{') && line.includes('"counter-value"')) return parseJsonLine(line)
  for (const pattern of CSV_LINES) {
    const fields = pattern.exec(line)?.groups
    if (fields !== undefined) return counterLine(fields)
  }
  return undefined
}

function parseTableLine(line: string): CounterLine | undefined {
  if (line.length > LINE_CHARS_MAX) return undefined
  const text = line.trim().replace(/\s+/g, ' ').replace(CORE_TYPE_SUFFIX, ' $2/$1/')
  const fields: Fields | undefined = TABLE_LINE.exec(text)?.groups
  if (fields === undefined) return undefined
  // A program's own line, such as `3 peers joined`, also has two words after a number.
  if (fields.cgroup !== undefined && !EVENT_NAME.test(fields.event ?? '')) return undefined
  return counterLine({
    ...fields,
    // perf prints two or six decimals, so a final group of three digits is never a fraction.
    value: fields.value?.replace(/[.,'’ ](?=\d{3}$|\d+\D)/g, ''),
    unit: text.includes(' (msec)') ? 'msec' : fields.unit,
    percent: TABLE_PERCENT.exec(text)?.[1],
  })
}

/** Reads field by field, because decimal commas make perf's output invalid JSON. */
function parseJsonLine(line: string): CounterLine | undefined {
  const pairs = line.matchAll(/"([\w-]+)" *: *(?:"([^"]*)"|(\d+(?:[.,]\d+)?))/g)
  const fields = new Map([...pairs].map(([, key, text, number]) => [key, text ?? number]))
  const scopes = ['thread', 'cpu', 'core', 'cache', 'cluster', 'die', 'socket', 'node']
  return counterLine({
    time: fields.get('interval'),
    scope: scopes.flatMap((key) => fields.get(key) ?? []).join(' '),
    cgroup: fields.get('cgroup'),
    value: fields.get('counter-value'),
    unit: fields.get('unit'),
    event: fields.get('event'),
    percent: fields.get('pcnt-running'),
    running: fields.get('event-runtime'),
  })
}

function counterLine(fields: Fields): CounterLine | undefined {
  const { time, scope = '', value = '', unit = '', event, percent = '100' } = fields
  if (event === undefined || !VALUE.test(value)) return undefined
  const missing = value === '<not counted>' ? 'not-counted' : 'not-supported'
  return {
    timeS: time === undefined ? undefined : parseDecimal(time) || 0,
    scope,
    cgroup: (fields.cgroup ?? '').replace(/^\/|\/$/g, ''),
    value: value.startsWith('<') ? missing : parseDecimal(value),
    unit,
    event,
    percent: parseDecimal(percent) || 0,
    runningNs: Number(fields.running) || 0,
  }
}

function parseDecimal(text: string): number {
  return Number(text.replace(',', '.'))
}
