/** Reads numbers as people and spreadsheets write them: with separators between thousands, a decimal comma or a unit, or as `1:30`. */
import { median } from 'simple-statistics'
import { PERCENT, SECONDS, type Unit, unitNamed } from './units.ts'

/** A number with its separators, and its unit if it has one. */
const WRITTEN =
  /^(?:(?<minutes>\d+)m(?=\d))?(?<digits>[+-]?[.,]?\d[\d.,'’_ \u00a0\u202f]*?(?:e[+-]?\d+)?) ?(?<suffix>[a-zµμ/]+|%)?$/i
/** `m:ss` or `h:mm:ss`. Only its column shows whether it is a duration or a time of day. */
const STOPWATCH = /^\d{1,4}(?::[0-5]\d){1,2}(?:\.\d+)?$/
/** The end of `41.2 ± 0.3 ms` or `41.2 ms ± 1%`. */
const SPREAD = / ?(?:±|\+\/?-) ?\d[\d.,]*(?:e[+-]?\d+)? ?(?:%|([a-zµμ/]+))?$/i
/** The iterations of one run, in one cell. Their median is its result. */
const REPEATED = /^\d+\.\d+(?: \d+\.\d+){4,}$/
const PLAIN = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i
/** Thousands are in groups of three, except in India, where only the last group is. */
const GROUPED = /^[+-]?[1-9]\d{0,2}(?:(?:[,'’_ \u00a0\u202f]\d{3})+|(?:,\d{2})+,\d{3})(?:\.\d+)?$/

/** What tables have in place of a value that was not measured. */
export const BLANK = /^(?:|-|n\/?a|null)$/i

export type DecimalMark = '.' | ','

export type WrittenNumber = {
  readonly value: number
  readonly unit: Unit | undefined
}

/** Undefined if the text is not a finite number with this decimal mark. */
export function readNumber(text: string, mark: DecimalMark): WrittenNumber | undefined {
  if (mark === '.' && PLAIN.test(text))
    return Number.isFinite(Number(text)) ? { value: Number(text), unit: undefined } : undefined
  if (mark === '.' && REPEATED.test(text))
    return { value: median(text.split(' ').map(Number)), unit: undefined }
  if (!/^[+-]?[.,]?\d/.test(text)) return undefined
  if (isStopwatch(text))
    return {
      value: text.split(':').reduce((sum, part) => 60 * sum + Number(part), 0),
      unit: SECONDS,
    }
  const { minutes, digits, suffix } =
    (text.length < 100 && WRITTEN.exec(withoutSpread(text))?.groups) || {}
  const unit = suffix === '%' ? PERCENT : unitNamed(suffix ?? '')
  if (digits === undefined || (suffix !== undefined && unit === undefined)) return undefined
  const dotted = mark === '.' ? digits : digits.replace(/[.,]/g, (one) => (one === ',' ? '.' : ','))
  const plain = GROUPED.test(dotted) ? dotted.replace(/[^\d.+-]/g, '') : dotted
  const value = PLAIN.test(plain) ? Number(plain) : Number.NaN
  if (!Number.isFinite(value)) return undefined
  if (minutes === undefined) return { value, unit }
  return suffix === 's' ? { value: 60 * Number(minutes) + value, unit } : undefined
}

/** A value without a unit takes that of its spread. */
function withoutSpread(text: string): string {
  const spread = SPREAD.exec(text)
  if (spread === null) return text
  const value = text.slice(0, spread.index)
  return /\d$/.test(value) ? value + (spread[1] ?? '') : value
}

/** For a cell without others that could show its decimal mark. */
export function loneNumber(text: string): WrittenNumber | undefined {
  return readNumber(text, '.') ?? readNumber(text, ',')
}

export function isNumber(text: string): boolean {
  return loneNumber(text) !== undefined
}

export function isStopwatch(text: string): boolean {
  return STOPWATCH.test(text)
}

/** Excludes `99%` and `12:30`, which are as often a heading, a setting or a time of day. */
export function isOrdinaryNumber(text: string): boolean {
  return isNumber(text) && !/[%:]/.test(text)
}

/** Whether the text is a size, a rate or a share with its unit, such as `4KB`. */
export function isSizeOrRate(text: string): boolean {
  const unit = loneNumber(text)?.unit
  return unit !== undefined && unit.kind !== 'seconds'
}

/**
 * The decimal mark of a list. `1,894` can be read either way, so the entries that can be read in only one way decide.
 * Without any, a point is a decimal point, and a comma leaves the mark unknown.
 */
export function decimalMarkOf(entries: readonly string[]): DecimalMark | undefined {
  if (!entries.some((entry) => entry.includes(',') && isNumber(entry))) return '.'
  let pointsAhead = 0
  let isAmbiguous = false
  for (const entry of entries) {
    const [withPoint, withComma] = [readNumber(entry, '.'), readNumber(entry, ',')]
    if (withPoint && withComma) isAmbiguous ||= withPoint.value !== withComma.value
    else pointsAhead += (withPoint ? 1 : 0) - (withComma ? 1 : 0)
  }
  if (pointsAhead === 0 && isAmbiguous) return undefined
  return pointsAhead < 0 ? ',' : '.'
}
