/**
 * Finds the flaws of a run. This is the only judgement of whether a run is bad; `treatments.ts` says what follows from
 * it. Records store some findings of the harness as warnings, and this is the one place that reads them back.
 */

import { plural } from '../../formatting/format.ts'
import { isUnobserved } from '../../metrics/comparison/metrics.ts'
import { cpuShortage } from '../../metrics/cpu-shortage.ts'
import {
  disturbedSuspicions,
  healthyDeaths,
  healthySuspicions,
} from '../../metrics/detection/healthy-members.ts'
import { hasMisconfiguration } from '../../metrics/detection/misconfigurations.ts'
import { MEMBERS_NOT_PROBING } from '../../metrics/detection/passive-members.ts'
import { mayHideSuspicions, reportedStates } from '../../metrics/detection/reported-states.ts'
import {
  COST_UNFINISHED,
  DATAGRAMS_DROPPED,
  GOSSIP_SATURATED,
  lateAcksText,
  PEERS_BEHIND,
  PEERS_FAILED,
  PEERS_MISLISTED,
  PEERS_SUSPECTED,
  PEERS_UNANSWERED,
  PEERS_UNKNOWN,
  PEERS_UNSETTLED,
} from '../../metrics/peers.ts'
import {
  FORWARDING_CHANGED,
  hasNotConverged,
  MEMBERS_STALLED,
  MEMBERS_UNREACHED,
  NOT_FORMED,
  PACKETS_UNOBSERVED,
} from '../../metrics/record-warnings.ts'
import { MISSED_SHARE_MAX, type UpdateProblem, updateProblems } from '../../metrics/updates.ts'
import { type Conduct, isRunRecord } from '../../records/conduct.ts'
import type { MemberViolation } from '../../records/member-violation.ts'
import type { RunRecord, Warning } from '../../records/run-record.ts'
import { describeExits, exitsOf, lastLinesOf } from '../failures/member-exits.ts'
import { MEMORY_GROWTH, memoryShortage } from '../failures/memory-stops.ts'
import { errorLinesOf } from '../failures/reported-failures.ts'
import { exitSignature } from '../signatures/signature.ts'
import { recoveryOf } from './recovery.ts'
import { type AtFault, FLAW_KINDS, type FlawKind, faultOf } from './treatments.ts'

export type Flaw = {
  readonly kind: FlawKind
  readonly fault: AtFault
  /** A clause for a headline. */
  readonly summary: string
  /** What was observed, for a message about this run alone. */
  readonly detail: string
  readonly advice: string | null
  /** Tells this flaw from others, and stays the same when it repeats. */
  readonly signature: string
  /** Prefixes of the ids of the metrics that it leaves unknown in a run that is otherwise usable. */
  readonly spoils: readonly string[]
}

type Observation = Pick<Flaw, 'summary'> & Partial<Omit<Flaw, 'kind' | 'fault' | 'spoils'>>
type Rule<Source> = (record: Source) => Observation | string | false | undefined

const SPOILS: Partial<Record<FlawKind, readonly string[]>> = {
  'members-unreached': ['cpu.', 'memory.', 'growth.', 'updates.cpuPerUpdate'],
  'rtt-unmeasured': ['rtt.', 'lag.', 'probes.'],
  'suspicions-unreported': ['falsePositives.suspicions', 'falsePositives.healthySuspicions'],
}

/** Tells which metrics a failure of our instruments has left unknown in this run. */
export function spoiledIn(record: RunRecord): (metric: string) => boolean {
  const flaws = assessRun(record, Object.keys(SPOILS) as FlawKind[])
  return (metric) => isUnobserved(metric, record) || flaws.some((flaw) => spoils(flaw, metric))
}

export function spoils(flaw: Flaw, metric: string): boolean {
  return flaw.spoils.some((prefix) => metric.startsWith(prefix))
}

