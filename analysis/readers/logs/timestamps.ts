/** Parses the timestamps of programs and log collectors. A time without a zone is read as UTC. */

/** How much a timestamp states. When a line has several, the most complete one is used. */
export const COMPLETENESS = { noDate: 0, noYear: 1, noZone: 2, full: 3 } as const

export type Timestamp = {
  /** Seconds since 1970. A missing year is `PLACEHOLDER_YEAR`; a missing date is 1970-01-01. */
  readonly atS: number
  readonly completeness: number
}

/** A leap year, so that February 29 exists. */
const PLACEHOLDER_YEAR = 2000
const MONTHS = 'Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec'.split('|')
const MONTH = `(?<month>${MONTHS.join('|')})`
const WEEKDAY = '(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? )?'
const CLOCK = String.raw`(?<hour>\d\d?):(?<minute>\d\d):(?<second>\d\d(?:[.,]\d{1,9})?)(?:\s?(?<half>[AP]M)\b)?`
/** Abbreviations other than UTC and GMT are ambiguous, so they are consumed and not applied. */
const ZONE = String.raw`(?<zone>Z| ?[+-]\d\d(?::?\d\d)?| UTC| GMT)?(?: (?:UTC|[A-Z]{2,3}T)\b)?`

const DATED = [
  String.raw`${WEEKDAY}(?<year>\d{4})[-/.](?<month>\d\d)[-/.](?<day>\d\d)[T _-]${CLOCK}${ZONE}`,
  String.raw`${WEEKDAY}${MONTH} {1,2}(?<day>\d\d?),?(?: (?<year>\d{4}),?)?(?: @)? ${CLOCK}${ZONE}`,
  String.raw`${WEEKDAY}(?<day>\d\d?)[ /-]${MONTH}[ /-](?<year>\d{4})[ :]${CLOCK}${ZONE}`,
  String.raw`(?<day>\d\d?)\.(?<month>\d\d?)\.(?<year>\d{4}),? ${CLOCK}`,
]
const LEADING = [
  ...DATED,
  // klog, and stern's short form.
  String.raw`(?<month>[01]\d)-?(?<day>[0-3]\d) ${CLOCK}`,
  // 03/09/2026 is March or September; only the time of day is certain.
  String.raw`(?:\d\d?/\d\d?/\d{2,4},? )?${CLOCK}`,
].map((format) => new RegExp(`^${format}`))
const ANYWHERE = DATED.map((format) => new RegExp(format))
/** Seconds, milliseconds, microseconds or nanoseconds since 1970. */
const EPOCH = /^([12]\d{9})(?:\.(\d{1,9})|((?:\d{3}){0,3}))(?![\w.])/
const MAY_LEAD = /^(?:\d|[A-Za-z]{3},? )/

/** The timestamp at the start of a text, and its length in characters. */
export function leadingTimestamp(text: string): { time: Timestamp; length: number } | undefined {
  if (!MAY_LEAD.test(text)) return undefined
  for (const format of LEADING) {
    const match = format.exec(text)
    const time = match?.groups && fromParts(match.groups)
    if (time) return { time, length: match[0].length }
  }
  const epoch = EPOCH.exec(text)
  if (epoch === null) return undefined
  const atS = Number(epoch[1]) + Number(`0.${epoch[2] ?? epoch[3]}`)
  return { time: { atS, completeness: COMPLETENESS.full }, length: epoch[0].length }
}

export function findTimestamp(text: string): Timestamp | undefined {
  for (const format of ANYWHERE) {
    const parts = format.exec(text)?.groups
    if (parts) return fromParts(parts)
  }
  return undefined
}

/** Moves a time that has no year into the year that brings it closest to `nearS`. */
export function inNearestYear(atS: number, nearS: number): number {
  const year = new Date(nearS * 1000).getUTCFullYear()
  const wholeS = Math.floor(atS)
  return [year - 1, year, year + 1]
    .map((candidate) => new Date(wholeS * 1000).setUTCFullYear(candidate) / 1000 + (atS - wholeS))
    .reduce((best, next) => (Math.abs(next - nearS) < Math.abs(best - nearS) ? next : best))
}

function fromParts(parts: Readonly<Record<string, string | undefined>>): Timestamp | undefined {
  const { year, month, day, hour, minute, second = '', half, zone } = parts
  const hours = half ? (Number(hour) % 12) + (half === 'PM' ? 12 : 0) : Number(hour)
  const wholeS = hours * 3600 + Number(minute) * 60 + Number(second.slice(0, 2))
  const fractionS = Number(`0.${second.slice(3)}`)
  if (hours > 23 || Number(minute) > 59) return undefined
  if (month === undefined) return { atS: wholeS + fractionS, completeness: COMPLETENESS.noDate }
  const number = Number(month) || MONTHS.indexOf(month) + 1
  if (number < 1 || number > 12 || Number(day) < 1 || Number(day) > 31) return undefined
  // Go prints an unset time as the year 1.
  if (Number(year) < 1970) return undefined
  const dayS = Date.UTC(Number(year ?? PLACEHOLDER_YEAR), number - 1, Number(day)) / 1000
  const completenessWithYear = zone === undefined ? COMPLETENESS.noZone : COMPLETENESS.full
  return {
    atS: dayS + wholeS - offsetS(zone ?? '') + fractionS,
    completeness: year === undefined ? COMPLETENESS.noYear : completenessWithYear,
  }
}

function offsetS(zone: string): number {
  const match = /([+-])(\d\d):?(\d\d)?/.exec(zone)
  if (match === null) return 0
  return (match[1] === '-' ? -60 : 60) * (Number(match[2]) * 60 + Number(match[3] ?? 0))
}
