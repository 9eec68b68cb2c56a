/** The faults and reports of a case as one list. */
import { faultText } from '../formatting/fault-text.ts'
import type { Fault } from '../records/fault.ts'
import type { FaultKind } from '../records/fault-kinds.ts'
import type { StateReport } from '../records/timeline.ts'
import type { CaseEvent } from './result.ts'
import type { ExpectationResult } from './verdict.ts'

const KEY_FAULTS = 3
const KEY_REPORTS = 4

/** What the start and the end of a fault do to its member. */
const PROCESS_EVENTS: Partial<Record<FaultKind, readonly [string, string]>> = {
  crash: ['is killed', 'is started again'],
  died: ['exits unexpectedly', 'is started again'],
  leave: ['is told to leave', 'is started again'],
  pause: ['is paused', 'is resumed'],
  join: ['is started', 'is listening'],
}

export function allEvents(faults: readonly Fault[], reports: readonly StateReport[]): CaseEvent[] {
  return [...faults.flatMap(faultEvents), ...reports.map(reportEvent)].sort(byTime)
}

/**
 * Selects the events that explain a violation: the last faults before it, and the last state changes in the view that
 * the violation's description names.
 */
export function keyEvents(
  faults: readonly Fault[],
  reports: readonly StateReport[],
  { atS, pairs = [] }: Pick<ExpectationResult, 'atS' | 'pairs'>,
): CaseEvent[] {
  const lastBeforeViolation = (events: CaseEvent[], count: number) =>
    events.filter((event) => event.atS <= atS).slice(-count)
  const pairReports = reports.filter(
    (report) => report.agent === pairs[0]?.agent && report.member === pairs[0].member,
  )
  return [
    ...lastBeforeViolation(allEvents(faults, []), KEY_FAULTS),
    ...lastBeforeViolation(allEvents([], pairReports), KEY_REPORTS),
  ].sort(byTime)
}

function faultEvents(fault: Fault): CaseEvent[] {
  const { kind, to, startedAtS, endedAtS } = fault
  const [start = faultText(fault), end = `end of ${faultText(fault)}`] =
    PROCESS_EVENTS[kind]?.map((text) => `${to?.join(', ')} ${text}`) ?? []
  return [
    { atS: startedAtS, text: start },
    ...(endedAtS === null ? [] : [{ atS: endedAtS, text: end }]),
  ]
}

function reportEvent({ atS, agent, member, identity, status }: StateReport): CaseEvent {
  const peer = identity === null || identity === member ? member : `${member} (${identity})`
  return { atS, text: `${agent} reports ${peer} ${status}` }
}

function byTime(one: CaseEvent, other: CaseEvent): number {
  return one.atS - other.atS
}