/** The flaws among `kinds`, causes before their symptoms. A cluster that left no run record has only those of its conduct. */
export function assessRun(record: Conduct, kinds: readonly FlawKind[] = FLAW_KINDS): Flaw[] {
  return kinds.flatMap((kind) => {
    const conductRules: Partial<Record<FlawKind, Rule<Conduct>>> = CONDUCT_RULES
    const found = isRunRecord(record) ? RULES[kind](record) : conductRules[kind]?.(record)
    if (!found) return []
    const finding = typeof found === 'string' ? { summary: found } : found
    const defaults = { detail: finding.summary, advice: null, signature: kind }
    return { kind, fault: faultOf(kind), spoils: SPOILS[kind] ?? [], ...defaults, ...finding }
  })
}

export function flawOf(record: Conduct, kind: FlawKind): Flaw | undefined {
  return assessRun(record, [kind])[0]
}

/** A few errors are ordinary under faults. This many deny a run its ✓. */
const MANY_ERROR_LINES = 1000

/** These need no measurement, so they also apply to clusters that leave no run record. */
const CONDUCT_RULES = {
  'instrument-failed': (record) =>
    warned(record, [
      'network-lost',
      'captures-cut-off',
      'adapter-failed',
      'simulator-failed',
      PEERS_FAILED,
    ]),
  'short-of-memory': memoryShortage,
  exit: (record) => exited(record, false),
  'thread-crash': (record) => threadCrashed(record, false),
  'peers-behind': (record) => warned(record, [PEERS_BEHIND]),
  'not-formed': (record) =>
    warned(record, [NOT_FORMED], 'the cluster did not form, so nothing was measured'),
  'not-converged': (record) => {
    const partialViews = warned(record, ['partial-views'])
    return (
      (isRunRecord(record) ? hasNotConverged(record) : partialViews) && {
        detail: 'the members did not all see each other',
        ...partialViews,
        summary: 'not every member saw every other one alive',
      }
    )
  },
  'peers-unknown': (record) =>
    !warned(record, [PEERS_BEHIND, PEERS_FAILED]) && warned(record, [PEERS_UNKNOWN]),
  'probes-unanswered': (record) => warned(record, [PEERS_UNANSWERED]),
  'wrong-member-list': (record) => warned(record, [PEERS_MISLISTED]),
  'exit-on-stop': (record) => !exited(record, false) && exited(record, true),
  'thread-crash-on-stop': (record) => threadCrashed(record, true),
  race: (record) => reported(record, 'race', (race) => race),
  violation: (record) =>
    reported(record, 'violation', (message) => `a member reported a violation: ${message}`),
} satisfies Partial<Record<FlawKind, Rule<Conduct>>>

