/** Says which goroutines of a dump are blocked, where, and for how long. */
import { type Part, part, tableOf } from '../../documents/document.ts'
import { firstFew, formatCount, plural } from '../../formatting/format.ts'
import type { GoroutineWait, ProfileView } from '../../records/profile-report.ts'
import { briefName } from '../../stacks/graph/wording.ts'
import { joinWaits } from '../metrics/goroutine-waits.ts'

const SENTENCES_MAX = 2
const PLACES_MAX = 3
const ROWS_SHORT = 8

/** `isUsual`: that is also how the loops of a healthy program wait for work. */
const REASONS: Record<GoroutineWait['reason'], { text: string; isUsual?: true }> = {
  'read lock': { text: 'for a read lock' },
  'write lock': { text: 'for a write lock' },
  mutex: { text: 'for a mutex' },
  semaphore: { text: 'for a semaphore' },
  'nil channel': { text: 'on a nil channel' },
  send: { text: 'to send on a channel' },
  receive: { text: 'to receive from a channel', isUsual: true },
  select: { text: 'in a select', isUsual: true },
  'wait group': { text: 'for a wait group', isUsual: true },
  condition: { text: 'for a condition', isUsual: true },
}

/** One lock stops goroutines in many places, so those are counted together. A usual wait stands out only by its number in one place. */
export function blockedSentences(view: ProfileView): string[] {
  const groups = Map.groupBy(view.goroutineWaits ?? [], (wait) =>
    REASONS[wait.reason].isUsual ? wait : wait.reason,
  )
  return [...groups.values()]
    .map((waits) => ({ ...waits.reduce(joinWaits), waits }))
    .filter((one) => standsOut(one, view.busy))
    .sort(byUrgency)
    .slice(0, SENTENCES_MAX)
    .map((one) => {
      const isOne = one.count === 1
      const verb =
        one.minutesMax > 0
          ? `${isOne ? 'has' : 'have'} waited ${minutesText(one)}`
          : `${isOne ? 'is' : 'are'} waiting`
      const places = [...new Set(one.waits.map(placeText))]
      return `${formatCount(one.count)} of ${plural(view.busy, 'goroutine')} ${verb} ${REASONS[one.reason].text}: ${firstFew(places, PLACES_MAX)}`
    })
}

export function blockedPart({ goroutineWaits = [] }: ProfileView): Part | undefined {
  const rows = goroutineWaits
    .toSorted(byUrgency)
    .map((wait) => [
      wait.calls.map(briefName).join(' ← '),
      wait.reason,
      formatCount(wait.count),
      wait.minutesMax > 0 ? minutesText(wait) : '',
    ])
  const columns = ['function ← its callers', 'wait', 'count', 'for']
  return part('answer', 'blocked-goroutines', 'Waiting goroutines', [
    tableOf('Waiting goroutines', { columns, rows }, { texts: [0, 1], rowsShort: ROWS_SHORT }),
  ])
}

function standsOut({ reason, count, minutesMax }: GoroutineWait, total: number): boolean {
  if (!REASONS[reason].isUsual) return true
  return count >= total / 2 || (minutesMax > 0 && count >= Math.max(2, total / 10))
}

/** A long wait for a lock comes first, and then the larger group. */
function byUrgency(a: GoroutineWait, b: GoroutineWait): number {
  const isStuck = (wait: GoroutineWait): number =>
    Number(!REASONS[wait.reason].isUsual && wait.minutesMax > 0)
  const isUsual = (wait: GoroutineWait): number => Number(REASONS[wait.reason].isUsual === true)
  return isStuck(b) - isStuck(a) || b.count - a.count || isUsual(a) - isUsual(b)
}

function minutesText({ minutesMin, minutesMax }: GoroutineWait): string {
  const most = plural(minutesMax, 'minute')
  if (minutesMin === minutesMax) return most
  return minutesMin === 0 ? `up to ${most}` : `${formatCount(minutesMin)} to ${most}`
}

function placeText({ calls: [inner = '', caller] }: GoroutineWait): string {
  return `${briefName(inner)}${caller ? ` (from ${briefName(caller)})` : ''}`
}
