/** Turns the tables of a run into observations and diagnoses them. */

import type { Observation, ObservationSink } from '../../records/observation.ts'
import { cycleAt, type ProbeOutcome } from '../../records/probe-table.ts'
import type { UnansweredPing } from '../../records/unanswered-ping.ts'
import { type Diagnosis, diagnose } from '../diagnose.ts'
import type { SourceCoverage } from '../model/coverage.ts'
import { ObservationStore } from '../observation-store.ts'
import type { Story } from './story.ts'

const OUTCOMES = {
  acked: 'acked',
  'acked-indirect': 'indirect',
  'timed-out': 'failed',
} as const satisfies Record<ProbeOutcome, string>
/** A member's own timestamp for a ping and the timestamp of the captured packet differ by less than this. */
const SAME_PING_S = 0.05

/** `errors`: observations from the members' logs, on the same clock. */
export function diagnoseStory(story: Story, errors: readonly Observation[] = []): Diagnosis {
  const store = new ObservationStore()
  const observe: ObservationSink = (observation) => store.add(observation)
  observeViews(story, observe)
  observeProbes(story, observe)
  observeRejections(story, observe)
  for (const row of story.evidence ?? []) observe({ ...row, ref: { source: story.label } })
  for (const error of errors) observe(error)
  const rows = story.changes.length + (story.probes?.length ?? 0)
  const coverage: SourceCoverage = {
    source: story.label,
    unit: 'rows',
    read: rows,
    understood: rows,
    skipped: {},
    products: [],
    unrecognized: [],
    warnings: [...story.doubts, ...unseenReturns(story)].map((message) => ({
      message,
      advice: null,
      isBlindSpot: true,
    })),
  }
  return {
    ...diagnose(store, [coverage]),
    clock: story.beganAtS === undefined ? 'utc' : 'relative',
  }
}

/** Warns of members that ran again after leaving, and that no peer saw alive afterwards. */
function unseenReturns({ changes }: Story): string[] {
  const [departedMembers, restartedMembers] = [new Set<string>(), new Set<string>()]
  for (const { agent, member, status } of changes) {
    if (status === 'left') departedMembers.add(member)
    if (status !== 'alive') continue
    if (departedMembers.has(agent)) restartedMembers.add(agent)
    if (agent !== member && departedMembers.delete(member)) restartedMembers.delete(member)
  }
  return [...restartedMembers].map((member) => `${member} restarted, but no peer saw it rejoin`)
}

/** Emits a rejection at the start and at the end of the period in which the member was outside the cluster. */
function observeRejections({ rejections, label }: Story, observe: ObservationSink): void {
  if (rejections === undefined) return
  const { member, fromS, toS, total } = rejections
  const base = { kind: 'rejection', reason: 'key', observer: member, subject: '', total } as const
  observe({ ...base, atS: fromS, ref: { source: label, text: 'dropped out of the cluster' } })
  observe({ ...base, atS: toS, ref: { source: label, text: 'outside the cluster until now' } })
}

function observeViews({ changes, label }: Story, observe: ObservationSink): void {
  const views = new Map<string, Map<string, string>>()
  const reportedUpdates = new Set<string>()
  for (const [index, change] of changes.entries()) {
    const { atS, agent, member, status, why, by } = change
    const incarnation = change.incarnation ?? undefined
    const base = { atS, observer: agent, subject: member, ref: { source: label } }
    const view = views.get(agent) ?? new Map<string, string>()
    const previousStatus = view.get(member)
    // An agent reports "joined" for a member that it already listed as alive only if the agent has restarted.
    if (why === 'joined' && previousStatus === 'alive') {
      observe({ ...base, kind: 'started', subject: '' })
      view.clear()
      reportedUpdates.clear()
    }
    views.set(agent, view.set(member, status))
    const observer = by ?? agent
    const update = `${status} ${member} ${incarnation ?? index} ${status === 'suspect' ? observer : ''}`
    if (status === 'suspect' && !reportedUpdates.has(update)) {
      observe({ ...base, kind: 'suspicion', observer, incarnation })
    }
    if (
      status === 'alive' &&
      previousStatus === 'suspect' &&
      !reportedUpdates.has(update) &&
      why === 'refuted'
    ) {
      observe({ ...base, kind: 'refutation', of: 'suspect', observer: member, subject: '' })
    }
    reportedUpdates.add(update)
    observe({ ...base, kind: 'membership', state: status, incarnation })
  }
}

function observeProbes({ probes, unanswered, label }: Story, observe: ObservationSink): void {
  if (probes === undefined) return
  const ref = { source: label }
  const pings = Map.groupBy(unanswered?.pings ?? [], ({ agent, target }) => `${agent} ${target}`)
  for (let row = 0; row < probes.length; row++) {
    const { agent, target, sentAtS, answerS, outcome } = cycleAt(probes, row)
    const rttS = outcome === 'acked' ? answerS : lateAckS(pings.get(`${agent} ${target}`), sentAtS)
    const base = { atS: sentAtS, observer: agent, subject: target, ref }
    observe({ ...base, kind: 'probe', outcome: OUTCOMES[outcome], rttS })
  }
}

function lateAckS(pings: readonly UnansweredPing[] | undefined, atS: number): number | undefined {
  const ping = pings?.find(({ ping }) => Math.abs(ping.sentAtS - atS) < SAME_PING_S)
  const arrivedAtS = ping?.answer?.arrivedAtS ?? undefined
  return arrivedAtS === undefined ? undefined : arrivedAtS - atS
}
