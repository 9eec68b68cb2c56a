/** Reads a column of dates. A date without a zone is taken as UTC, so that its day stays as it is written. */

const MONTH = '(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}'
const YEAR_FIRST = /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)(?![\d.])(.*)/
const COMPACT = /^(20\d\d)(0[1-9]|1[0-2])([0-3]\d)((?:[T_-]?\d{4}.*)?)$/
const YEAR_LAST = /^(\d\d?)[-/.](\d\d?)(?:[-/.]((?:19|20)\d\d)|\/(\d\d))(?!\d)(.*)/
const WITH_MONTH_NAME = new RegExp(
  `^(?:[a-z]{3,9},? )?(?:\\d\\d?(?:st|nd|rd|th)?[ -])?${MONTH}[ .,-]+\\d`,
  'i',
)
const CLOCK =
  /^[T_, -]*(\d\d?)[:-]?(\d\d)(?:[:-]?(\d\d))?(?:[.,]\d+)? ?([ap]m)? ?(?:([+-])(\d\d):?(\d\d))?/i
/** From 2001 to 2039, in seconds, milliseconds, microseconds or nanoseconds. */
const UNIX_TIME = /^((?:1\d|2[01])\d{8})(?:\d{3}){0,3}(?:\.\d+)?$/

export type Moment = { readonly ms: number; readonly day: string }

/** Whether a cell is a date or a time of day, and no number. */
export function isDate(cell: string): boolean {
  return [YEAR_FIRST, YEAR_LAST, WITH_MONTH_NAME, /^\d\d?:\d\d|^20\d{6}[T_-]\d/].some((one) =>
    one.test(cell),
  )
}

export function isUnixTime(cell: string): boolean {
  return UNIX_TIME.test(cell)
}

/** Undefined unless every cell is a date, and the cells show whether the day or the month comes first. */
export function momentsOf(cells: readonly string[]): Moment[] | undefined {
  const [dayFirst, monthFirst] = [true, false].map((isDayFirst) => {
    const moments = cells.map((cell) => momentOf(cell, isDayFirst))
    return moments.every((one) => one !== undefined) ? moments : undefined
  })
  const isAmbiguous = monthFirst && dayFirst?.some(({ ms }, at) => ms !== monthFirst[at]?.ms)
  return isAmbiguous ? undefined : (dayFirst ?? monthFirst)
}

function momentOf(cell: string, isDayFirst: boolean): Moment | undefined {
  const unixS = UNIX_TIME.exec(cell)?.[1]
  if (unixS !== undefined) return momentAt(1000 * Number(unixS))
  if (WITH_MONTH_NAME.test(cell))
    return momentAt(Date.parse(`${cell.replace(/(?<=\d)(?:st|nd|rd|th)\b/, '')} UTC`))
  const [year, month, day, time = ''] = partsOf(cell, isDayFirst)
  if (Number(month) > 12 || Number(day) > 31) return undefined
  const midnight = momentAt(Date.UTC(Number(year), Number(month) - 1, Number(day)))
  return midnight && { day: midnight.day, ms: midnight.ms + clockMs(time) }
}

/** The year, the month, the day and the rest. */
function partsOf(cell: string, isDayFirst: boolean): (string | undefined)[] {
  const yearFirst = YEAR_FIRST.exec(cell) ?? COMPACT.exec(cell)
  if (yearFirst) return yearFirst.slice(1)
  const [, first, second, longYear, shortYear, rest] = YEAR_LAST.exec(cell) ?? []
  const year = longYear ?? `20${shortYear}`
  return isDayFirst ? [year, second, first, rest] : [year, first, second, rest]
}

function clockMs(text: string): number {
  const [, hour = 0, minute = 0, second = 0, half, sign, zoneHours = 0, zoneMinutes = 0] =
    CLOCK.exec(text) ?? []
  const hours = half ? (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0) : Number(hour)
  const offsetMinutes = (sign === '-' ? -1 : 1) * (60 * Number(zoneHours) + Number(zoneMinutes))
  return 1000 * (60 * (60 * hours + Number(minute) - offsetMinutes) + Number(second))
}

function momentAt(ms: number): Moment | undefined {
  return Number.isNaN(ms) ? undefined : { ms, day: new Date(ms).toISOString().slice(0, 10) }
}
