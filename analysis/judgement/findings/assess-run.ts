/**
 * Lists the findings of a run: those that its recorders stored, and those that follow from its figures. This is the only
 * judgement of whether a run is bad. The declaration of each kind says what follows from it.
 */

import { formatCount, plural } from '../../formatting/format.ts'
import { lateAcksText } from '../../metrics/capacity/peers.ts'
import { isUnobserved } from '../../metrics/catalogue.ts'
import { cpuShortage } from '../../metrics/cpu-shortage.ts'
import {
  durationForFalsePositivesS,
  isAboutFalsePositives,
  watchedS,
} from '../../metrics/detection/detection-times.ts'
import {
  disturbedSuspicions,
  healthyDeaths,
  healthySuspicions,
} from '../../metrics/detection/healthy-members.ts'
import { hasMisconfiguration } from '../../metrics/detection/misconfigurations.ts'
import {
  mayHideSuspicions,
  readsOnlyDeaths,
  reportedStates,
} from '../../metrics/detection/reported-states.ts'
import { adviceOnFewMessages, seemsOneWay } from '../../metrics/inference/cycles-by-time.ts'
import { implausibleRtt } from '../../metrics/latency/claimed-rtt.ts'
import { countOf, errorsIn, requestsIn } from '../../metrics/latency/request-counts.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { hasNotConverged } from '../../metrics/record-warnings.ts'
import { MISSED_SHARE_MAX, type UpdateProblem, updateProblems } from '../../metrics/updates.ts'
import { type Conduct, isRunRecord } from '../../records/conduct.ts'
import { FAULTS } from '../../records/fault-kinds.ts'
import {
  declarationOf,
  FINDING_KINDS,
  type Finding,
  type FindingCode,
  type FindingKind,
  kindOf,
  spoils,
} from '../../records/findings/finding.ts'
import type { MemberViolation } from '../../records/member-violation.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { describeExits, exitsOf, lastLinesOf } from '../failures/member-exits.ts'
import { memoryShortage } from '../failures/memory-stops.ts'
import { errorLinesOf } from '../failures/reported-failures.ts'
import { exitSignature } from '../signatures/signature.ts'
import { recoveryOf } from './recovery.ts'

export type RunFinding = Finding & {
  readonly code: FindingKind
  /** A clause for a headline. */
  readonly summary: string
  /** Tells this finding from others, and stays the same when it repeats. */
  readonly signature: string
}

type Observation = Pick<Finding, 'message'> & Partial<Omit<RunFinding, 'code'>>
type Rules<Source> = Partial<
  Record<FindingKind, (record: Source) => Observation | string | false | undefined>
>

const SPOILING_KINDS = FINDING_KINDS.filter((kind) => declarationOf(kind).spoils)

/** Tells which metrics a failure of our instruments has left unknown in this run. */
export function spoiledIn(record: RunRecord): (metric: string) => boolean {
  const findings = assessRun(record, SPOILING_KINDS)
  return (metric) => isUnobserved(metric, record) || findings.some((one) => spoils(one, metric))
}

/**
 * At most one finding of each of these kinds, causes before their symptoms. A kind that has a rule below is found by that
 * rule alone, and any other by its stored code.
 */
export function assessRun(
  record: Conduct,
  kinds: readonly FindingKind[] = FINDING_KINDS,
): RunFinding[] {
  return kinds.flatMap((code) => {
    const found = observe(record, code)
    if (!found) return []
    const observed: Observation = typeof found === 'string' ? { message: found } : found
    const { message, advice = null, signature = code } = observed
    const summary = observed.summary ?? declarationOf(code).summary ?? message
    return { code, message, advice, summary, signature }
  })
}

export function findingOf(record: Conduct, kind: FindingKind): RunFinding | undefined {
  return assessRun(record, [kind])[0]
}

function observe(record: Conduct, kind: FindingKind): Observation | string | false | undefined {
  const [ofCluster, ofRun] = [CLUSTER_RULES[kind], RUN_RULES[kind]]
  if (ofCluster) return ofCluster(record)
  if (ofRun) return isRunRecord(record) && ofRun(record)
  return storedOfKind(record, kind)
}