const RULES: Readonly<Record<FlawKind, Rule<RunRecord>>> = {
  ...CONDUCT_RULES,
  'cpu-overload': (record) => {
    const shortage = record.cpuDelay?.isOwnLoad && flawOf(record, 'short-of-cpu')
    return shortage && `the members' own load made the machine ${shortage.summary}`
  },
  'short-of-cpu': (record) => {
    const shortage = record.outcome === 'interrupted' ? undefined : cpuShortage(record)
    return shortage && `short of CPU: ${shortage}`
  },
  unfinished: (record) =>
    record.outcome === 'failed' && {
      detail: record.warnings[0]?.message ?? 'the run failed',
      ...warned(record, ['scenario-failed', 'network-lost']),
      summary: 'the run failed',
    },
  interrupted: (record) =>
    record.outcome === 'interrupted' && {
      summary: warned(record, ['run-recovered'])
        ? 'the run was killed: results are incomplete'
        : 'the run was interrupted',
      detail: record.warnings[0]?.message ?? 'the run was interrupted',
    },
  hung: (record) => record.outcome !== 'interrupted' && warned(record, [MEMBERS_STALLED]),
  'fell-apart': fellApart,
  // The member's host was lost, or the scenario had misconfigured it.
  'excused-exit': (record) => {
    if (memoryShortage(record)) return false
    const died = record.perAgent.filter(({ outcome }) => outcome === 'died').length
    return (
      died > 0 && exitsOf(record).length === 0 && `${plural(died, 'agent')} exited unexpectedly`
    )
  },
  'probes-skipped': ({ probes: { sent, skipped } }) =>
    sent !== null && (skipped ?? 0) > sent && 'most probes could not be sent in time',
  'crashes-missed': (record) => {
    const missed = record.detection.filter(({ allDeadS }) => allDeadS === null).length
    const isKnown = missed > 0 && reportedStates(record).membership
    return isKnown && `${plural(missed, 'crash', 'crashes')} not detected by every survivor`
  },
  'false-deaths': (record) => times('healthy members declared dead', healthyDeaths(record)),
  'not-recovered': (record) => warned(record, ['not-agreed']) && recovery(record).failure,
  saturated: (record) => ofUpdates(record, 'saturated', 'Compare at a lower --updates rate'),
  'updates-damaged': (record) => !!record.updates?.damaged && ofUpdates(record, 'damaged'),
  'updates-lost': (record) => hasLostUpdates(record) && ofUpdates(record, 'missed'),
  'thresholds-missed': ({ thresholds }) => {
    const missed = thresholds.filter(({ isMet }) => !isMet).length
    return missed > 0 && `${missed} of ${plural(thresholds.length, 'threshold')} missed`
  },
  'updates-missed': (record) => !hasLostUpdates(record) && ofUpdates(record, 'missed'),
  'updates-unknown': (record) => !record.updates?.damaged && ofUpdates(record, 'damaged'),
  'updates-repeated': (record) => ofUpdates(record, 'repeated'),
  backlog: (record) => ofUpdates(record, 'backlog', 'Compare at a lower --updates rate'),
  'updates-unjudged': (record) => ofUpdates(record, 'unjudged', 'Use a longer --duration.'),
  overwhelmed: (record) => warned(record, [DATAGRAMS_DROPPED, PEERS_SUSPECTED]),
  // A backlog that was followed to its end is a finding, and leaves the costs comparable.
  'gossip-saturated': (record) => !!record.peers?.backlogS && warned(record, [GOSSIP_SATURATED]),
  'gossip-backlog': (record) =>
    warned(record, [PEERS_UNSETTLED, ...(record.peers?.backlogS ? [] : [GOSSIP_SATURATED])]),
  'cost-unfinished': (record) => warned(record, [COST_UNFINISHED]),
  'late-acks': lateAcksText,
  'updates-unchecked': (record) => ofUpdates(record, 'unchecked'),
  'memory-growth': (record) => warned(record, [MEMORY_GROWTH]),
  'many-errors': (record) => {
    const { lines, text } = errorLinesOf(record)
    return lines >= MANY_ERROR_LINES && text
  },
  'recovery-unseen': (record) => recovery(record).concern,
  'no-packets': ({ traffic }) =>
    traffic?.packetsPerMemberPerSecond === 0 && 'no member sent a packet during the measurement',
  misconfigured: ({ faults }) => hasMisconfiguration(faults) && 'a misconfiguration was injected',
  'members-unreached': (record) =>
    warned(
      record,
      [MEMBERS_UNREACHED],
      'pauses, crashes, CPU and memory metrics may have missed the gossiping process',
    ),
  'states-unreported': statesUnreported,
  'not-probing': (record) => warned(record, [MEMBERS_NOT_PROBING]),
  'unreadable-events': (record) =>
    warned(record, ['unreadable-events'], 'some member output could not be parsed'),
  'packets-unobserved': (record) =>
    warned(record, [PACKETS_UNOBSERVED], 'the packet observer missed packets'),
  'false-suspicions': (record) => times('healthy members suspected', healthySuspicions(record)),
  'disturbed-suspicions': (record) =>
    times('members with an injected fault suspected', disturbedSuspicions(record)),
  // Probes to a crashed member are expected to time out, but in a healthy cluster none should.
  'probes-timed-out': ({ probes: { timedOut }, faults, peers }) =>
    !!timedOut && faults.length === 0 && !peers && `${plural(timedOut, 'probe')} timed out`,
  'rtt-unmeasured': ({ rtt, rttWithheld }) =>
    rtt === null &&
    rttWithheld !== undefined && {
      summary: `swimbench could not measure RTT: ${rttWithheld}`,
      advice:
        'Let the members print `probes` events, or give the adapter patterns.rtt or a decoder.',
    },
  'suspicions-unreported': (record) =>
    mayHideSuspicions(record) && 'suspicions are unknown, because the members never reported one',
  'path-changed': (record) => warned(record, [FORWARDING_CHANGED]),
  // One cause of `instrument-failed`. `run` reports it as an error in the adapter.
  'adapter-failed': (record) => warned(record, ['adapter-failed']),
  'cycles-partial': (record) => warned(record, ['cycles-partial']),
  'pattern-unmatched': (record) => warned(record, ['pattern-unmatched']),
}

