/** Puts the causes of the slowest probes into words: each one, their totals, and the leading ones for the summary. */

import { median, modeFast } from 'simple-statistics'
import { formatDuration } from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { RunRecord, SlowCycle } from '../../records/run-record.ts'
import type { CauseKind, Observed, SlowCause } from '../../records/slow-cause.ts'
import type { WaitPurpose } from '../../records/tail.ts'
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import { PURPOSE_NOUNS } from '../../round-trips/wait-purpose.ts'
import {
  type ClusterSize,
  type Delayed,
  lostS,
  outstandingMember,
} from '../slow-probes/delaying-members.ts'

type SharedCause = { readonly phrase: string; readonly cycles: readonly Delayed[] }

/** Each follows "the probe" or "the probes". */
const PHRASES: Readonly<Record<CauseKind, string>> = {
  gc: 'waited for garbage collection',
  'cpu-wait': 'waited for a CPU',
  busy: 'waited for a busy thread',
  pause: 'waited for a paused process',
  blocked: 'waited for a blocked thread',
  throttled: 'waited for a CPU quota',
  network: 'waited for the network',
  unknown: 'had an unexplained delay',
}

/** Context switches allow plainer words for some causes. `member` is "the peer" or "the prober". */
const OBSERVED_PHRASES: Readonly<Partial<Record<Observed, (member: string) => string>>> = {
  running: (member) => `waited while ${member} ran`,
  'behind-rival': (member) => `waited for another thread of ${member}`,
  'asleep-beside-rival': (member) => `waited for another thread of ${member}`,
  asleep: (member) => `waited while ${member} slept`,
  'asleep-already': (member) => `waited while ${member} slept`,
  'not-running': (member) => `waited while ${member} slept or had no CPU`,
}

const SEE_FUNCTION = 'to see the functions, use flamegraph in place of run'
/** For the causes that lie in the program or its limits. */
const NEXT_STEPS: Readonly<Partial<Record<CauseKind, string>>> = {
  busy: SEE_FUNCTION,
  blocked: SEE_FUNCTION,
  gc: 'to see what allocates, use flamegraph --memory in place of run',
  throttled: 'to avoid that, raise the CPU limit',
}

/** `waited for a CPU on the target`, or `cause unknown`. */
export function causePhrase(
  { kind, member }: SlowCause,
  prober: string,
  nouns = timedNouns(),
): string {
  if (kind === 'unknown') return 'cause unknown'
  if (kind === 'network') return PHRASES[kind]
  const side = member === prober ? `the ${nouns.prober}` : 'the target'
  return `${PHRASES[kind]} on ${member === null ? 'both ends' : side}`
}

/**
 * `8 of the 10 slowest probes waited for a CPU (120 ms in all)`: every cause, the one that lost most time first, then the probes
 * without a delay, then a member that stands out. Undefined if no probe was delayed.
 */
export function causeSummary(
  slowest: readonly SlowCycle[],
  size: ClusterSize,
  noun = timedNouns().probe,
): string | undefined {
  const clauses = causeClauses(byLostTime(slowest), slowest.length, noun)
  if (clauses.length === 0) return undefined
  return listed([...clauses, ...undelayedClauses(slowest)]) + memberClause(slowest, size)
}

/** The cause that lost most time, and the commonest in the program if that is another one. The machine's stalls are often longer. */
export function leadingCauses(record: RunRecord): string | undefined {
  const { slowest, config, peers, perAgent, typicalRoundTrip } = record
  const usualWait = typicalRoundTrip?.traced?.sites.find(({ state }) => state === 'asleep')
  const [first, ...others] = byLostTime(slowest, usualWait?.cause.waitsFor)
  if (first === undefined) return undefined
  const inProgram = others
    .filter(
      ({ cycles }) => cycles.length > 1 && cycles.every(({ cause }) => cause.kind in NEXT_STEPS),
    )
    .sort((one, other) => other.cycles.length - one.cycles.length)
  const causes = [first, ...inProgram.slice(0, 1)]
  const size = { nodes: config.nodes, peers: peers?.count, members: perAgent }
  const clauses = causeClauses(causes, slowest.length, timedNouns(record).probe)
  return listed(clauses) + memberClause(slowest, size)
}

function causeClauses(causes: readonly SharedCause[], total: number, noun: string): string[] {
  return causes.map(({ phrase, cycles }, index) => {
    const count = cycles.length
    const all = total === 1 ? `the slowest ${noun}` : `the ${total} slowest ${noun}s`
    const ofAll = count === total ? all : `${count} of ${all}`
    return `${index === 0 ? ofAll : count} ${phrase}${lostText(cycles)}`
  })
}

function listed(clauses: readonly string[]): string {
  return clauses.length === 1
    ? clauses.join()
    : `${clauses.slice(0, -1).join(', ')}, and ${clauses.at(-1)}`
}

