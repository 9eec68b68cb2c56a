/** CSV and TSV exports with a header row, also as Markdown tables: Grafana, Kibana, Splunk, CloudWatch. */
import { isMessageField, parseJson, parseLogfmt } from '../../../readers/logs/fields.ts'
import { ENTRY_CHARS_MAX, type EntrySink, type Framer } from './framer.ts'
import { byLine } from './lines.ts'

/** A title or Excel's `sep=` line can precede the header. */
const HEADER_LINE_MAX = 6
const COLUMN_NAME = /^(?:[\p{L}@_#$][\p{L}\w@#$%+:\\" ./()[\]-]{0,200})?$/u
/** A log line, or a sentence such as "Hi, this is my log:". */
const NOT_A_HEADER = /\d\d|[:,;] |[:,.]\s*$/
const LOG_TEXT = /\[(?:INFO|WARN|ERR|DEBUG)|\blevel=|(?:memberlist|serf): /

export function table(head: string, sink: EntrySink): Framer | undefined {
  for (const [index, text] of head.split('\n', HEADER_LINE_MAX).entries()) {
    for (const delimiter of ',;\t|') {
      const split = splitter(delimiter)
      const columns = split(text).map((name) => name.trim().replace(/^'(.*)'$/, '$1'))
      if (columns.length < 2 || !columns.every((name) => COLUMN_NAME.test(name))) continue
      if (isList(columns, delimiter)) return listRows(columns, index + 1, split, sink)
      const isHeader =
        columns.some(isMessageField) ||
        (index === 0 && !NOT_A_HEADER.test(text) && columns.every(Boolean) && LOG_TEXT.test(head))
      if (isHeader) return rows(columns, index + 1, delimiter, sink)
    }
  }
  return undefined
}

/** Printed lists, which have tabs or bars and the usual order, are read as text, because they may have prefixes. */
function isList(columns: readonly string[], delimiter: string): boolean {
  const names = `,${columns.join().toLowerCase()},`
  const isPrinted = /,(?:node|name),(?:address|ready),(?:port,)?status,/.test(names)
  if (columns.some(isMessageField) || (isPrinted && !',;'.includes(delimiter))) return false
  return [/,(?:node|name),/, /,(?:addr|address|ready),/, /,status,/].every((one) => one.test(names))
}

/** Passes on a member as the API lists it, and a pod as kubectl prints it. */
function listRows(columns: string[], headerLine: number, split: Split, sink: EntrySink): Framer {
  const take = (text: string, line: number): void => {
    if (LOG_TEXT.test(text)) sink.entry(text, line)
    if (line <= headerLine || LOG_TEXT.test(text) || !/\w/.test(text)) return
    const cells = split(text.slice(0, ENTRY_CHARS_MAX).normalize()).map((cell) => cell.trim())
    const row = Object.fromEntries(columns.map((name, at) => [name.toLowerCase(), cells[at]]))
    const { node, name = node, address, addr = address, port = 'none', status, ready } = row
    const { leader, type, region, dc, namespace, restarts = '0', ip } = row
    const Tags = { role: leader === undefined ? type : 'nomad', dc, region, Leader: leader }
    const pod = [namespace, name, ready, status, parseFloat(restarts), '<age>', ip, node].join('\t')
    if (!sink.claims?.(ready ? pod : { name, addr, port, status, Tags }, line))
      sink.skip('malformed')
  }
  return byLine(take, () => {})
}

type Split = (row: string) => string[]

/** Tolerates quotes inside unquoted cells, which logfmt messages in TSV have. */
function splitter(delimiter: string): Split {
  const cell = new RegExp(
    ` *"([^"]*(?:""[^"]*)*)" *[${delimiter}]|([^${delimiter}]*)[${delimiter}]`,
    'gy',
  )
  return (row) =>
    Array.from(
      (row + delimiter).matchAll(cell),
      ([, quoted, bare = '']) => quoted?.replaceAll('""', '"') ?? bare,
    )
}

function rows(
  columns: readonly string[],
  headerLine: number,
  delimiter: string,
  sink: EntrySink,
): Framer {
  const split = splitter(delimiter)
  let row = ''
  let firstLine = 0
  let quotes = 0
  const flush = (): void => {
    const cells = row.length > ENTRY_CHARS_MAX ? [] : split(row)
    // A message in the last column may contain the delimiter without quotes.
    if (cells.length > columns.length && isMessageField(columns.at(-1) ?? ''))
      cells.push(cells.splice(columns.length - 1).join(delimiter))
    if (quotes % 2 === 1) sink.skip('malformed')
    if (cells.length === columns.length) {
      const fields = columns.map((name, at) => [
        name.replaceAll('\\', ''),
        cellValue(name, cells[at] ?? ''),
      ])
      sink.entry(JSON.stringify(Object.fromEntries(fields)), firstLine)
    } else if (row !== '') {
      for (const [at, text] of row.split('\n').entries()) sink.entry(text, firstLine + at)
    }
    row = ''
    quotes = 0
  }
  return byLine((text, line) => {
    if (line <= headerLine) return
    if (row === '') firstLine = line
    row += row === '' ? text : `\n${text}`
    quotes += text.split('"').length - 1
    if (quotes % 2 === 0 || row.length > ENTRY_CHARS_MAX) flush()
  }, flush)
}

/** A cell can hold a label set, as JSON or in Loki's notation. */
function cellValue(column: string, cell: string): unknown {
  const text = cell.trim()
  if (isMessageField(column) || !text.startsWith('{')) return text
  return parseJson(text) ?? Object.fromEntries(parseLogfmt(text))
}