/** The first warning that has one of these codes. Its message is the summary, unless another is given. */
function warned(
  { warnings }: Conduct,
  codes: readonly Warning['code'][],
  summary?: string,
): Observation | undefined {
  const found = warnings.find(({ code }) => codes.includes(code))
  return found && { summary: summary ?? found.message, detail: found.message, advice: found.advice }
}

function ofUpdates(
  record: RunRecord,
  kind: UpdateProblem['kind'],
  advice: string | null = null,
): Observation | undefined {
  const problem = updateProblems(record).find((one) => one.kind === kind)
  return problem && { summary: problem.summary, advice }
}

function hasLostUpdates({ updates }: RunRecord): boolean {
  return (updates?.missed ?? 0) > MISSED_SHARE_MAX
}

function times(event: string, count: number | null): string | false {
  return !!count && `${event} ${plural(count, 'time')}`
}

function exited(record: Conduct, isOnStop: boolean): Observation | undefined {
  const all = exitsOf(record)
  const exits = all.filter((exit) => !!exit.isOnStop === isOnStop)
  const [first] = exits
  if (first === undefined) return undefined
  const lines = lastLinesOf(exits).slice(0, 3).join(' / ')
  return {
    summary: describeExits(all, record.config.nodes),
    detail: `${describeExits(exits, record.config.nodes)}${lines && `: ${lines}`}`,
    signature: exitSignature(first),
  }
}

function threadCrashed({ crashes = [] }: Conduct, isOnStop: boolean): Observation | undefined {
  const first = crashes.find((crash) => !!crash.isOnStop === isOnStop)
  if (first === undefined) return undefined
  const { signature, members } = first
  const event = isOnStop
    ? 'reported a crash when told to stop'
    : 'reported a crash and kept running'
  return {
    summary: `a member ${event}: ${signature}`,
    detail: `${members[0]}: ${signature}`,
    signature,
  }
}

function reported(
  { violations = [] }: Conduct,
  kind: MemberViolation['kind'],
  summaryOf: (signature: string) => string,
): Observation | undefined {
  const first = violations.find((one) => one.kind === kind)
  if (first === undefined) return undefined
  const { signature, member, lines } = first
  const detail = `${member}: ${kind === 'violation' ? lines[0] : signature}`
  return { summary: summaryOf(signature), detail, signature }
}

/** With no injected fault, members were declared dead, and some member's view was still incomplete at the end. */
function fellApart({ faults, falsePositives, sizes, config, outcome }: RunRecord): string | false {
  const smallestSize = sizes?.at(-1)?.least ?? config.nodes
  return (
    outcome !== 'interrupted' &&
    faults.length === 0 &&
    !!falsePositives.deaths &&
    smallestSize < config.nodes &&
    `healthy members were declared dead, and at the end a member saw only ${smallestSize} of ${config.nodes} alive`
  )
}

function recovery(record: RunRecord): ReturnType<typeof recoveryOf> {
  if (!reportedStates(record).membership) return {}
  return recoveryOf(record, warned(record, ['not-agreed']) !== undefined)
}

function statesUnreported(record: RunRecord): string | false {
  const { membership, failures } = reportedStates(record)
  // `peers-unknown` covers what members report about scripted peers.
  if (record.peers !== undefined) return false
  // Faults that missed the gossiping process explain why nothing was reported.
  if (warned(record, [MEMBERS_UNREACHED])) return false
  if (!membership)
    return 'failure detection is unknown: the implementation reported no member states'
  return (
    !failures &&
    record.faults.some(({ kind }) => kind !== 'join' && kind !== 'died') &&
    'no member was ever reported as suspect or dead: check that the implementation reports these states'
  )
}