function memberClause(slowest: readonly SlowCycle[], size: ClusterSize): string {
  const { member, cycles = [] } = outstandingMember(slowest.filter(isDelayed), size) ?? {}
  if (member === undefined) return ''
  const directions = [
    ...(cycles.some(({ target }) => target === member) ? ['went to'] : []),
    ...(cycles.some(({ agent }) => agent === member) ? ['came from'] : []),
  ]
  return `; ${cycles.length} ${directions.join(' or ')} ${member}, more than chance explains`
}

function isDelayed(cycle: SlowCycle): cycle is Delayed {
  return Boolean(cycle.cause)
}

/** `usualWait` is what the peer waits for in a typical round trip. */
function byLostTime(slowest: readonly SlowCycle[], usualWait?: WaitPurpose): SharedCause[] {
  return [...Map.groupBy(slowest.filter(isDelayed), (cycle) => summaryPhrase(cycle, usualWait))]
    .map(([phrase, cycles]) => ({ phrase, cycles }))
    .sort((a, b) => lostS(b.cycles) - lostS(a.cycles) || b.cycles.length - a.cycles.length)
}

function summaryPhrase({ cause, agent, target }: Delayed, usualWait?: WaitPurpose): string {
  const member = cause.member ?? cause.delayedBy
  const phraseFor = cause.observed && OBSERVED_PHRASES[cause.observed]
  if (phraseFor === undefined || member === undefined) return PHRASES[cause.kind]
  if (member === agent && target !== UNKNOWN_MEMBER) return phraseFor('the prober')
  // A timer that fires late is the machine's doing.
  const isUsualWait = cause.kind === 'blocked' && usualWait !== undefined && usualWait !== 'timer'
  return isUsualWait ? `waited longer for ${PURPOSE_NOUNS[usualWait]}` : phraseFor('the peer')
}

/** Delays of about the same length point to one place in the code, so their length says more than their sum. */
function lostText(cycles: readonly Delayed[]): string {
  const delaysS = cycles.map((cycle) => lostS([cycle]))
  if (lostS(cycles) === 0) return ''
  if (cycles.length === 1) return ` (${formatDuration(lostS(cycles))})`
  const isInProgram = cycles.every(({ cause }) => cause.kind === 'busy' || cause.kind === 'blocked')
  return isInProgram && Math.max(...delaysS) <= 2 * Math.min(...delaysS)
    ? ` (about ${formatDuration(median(delaysS))} each)`
    : ` (${formatDuration(lostS(cycles))} in all)`
}

/**
 * The next step for the late acks. The commonest cause in the program comes first, if it recurs or stands alone. An unknown one is approached by
 * ruling out the machine. There is no step under an injected fault or a tracer, which delay probes themselves, or if the summary
 * already names the typical round trip's cause or what would show it.
 */
export function causeAdvice(record: RunRecord): string | undefined {
  const { slowest, faults, measuredUnder, environment, hosts, implementation } = record
  if (faults.length > 0 || measuredUnder.tool !== 'none') return undefined
  const traced = record.typicalRoundTrip?.traced
  if (traced !== undefined)
    return traced.sites.length > 0 || traced.unnamed || traced.work ? undefined : SEE_FUNCTION
  const causes = slowest.flatMap(({ outcome, cause }) => (outcome === 'acked' && cause) || [])
  const countOf = (...kinds: CauseKind[]): number =>
    causes.filter(({ kind }) => kinds.includes(kind)).length
  const ofMachine = countOf('cpu-wait', 'unknown')
  const steps = causes.flatMap(({ kind }) => NEXT_STEPS[kind] ?? [])
  if (steps.length >= (ofMachine === 0 ? 1 : 2)) return modeFast(steps)
  const typical = record.typicalRoundTrip
  const mostlyRuns = typical !== undefined && typical.peerS.running > typical.rttS / 2
  if (ofMachine === 0 || mostlyRuns) return typical && SEE_FUNCTION
  if (
    causes.filter(({ observed }) => observed === 'slow-wake-up' || observed === 'stolen').length >=
    causes.length / 2
  )
    return 'the CPU itself was late, as in a virtual machine; the program cannot change that'
  if (measuredUnder.realtime)
    return countOf('unknown') === 0
      ? undefined
      : 'to look for a sleep or a lock, use trace-syscalls --filter all'
  const canShield =
    environment.platform === 'linux' && hosts === null && implementation.transport !== 'dgram'
  return `to rule out other work, repeat the run ${canShield ? 'with --realtime (as root)' : 'on an idle machine'}`
}

/** The probes that were too fast to need a cause. */
function undelayedClauses(slowest: readonly SlowCycle[]): string[] {
  const rttsS = slowest.filter(({ cause }) => !cause).map(({ answerS }) => answerS ?? 0)
  if (rttsS.length === 0) return []
  const longest = formatDuration(Math.max(...rttsS))
  return [
    rttsS.length === 1
      ? `the other took ${longest}`
      : `the other ${rttsS.length} took ${longest} or less`,
  ]
}
