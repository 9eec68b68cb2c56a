/**
 * Counts, over time, how many agents saw each member as alive, suspect, dead or left. Only agents that were running are
 * counted, and an agent's view of itself is ignored.
 */
import type { Outage } from '../detection/outages.ts'
import type { ViewInterval } from './view-intervals.ts'

export const VIEW_STATUSES = ['alive', 'suspect', 'dead', 'left'] as const

type ViewStatus = (typeof VIEW_STATUSES)[number]

/** How many agents saw the member in each of `VIEW_STATUSES`, unchanged from `fromS` to `toS`. */
export type ViewCounts = {
  readonly fromS: number
  readonly toS: number
  readonly counts: Readonly<Counts>
}

type Counts = [alive: number, suspect: number, dead: number, left: number]

type Change = { readonly atS: number; readonly status: number; readonly by: 1 | -1 }

/**
 * One list for each member, in the order of `members`. Changes closer together than `resolutionS` become one
 * step with the worst of their counts, so that a chart still shows a suspicion that was quickly refuted.
 */
export function viewCounts(
  intervals: readonly ViewInterval[],
  members: readonly string[],
  outages: readonly Outage[],
  { fromS, toS, resolutionS }: { fromS: number; toS: number; resolutionS: number },
): Map<string, ViewCounts[]> {
  const changes = new Map<string, Change[]>(members.map((member) => [member, []]))
  const outagesByAgent = Map.groupBy(outages, (outage) => outage.member)
  for (const interval of intervals) {
    const list = changes.get(interval.member)
    const status = VIEW_STATUSES.indexOf(interval.status as ViewStatus)
    // A reaped member has been forgotten, so that status is not counted.
    if (list === undefined || status === -1 || interval.agent === interval.member) continue
    for (const [start, end] of partsWhileUp(interval, outagesByAgent.get(interval.agent) ?? [])) {
      if (end <= fromS || start >= toS) continue
      list.push({ atS: Math.max(start, fromS), status, by: 1 })
      if (end < toS) list.push({ atS: end, status, by: -1 })
    }
  }
  return new Map(
    [...changes].map(([member, list]) => [member, stepsOf(list, { fromS, toS, resolutionS })]),
  )
}

/** The parts of an interval in which its agent was up. */
function partsWhileUp(interval: ViewInterval, outages: readonly Outage[]): [number, number][] {
  let parts: [number, number][] = [[interval.fromS, interval.toS]]
  for (const outage of outages) {
    parts = parts.flatMap(([start, end]): [number, number][] => {
      if (outage.toS <= start || end <= outage.fromS) return [[start, end]]
      const pieces: [number, number][] = [
        [start, outage.fromS],
        [outage.toS, end],
      ]
      return pieces.filter(([from, to]) => from < to)
    })
  }
  return parts
}

function stepsOf(
  changes: readonly Change[],
  { fromS, toS, resolutionS }: { fromS: number; toS: number; resolutionS: number },
): ViewCounts[] {
  const counts: Counts = [0, 0, 0, 0]
  const steps: ViewCounts[] = []
  const emit = (start: number, end: number, stepCounts: Readonly<Counts>) => {
    if (end <= start) return
    const last = steps.at(-1)
    const isUnchanged = last?.counts.every((count, index) => count === stepCounts[index])
    if (last !== undefined && isUnchanged) steps[steps.length - 1] = { ...last, toS: end }
    else steps.push({ fromS: start, toS: end, counts: [...stepCounts] })
  }
  const columns = Map.groupBy(
    changes.toSorted((a, b) => a.atS - b.atS),
    (change) => Math.floor((change.atS - fromS) / resolutionS),
  )
  let emittedUntilS = fromS
  for (const [column, columnChanges] of columns) {
    const columnFromS = Math.max(emittedUntilS, fromS + column * resolutionS)
    const columnToS = Math.min(toS, fromS + (column + 1) * resolutionS)
    emit(emittedUntilS, columnFromS, counts)
    let worst: Counts | undefined
    for (const [index, change] of columnChanges.entries()) {
      counts[change.status] = (counts[change.status] as number) + change.by
      // Leaving one status and entering the next are two simultaneous changes. The intermediate counts never existed,
      // so they are skipped.
      const isConsistentView = columnChanges[index + 1]?.atS !== change.atS
      if (isConsistentView && (worst === undefined || severity(counts) > severity(worst)))
        worst = [...counts]
    }
    emit(columnFromS, columnToS, worst ?? counts)
    emittedUntilS = columnToS
  }
  emit(emittedUntilS, toS, counts)
  return steps
}

/** One agent declaring the member dead outweighs any number of suspicions. */
function severity([, suspect, dead]: Readonly<Counts>): number {
  return dead * 1e6 + suspect
}
