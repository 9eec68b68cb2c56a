/** Resolves `--at` and `--member` against a diagnosis. */

import type { Diagnosis } from '../../analysis/explain/diagnose.ts'
import { namesText } from '../../analysis/explain/report/evidence-text.ts'
import { hostOf } from '../../analysis/readers/member-labels.ts'
import { parseDuration } from '../machine/duration.ts'
import { refuse } from '../machine/option.ts'

const DAY_S = 86_400
const TIMESTAMP =
  /^(?:(\d{4}[-/]\d\d[-/]\d\d)[T ])?(\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:Z|UTC|GMT)?([+-]\d\d:?\d\d)?$/i

/** Accepts times as reports print them. Without a zone they are UTC; without a date, on the day that fits best. */
export function parseAt(text: string, { clock, suspicions, history }: Diagnosis): number {
  const invalid = `--at: invalid timestamp ${text}`
  if (clock === 'none') refuse(invalid, 'The input has no timestamps; use --member instead.')
  if (clock === 'relative') {
    const duration = parseDuration(text.replace(/^-| /g, ''))
    if (!duration.ok)
      refuse(invalid, 'In a run, count from the start of the measurement, as in 12.3s.')
    return duration.ms / (text.startsWith('-') ? -1000 : 1000)
  }
  const [match, date, time, zone = 'Z'] =
    TIMESTAMP.exec(/^[\d-]{10}$/.test(text) ? `${text} 00:00` : text.trim()) ?? []
  const atS = Date.parse(`${date?.replaceAll('/', '-') ?? '1970-01-01'}T${time}${zone}`) / 1000
  if (match === undefined || Number.isNaN(atS)) {
    refuse(invalid, "Write it as the report does: '2026-01-31 03:14:15 UTC', or 03:14:15.")
  }
  if (date !== undefined) return atS
  const onDayOf = (nearS: number): number => atS + Math.round((nearS - atS) / DAY_S) * DAY_S
  const distance = (nearS: number): number => Math.abs(onDayOf(nearS) - nearS)
  const timesS = suspicions.map(({ startedAtS }) => startedAtS).reverse()
  return onDayOf(
    timesS.sort((one, other) => distance(one) - distance(other))[0] ?? history.span.toS,
  )
}

/** Accepts any name or address of a member. */
export function resolveMember(name: string, { history, members }: Diagnosis): string {
  const member = history.identities.memberOf(name)
  if (history.of(member).length > 0) return member
  const [memberOnHost, ...otherMatches] = members.filter((one) =>
    [one, ...history.identities.aliasesOf(one)].some((label) => hostOf(label) === name),
  )
  if (memberOnHost !== undefined && otherMatches.length === 0) return memberOnHost
  refuse(`there is no member ${name} in the input`, `Members: ${namesText(members) || 'none'}.`)
}
