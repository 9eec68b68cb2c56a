/** Converts view changes to the intervals during which each agent held each status for each member. */

import type { MemberStatus } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { Outage } from '../detection/outages.ts'

export type ViewInterval = {
  readonly agent: string
  readonly member: string
  readonly status: MemberStatus
  readonly fromS: number
  readonly toS: number
}

/**
 * An interval lasts until the agent's status for that member changes, and the last one until `endS`. A new incarnation
 * with the same status does not end it. An agent's intervals end when it crashes or leaves, and new ones begin with its
 * reports after it returns.
 */
export function viewIntervals(
  changes: readonly ViewChange[],
  endS: number,
  outages: readonly Outage[],
): ViewInterval[] {
  const intervals: ViewInterval[] = []
  const currentViews = new Map<string, Map<string, ViewChange>>()
  const close = (change: ViewChange, toS: number) => {
    const { agent, member, status, atS } = change
    if (atS < toS) intervals.push({ agent, member, status, fromS: atS, toS })
  }
  const forget = (agent: string, atS: number) => {
    for (const change of currentViews.get(agent)?.values() ?? []) close(change, Math.min(atS, endS))
    currentViews.delete(agent)
  }
  const viewEndingOutages = outages
    .filter(({ kind }) => kind !== 'pause')
    .sort((a, b) => a.fromS - b.fromS)
  for (const change of changes.toSorted((a, b) => a.atS - b.atS)) {
    while ((viewEndingOutages[0]?.fromS ?? Number.POSITIVE_INFINITY) <= change.atS) {
      const { member, fromS } = viewEndingOutages.shift() as Outage
      forget(member, fromS)
    }
    const views = currentViews.get(change.agent) ?? new Map<string, ViewChange>()
    currentViews.set(change.agent, views)
    const previous = views.get(change.member)
    if (previous !== undefined && previous.status === change.status) continue
    if (previous !== undefined) close(previous, Math.min(change.atS, endS))
    views.set(change.member, change)
  }
  for (const end of viewEndingOutages) forget(end.member, end.fromS)
  for (const agent of [...currentViews.keys()]) forget(agent, endS)
  return intervals.sort((a, b) => a.fromS - b.fromS)
}
