/** Reads numbers as people and spreadsheets write them: with separators between thousands, a decimal comma, or a unit of time. */

export const SECONDS_PER_UNIT: Readonly<Record<string, number>> = {
  ns: 1e-9,
  us: 1e-6,
  ms: 1e-3,
  s: 1,
}

/** A number with its separators, and its unit if it has one. */
const WRITTEN =
  /^(?:(?<minutes>\d+)m(?=\d))?(?<digits>[+-]?[.,]?\d[\d.,'’_ \u00a0\u202f]*?(?:e[+-]?\d+)?) ?(?<unit>[nuµμm]?s(?:ecs?)?)?$/i
const PLAIN = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i
/** Thousands are in groups of three, except in India, where only the last group is. */
const GROUPED = /^[+-]?[1-9]\d{0,2}(?:(?:[,'’_ \u00a0\u202f]\d{3})+|(?:,\d{2})+,\d{3})(?:\.\d+)?$/

export type DecimalMark = '.' | ','

export type WrittenNumber = {
  readonly value: number
  /** A key of `SECONDS_PER_UNIT`. */
  readonly unit: string | undefined
}

/** Undefined if the text is not a finite number with this decimal mark. */
export function readNumber(text: string, mark: DecimalMark): WrittenNumber | undefined {
  if (mark === '.' && PLAIN.test(text))
    return Number.isFinite(Number(text)) ? { value: Number(text), unit: undefined } : undefined
  const { minutes, digits, unit } = (text.length < 100 && WRITTEN.exec(text)?.groups) || {}
  if (digits === undefined) return undefined
  const dotted = mark === '.' ? digits : digits.replace(/[.,]/g, (one) => (one === ',' ? '.' : ','))
  const plain = GROUPED.test(dotted) ? dotted.replace(/[^\d.+-]/g, '') : dotted
  const value = PLAIN.test(plain) ? Number(plain) : Number.NaN
  if (!Number.isFinite(value)) return undefined
  if (minutes === undefined) return { value, unit: unit && timeUnit(unit) }
  return unit === 's' ? { value: 60 * Number(minutes) + value, unit } : undefined
}

export function isNumber(text: string): boolean {
  return (readNumber(text, '.') ?? readNumber(text, ',')) !== undefined
}

/** `us` for `µs` or `usec`. Undefined if the word is not a unit of time. */
export function timeUnit(word: string): string | undefined {
  const prefix = /^(n|u|µ|μ|m|nano|micro|milli|)(?:s|secs?|seconds)$/i.exec(word)?.[1]
  if (prefix === undefined) return undefined
  return /^(?:µ|μ|micro)$/i.test(prefix) ? 'us' : `${prefix.slice(0, 1).toLowerCase()}s`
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