/** One stall of the machine skips a few cycles. */
const SKIPPED = { few: 20, share: 0.1 }
/** Encrypted traffic of healthy members leaves some requests whose reply is not certain. */
const UNREAD_SHARE_MAX = 0.2
/** A status such as 404, or one that gRPC maps to it, may be an ordinary answer to another request than the probe. */
const CLIENT_ERROR = /^HTTP 4|^gRPC status (?:[135-9]|1[016])$/
/** A few errors are ordinary under faults. */
const MANY_ERROR_LINES = 1000

/** The rules that need no measurement, and so also apply to clusters that leave no run record. */
const CLUSTER_RULES: Rules<Conduct> = {
  'short-of-memory': memoryShortage,
  exit: (record) => exited(record, false),
  'thread-crash': (record) => threadCrashed(record, false),
  'not-converged': (record) => {
    const partialViews = storedFinding(record, 'partial-views')
    if (!isRunRecord(record) || record.implementation.unreported) return partialViews
    return hasNotConverged(record) && (partialViews ?? 'the members did not all see each other')
  },
  'peers-unknown': (record) =>
    !storedFinding(record, 'peers-behind', 'peers-failed') &&
    storedFinding(record, 'peers-unknown'),
  'exit-on-stop': (record) => !exited(record, false) && exited(record, true),
  'thread-crash-on-stop': (record) => threadCrashed(record, true),
  'hung-on-stop': hungOnStop,
  race: (record) => reported(record, 'race', (race) => race),
  violation: (record) =>
    reported(record, 'violation', (message) => `a member reported a violation: ${message}`),
}

