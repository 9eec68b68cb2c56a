/** `views.csv`: one member state change per line. Parsing never throws. */

import { csvField, readTable, secondsIn, type TableProblems } from './csv.ts'
import type { MemberStatus } from './run-record.ts'
import type { ViewChange } from './view-change.ts'

export const VIEW_CSV_HEADER = 'time_s,agent,member,status,incarnation,why,by'

const STATUSES: readonly string[] = ['alive', 'suspect', 'dead', 'left', 'reaped']
const WHOLE_OR_UNKNOWN = /^\d*$/

/** Lines, each with its line break; write `VIEW_CSV_HEADER` before the first. */
export function formatViewChanges(changes: readonly ViewChange[]): string {
  return changes
    .map((change) => {
      const { atS, agent, member, status, incarnation, why, by } = change
      const names = [agent, member].map(csvField).join(',')
      return `${atS.toFixed(9)},${names},${status},${incarnation ?? ''},${csvField(why ?? '')},${csvField(by ?? '')}\n`
    })
    .join('')
}

export type ParsedViews = TableProblems & { readonly changes: readonly ViewChange[] }

export function parseViewChanges(text: string): ParsedViews {
  const changes: ViewChange[] = []
  const problems = readTable(text, [VIEW_CSV_HEADER], (fields) => {
    const change = parseChange(fields)
    if (typeof change === 'string') return change
    changes.push(change)
    return undefined
  })
  return { changes, ...problems }
}

/** Returns the change or an error message. */
function parseChange(fields: readonly string[]): ViewChange | string {
  const [time = '', agent = '', member = '', status = '', incarnation = '', why = '', by = ''] =
    fields
  const atS = secondsIn(time)
  if (Number.isNaN(atS)) return 'the time is not a number'
  if (!STATUSES.includes(status)) return 'unknown status'
  if (!WHOLE_OR_UNKNOWN.test(incarnation) || !Number.isSafeInteger(Number(incarnation)))
    return 'the incarnation is not a whole number'
  return {
    atS,
    agent,
    member,
    status: status as MemberStatus,
    incarnation: incarnation === '' ? null : Number(incarnation),
    why: why === '' ? null : why,
    by: by === '' ? null : by,
  }
}
