/** Parses one counter line of `perf stat`: the default table, CSV (`-x`) or JSON (`-j`), in any number locale. */

export type CounterLine = {
  /** End of the interval, with `-I`. */
  readonly timeS: number | undefined
  /** `name-tid` with `--per-thread`, `CPU3` with `-A`, `S0` with `--per-socket`; otherwise empty. */
  readonly scope: string
  readonly value: number | 'not-counted' | 'not-supported'
  readonly unit: string
  /** Including modifiers: `cycles:u`. */
  readonly event: string
  /** How much of the time the counter was running. */
  readonly percent: number
}

type Fields = Partial<
  Record<'time' | 'scope' | 'value' | 'unit' | 'event' | 'percent', string | undefined>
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
    // With -r, the relative deviation follows the event.
    String.raw`(?<event>\w+/[^/]*/\w*|[^${separator}]+)(?:${separator}${DECIMAL}%)?`,
    String.raw`\d+`,
    `(?<percent>${DECIMAL})(?:${separator}|$)`,
  ]
  return new RegExp(leadingColumns(separator) + columns.join(separator), 's')
})

const TABLE_LINE = new RegExp(
  String.raw`${leadingColumns(' ')}(?<value>${GROUPED}|${MISSING}) (?:(?<unit>msec|ns|Joules|MiB) )?(?<event>[A-Za-z]\S*)(?: [#([]|$)`,
)
const TABLE_PERCENT = new RegExp(String.raw`[([] ?(${DECIMAL})%[)\]]$`)

export function parseCsvOrJsonLine(line: string): CounterLine | undefined {
  if (line.length > LINE_CHARS_MAX) return undefined
  if (line.startsWith('{') && line.includes('"counter-value"')) return parseJsonLine(line)
  for (const pattern of CSV_LINES) {
    const fields = pattern.exec(line)?.groups
    if (fields !== undefined) return counterLine(fields)
  }
  return undefined
}

export function parseTableLine(line: string): CounterLine | undefined {
  if (line.length > LINE_CHARS_MAX) return undefined
  const text = line.trim().replace(/\s+/g, ' ')
  const fields: Fields | undefined = TABLE_LINE.exec(text)?.groups
  if (fields === undefined) return undefined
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
  const scopes = ['thread', 'cpu', 'core', 'cache', 'cluster', 'die', 'socket', 'node', 'cgroup']
  return counterLine({
    time: fields.get('interval'),
    scope: scopes.flatMap((key) => fields.get(key) ?? []).join(' '),
    value: fields.get('counter-value'),
    unit: fields.get('unit'),
    event: fields.get('event'),
    percent: fields.get('pcnt-running'),
  })
}

function counterLine(fields: Fields): CounterLine | undefined {
  const { time, scope = '', value = '', unit = '', event, percent = '100' } = fields
  if (event === undefined || !VALUE.test(value)) return undefined
  const missing = value === '<not counted>' ? 'not-counted' : 'not-supported'
  return {
    timeS: time === undefined ? undefined : parseDecimal(time) || 0,
    scope,
    value: value.startsWith('<') ? missing : parseDecimal(value),
    unit,
    event,
    percent: parseDecimal(percent) || 0,
  }
}

export function parseDecimal(text: string): number {
  return Number(text.replace(',', '.'))
}