const RUN_RULES: Rules<RunRecord> = {
  'cpu-overload': (record) => {
    const shortage = record.cpuDelay?.isOwnLoad && findingOf(record, 'short-of-cpu')
    return shortage && `the members' own load made the machine ${shortage.summary}`
  },
  'short-of-cpu': (record) => {
    const shortage = record.outcome === 'interrupted' ? undefined : cpuShortage(record)
    return shortage && `short of CPU: ${shortage}`
  },
  unfinished: (record) =>
    record.outcome === 'failed' &&
    (storedFinding(record, 'scenario-failed', 'network-lost') ??
      record.warnings[0]?.message ??
      'the run failed'),
  interrupted: (record) =>
    record.outcome === 'interrupted' && {
      summary: storedFinding(record, 'run-recovered')
        ? 'the run was killed: results are incomplete'
        : 'the run was interrupted',
      message: record.warnings[0]?.message ?? 'the run was interrupted',
    },
  hung: (record) => record.outcome !== 'interrupted' && storedFinding(record, 'members-stalled'),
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
    const isKnown = missed > 0 && (reportedStates(record).membership || readsOnlyDeaths(record))
    return isKnown && `${plural(missed, 'crash', 'crashes')} not detected by every survivor`
  },
  'false-deaths': (record) => times('healthy members declared dead', healthyDeaths(record)),
  'not-recovered': (record) => storedFinding(record, 'not-agreed') && recovery(record).failure,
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
  // Only in a run: a tool such as Valgrind can overwhelm any member.
  overwhelmed: (record) => storedOfKind(record, 'overwhelmed'),
  // A backlog that was followed to its end leaves the costs comparable.
  'gossip-saturated': (record) =>
    !!record.peers?.backlogS && storedFinding(record, 'gossip-saturated'),
  'gossip-backlog': (record) =>
    record.peers?.backlogS
      ? storedFinding(record, 'peers-unsettled')
      : storedFinding(record, 'peers-unsettled', 'gossip-saturated'),
  'late-acks': lateAcksText,
  'updates-unchecked': (record) => ofUpdates(record, 'unchecked'),
  'many-errors': (record) => {
    const { lines, text } = errorLinesOf(record)
    return lines >= MANY_ERROR_LINES && text
  },
  'recovery-unseen': (record) => recovery(record).concern,
  'no-packets': ({ traffic, world }) =>
    traffic?.packetsPerMemberPerSecond === 0 && {
      message: 'no member sent a packet during the measurement',
      advice:
        world === 'virtual-network'
          ? 'If the members call themselves 127.0.0.1, pass --network loopback. If they probe seldom, raise --duration.'
          : 'Check in events.jsonl that the members have joined. If they probe seldom, raise --duration.',
    },
  misconfigured: ({ faults }) => hasMisconfiguration(faults) && 'a misconfiguration was injected',
  'states-missing': statesMissing,
  'short-run': (record) => {
    const neededS = durationForFalsePositivesS(record)
    return (
      watchedS(record) < neededS &&
      record.outcome === 'complete' &&
      !isAboutFalsePositives(record) &&
      `false positives were not measured: they need --duration ${Math.ceil(neededS)}s or more`
    )
  },
  'false-suspicions': (record) => times('healthy members suspected', healthySuspicions(record)),
  'disturbed-suspicions': (record) =>
    times('members with an injected fault suspected', disturbedSuspicions(record)),
  // Probes to a crashed member are expected to time out, but in a healthy cluster none should.
  'probes-timed-out': (record) => {
    const lost = record.probes.timedOut ?? (record.rtt && record.outcomes?.unanswered)
    const isJudged = isUndisturbed(record) && !storedFinding(record, 'probe-unproven')
    return !!lost && isJudged && `${plural(lost, timedNouns(record).countedProbe)} timed out`
  },
  'error-replies': (record) => {
    const others = record.exchanges
      ?.flatMap(errorsIn)
      .filter(({ status }) => !CLIENT_ERROR.test(status ?? ''))
    const isOfTimed = errorsIn(record.outcomes).length > 0
    const errors = isOfTimed ? errorsIn(record.outcomes) : (others ?? [])
    const requests = plural(
      countOf(errors),
      isOfTimed ? timedNouns(record).countedProbe : 'request',
    )
    return isUndisturbed(record) && errors[0] && `${requests} got an error (${errors[0].status})`
  },
  'requests-untimed': untimedRequests,
  // Faults explain these two.
  'sends-refused': (record) => record.faults.length === 0 && storedFinding(record, 'sends-refused'),
  'malformed-datagrams': (record) =>
    record.faults.length === 0 && storedFinding(record, 'malformed-datagrams'),
  'many-cycles-skipped': ({ probes: { intended, skipped }, faults }) =>
    faults.length === 0 &&
    (skipped ?? 0) > Math.max(SKIPPED.few, SKIPPED.share * (intended ?? 0)) &&
    `${skipped} of ${intended} probe cycles were skipped`,
  'rtt-implausible': (record) => storedOfKind(record, 'rtt-implausible') ?? implausibleRtt(record),
  // It is stored if the machine was the cause.
  'rtt-unmeasured': (record) =>
    record.rtt === null &&
    record.rttWithheld !== undefined &&
    (storedFinding(record, 'rtt-unmeasured') ?? {
      message: `swimbench could not measure RTT: ${record.rttWithheld}`,
      advice:
        adviceOnFewMessages(record.rttWithheld) ??
        (seemsOneWay(record.rttWithheld) && record.outcomes === undefined
          ? 'To judge heartbeats by their CPU use alone, give compare --primary cpu.perAgent.'
          : 'Give the adapter patterns.rtt or a decoder, or let the members print `probes` events.'),
    }),
  'suspicions-unreported': (record) =>
    mayHideSuspicions(record) && 'suspicions are unknown, because the members never reported one',
}

function isUndisturbed({ faults, peers }: RunRecord): boolean {
  return faults.length === 0 && !peers
}

function untimedRequests(record: RunRecord): string | false {
  const { rtt, outcomes } = record
  if (outcomes === undefined || !isUndisturbed(record)) return false
  const { unanswered, unread } = outcomes
  const all = requestsIn(outcomes)
  const untimed = rtt === null ? all : unread
  const fate = unanswered === untimed ? 'got no reply' : 'could not be paired with a reply'
  return (
    untimed > UNREAD_SHARE_MAX * all &&
    `${formatCount(untimed)} of ${plural(all, 'request')} ${fate}`
  )
}

