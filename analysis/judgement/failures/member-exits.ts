/** Finds and describes the members that exited unexpectedly. */

import { formatDurationShort, plural } from '../../formatting/format.ts'
import type { Conduct } from '../../records/conduct.ts'
import type { MemberExit } from '../../records/member-exit.ts'
import type { Detection, RunRecord } from '../../records/run-record.ts'
import { isExcused } from './excused-exit.ts'
import { describeMemoryStops } from './memory-stops.ts'

type Exits = Pick<Conduct, 'exits' | 'perAgent' | 'hosts' | 'faults' | 'timeline'>

/**
 * The unexpected exits of a run, earliest first, without those that are excused. `stopsItself` is the adapter's pattern
 * for the last output of a member that exits by design.
 */
export function exitsOf(run: Exits, stopsItself?: RegExp): MemberExit[] {
  const { exits, perAgent = [], faults = [] } = run
  // Older and recovered records have only each member's outcome.
  const allExits: readonly MemberExit[] =
    exits ??
    perAgent
      .filter(({ outcome }) => outcome === 'died')
      .map(({ agent, exit }) => ({
        members: [agent],
        code: exit?.code ?? null,
        signal: exit?.signal ?? null,
        afterS: null,
        lastLines: [],
      }))
  return allExits.filter((exit) => !isExcused(exit, { ...run, faults }, stopsItself))
}

/** Whether the harness caused this crash. Older records also list a member's own unexpected exits in `detection`. */
export function isInjected({ member, goneAtS }: Detection, faults: RunRecord['faults']): boolean {
  return !faults.some(
    ({ kind, to, startedAtS }) => kind === 'died' && startedAtS === goneAtS && to?.includes(member),
  )
}

/**
 * Returns text such as `3 of 4 members of the candidate exited (code 2) after 1.2 s`, where `owner` is `the candidate`.
 */
export function describeExits(exits: readonly MemberExit[], nodes: number, owner?: string): string {
  // Later exits are often caused by the earliest.
  const forMemory = exits[0]?.memory && describeMemoryStops(exits, owner)
  if (forMemory) return forMemory
  const count = new Set(exits.flatMap(({ members }) => members)).size
  const causes = new Set(exits.flatMap(statusText))
  const isOnStop = exits.every((exit) => exit.isOnStop)
  const afterS = isOnStop ? null : (exits[0]?.afterS ?? null)
  return [
    `${count} of ${plural(Math.max(count, nodes), 'member')}`,
    ...(owner === undefined ? [] : [`of ${owner}`]),
    isOnStop ? 'crashed when told to stop' : 'exited',
    ...(causes.size === 0 ? [] : [`(${[...causes].join(', ')})`]),
    ...(afterS === null ? [] : [`after ${formatDurationShort(Number(afterS.toPrecision(2)))}`]),
  ].join(' ')
}

/** The last output lines of the earliest exit that has any output. Later exits are often caused by the earliest. */
export function lastLinesOf(exits: readonly MemberExit[]): string[] {
  return exits.find(({ lastLines }) => lastLines.length > 0)?.lastLines ?? []
}

function statusText({ code, signal }: MemberExit): string[] {
  if (signal !== null) return [`signal ${signal}`]
  return code === null ? [] : [`code ${code}`]
}
