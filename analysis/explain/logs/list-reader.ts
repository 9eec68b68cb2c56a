/** Picks the member lists, ring pages and pod lists out of one file. */

import { quotable } from '../../readers/logs/redact.ts'
import { documentRows } from './list-rows/document-rows.ts'
import type { Row } from './list-rows/row.ts'
import { TextRows } from './list-rows/text-rows.ts'
import type { Listings } from './listings.ts'
import type { LogCoverage } from './log-coverage.ts'

/** Nearly every value is a short name or an address, which cannot hold a recognizable secret. */
const PLAIN_VALUE = /^[a-z\d.-]{0,63}$|^[\d.:]{0,21}$/
/** Different members may have the same placeholder, so it must not identify them. */
const HIDDEN_ADDRESS =
  /[^\w.:[\]-]|^[^:.]*$|^:|\.\.|(?<![a-z\d-])(?:x+|redacted|hidden|masked|removed|ip(?:_?addr(?:ess)?)?)(?![\w-])/i

export class ListReader {
  readonly #source: string
  readonly #coverage: LogCoverage
  readonly #listings: Listings
  readonly #text = new TextRows()
  /** The names in the current list. Unrelated text or a repeated name starts a new list. */
  #list = new Set<string>()
  #kind: Row['kind'] | undefined
  #hasWarned = false

  constructor(source: string, coverage: LogCoverage, listings: Listings) {
    this.#source = source
    this.#coverage = coverage
    this.#listings = listings
  }

  /** Consumes a line or document that belongs to a list. Returns false if the log reader should handle it instead. */
  claims(content: unknown, line: number): boolean {
    const isText = typeof content === 'string'
    const rows = isText ? this.#text.read(content) : documentRows(content)
    if (rows === undefined && this.#kind !== undefined && (!isText || /\w/.test(content)))
      this.#kind = undefined
    if (rows?.length === 0) this.#coverage.skip('unrelated')
    for (const row of rows ?? []) {
      if (row === 'unreadable') this.#warnOfRow(`${content}`, line)
      else this.#add(redactRow(row), line)
    }
    // A line that is not a row may still be a log entry.
    return rows !== undefined && rows[0] !== 'unreadable'
  }

  #warnOfRow(text: string, line: number): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    this.#coverage.warn({
      message: `${this.#source}:${line}: the list is incomplete, or has a row that cannot be read (${quotable(text).replace(/ +/g, ' ')})`,
      advice: 'Pass the complete list, as the command printed it.',
      isBlindSpot: true,
    })
  }

  #add(row: Row, line: number): void {
    if (row.kind !== this.#kind || this.#list.has(row.name)) this.#list = new Set()
    this.#kind = row.kind
    this.#coverage.addRow(row)
    this.#listings.add({
      row,
      line,
      source: this.#source,
      list: this.#list.add(row.name),
      warn: (warning) => this.#coverage.warn(warning),
    })
  }
}

function redactRow(row: Row): Row {
  const fields: Record<string, unknown> = { ...row }
  for (const key in fields) {
    const value = fields[key]
    if (typeof value === 'string' && !PLAIN_VALUE.test(value)) fields[key] = quotable(value)
  }
  if (row.kind === 'pod' && row.exit)
    fields['exit'] = { ...row.exit, reason: quotable(row.exit.reason) }
  if (row.kind !== 'pod' && HIDDEN_ADDRESS.test(row.address)) fields['address'] = ''
  return fields as Row
}