/** The first stored finding that has one of these codes. */
export function storedFinding(
  { warnings }: Pick<Conduct, 'warnings'>,
  ...codes: FindingCode[]
): Finding | undefined {
  return warnings.find(({ code }) => codes.includes(code))
}

function storedOfKind({ warnings }: Conduct, kind: FindingKind): Finding | undefined {
  return warnings.find(({ code }) => kindOf(code) === kind)
}

function ofUpdates(
  record: RunRecord,
  kind: UpdateProblem['kind'],
  advice: string | null = null,
): Observation | undefined {
  const problem = updateProblems(record).find((one) => one.kind === kind)
  return problem && { message: problem.summary, advice }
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
    message: `${describeExits(exits, record.config.nodes)}${lines && `: ${lines}`}`,
    signature: exitSignature(first),
  }
}

/** A member may wait for its peers to confirm that it leaves, so a fault that keeps them from it is an excuse. */
function hungOnStop(record: Conduct): Finding | undefined {
  const { faults = [], hosts } = record
  const isStarved =
    isRunRecord(record) && (record.outcome === 'interrupted' || cpuShortage(record) !== undefined)
  if (isStarved || hosts?.some(({ lostAtS }) => lostAtS !== null)) return undefined
  const hindering = faults.filter(({ kind }) => kind !== 'leave' && kind !== 'join')
  const lasting = hindering.filter(
    ({ kind, endedAtS }) => endedAtS === null && FAULTS[kind].target !== 'process',
  )
  const onLeave = hindering.length === 0 ? storedFinding(record, 'hung-on-leave') : undefined
  return onLeave ?? (lasting.length === 0 ? storedFinding(record, 'hung-on-stop') : undefined)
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
    message: `${members[0]}: ${signature}`,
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
  const message = `${member}: ${kind === 'violation' ? lines[0] : signature}`
  return { summary: summaryOf(signature), message, signature }
}

/** With no injected fault, members were declared dead, and some member's view was still incomplete at the end. */
function fellApart(record: RunRecord): string | false {
  const { faults, falsePositives, sizes, config, outcome } = record
  const smallestSize = sizes?.at(-1)?.least ?? config.nodes
  return (
    outcome !== 'interrupted' &&
    faults.length === 0 &&
    !!falsePositives.deaths &&
    smallestSize < config.nodes &&
    !hasOnlyStartUpSuspicion(record) &&
    `healthy members were declared dead, and at the end a member saw only ${smallestSize} of ${config.nodes} alive`
  )
}

/**
 * A comparison starts several clusters at once, so their first probes can time out. If a member misses the refutation,
 * its suspicion expires during the measurement, although every measured probe is answered. That death is still
 * weighed against those of the other side.
 */
function hasOnlyStartUpSuspicion(record: RunRecord): boolean {
  const { measuredUnder, sizes, config, probes, falsePositives } = record
  return (
    !!measuredUnder.duet &&
    probes.timedOut === 0 &&
    falsePositives.suspicions === 1 &&
    !!sizes?.every(({ least }) => least === config.nodes - 1)
  )
}

function recovery(record: RunRecord): ReturnType<typeof recoveryOf> {
  if (!reportedStates(record).membership) return {}
  return recoveryOf(record, storedFinding(record, 'not-agreed') !== undefined)
}

function statesMissing(record: RunRecord): string | false {
  const { membership, failures } = reportedStates(record)
  // `peers-unknown` covers what members report about scripted peers.
  if (record.peers !== undefined) return false
  // Faults that missed the gossiping process explain why nothing was reported.
  if (storedFinding(record, 'members-unreached')) return false
  // What the adapter does not read is the run's scope.
  if (record.implementation.unreported?.includes('deaths')) return false
  if (!membership && readsOnlyDeaths(record))
    return (
      isAboutFalsePositives(record) &&
      !storedFinding(record, 'pattern-unmatched') &&
      'false deaths are unknown, because patterns.dead never matched (test it with --scenario crash)'
    )
  if (!membership)
    return 'failure detection is unknown: the implementation reported no member states'
  return (
    !failures &&
    record.faults.some(({ kind }) => kind !== 'join' && kind !== 'died') &&
    'no member was ever reported as suspect or dead: check that the implementation reports these states'
  )
}
