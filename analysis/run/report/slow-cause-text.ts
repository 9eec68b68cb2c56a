/** Puts the causes of the slowest probes into words: each one, and their totals as a line of the summary. */

import { median, modeFast } from 'simple-statistics'
import { formatDuration } from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { RunRecord, SlowCycle } from '../../records/run-record.ts'
import type { CauseKind, Observed, SlowCause } from '../../records/slow-cause.ts'
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import {
  type ClusterSize,
  type Delayed,
  lostS,
  outstandingMember,
} from '../slow-probes/delaying-members.ts'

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
 * `8 of the 10 slowest probes waited for a CPU (120 ms in all)`: every cause, the commonest first, then the probes
 * without a delay, then a member that stands out. Undefined if no probe was delayed.
 */
export function causeSummary(
  slowest: readonly SlowCycle[],
  size: ClusterSize,
  noun = timedNouns().probe,
): string | undefined {
  const delayed = slowest.filter((cycle): cycle is Delayed => !!cycle.cause)
  const causes = commonestFirst(delayed)
  if (causes.length === 0) return undefined
  const clauses = causes.map(({ phrase, cycles }, index) => {
    const count = cycles.length
    const ofAll =
      slowest.length === 1
        ? `the slowest ${noun}`
        : `${count} of the ${slowest.length} slowest ${noun}s`
    return `${index === 0 ? ofAll : count} ${phrase}${lostText(cycles)}`
  })
  const all = [...clauses, ...undelayedClauses(slowest)]
  const sentence = all.length === 1 ? all[0] : `${all.slice(0, -1).join(', ')}, and ${all.at(-1)}`
  const { member, cycles = [] } = outstandingMember(delayed, size) ?? {}
  if (member === undefined) return sentence
  const directions = [
    ...(cycles.some(({ target }) => target === member) ? ['went to'] : []),
    ...(cycles.some(({ agent }) => agent === member) ? ['came from'] : []),
  ]
  return `${sentence}; ${cycles.length} ${directions.join(' or ')} ${member}, more than chance explains`
}

function commonestFirst(delayed: readonly Delayed[]): { phrase: string; cycles: Delayed[] }[] {
  return [...Map.groupBy(delayed, summaryPhrase)]
    .map(([phrase, cycles]) => ({ phrase, cycles }))
    .sort((a, b) => b.cycles.length - a.cycles.length || lostS(b.cycles) - lostS(a.cycles))
}

function summaryPhrase({ cause, agent, target }: Delayed): string {
  const member = cause.member ?? cause.delayedBy
  const phraseFor = cause.observed && OBSERVED_PHRASES[cause.observed]
  if (phraseFor === undefined || member === undefined) return PHRASES[cause.kind]
  return phraseFor(member === agent && target !== UNKNOWN_MEMBER ? 'the prober' : 'the peer')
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
 * ruling out the machine. There is no step under an injected fault or a tracer, which delay probes themselves.
 */
export function causeAdvice(record: RunRecord): string | undefined {
  const { slowest, faults, measuredUnder, environment, hosts, implementation } = record
  if (faults.length > 0 || measuredUnder.tool !== 'none') return undefined
  const causes = slowest.flatMap(({ outcome, cause }) => (outcome === 'acked' && cause) || [])
  const countOf = (...kinds: CauseKind[]): number =>
    causes.filter(({ kind }) => kinds.includes(kind)).length
  const ofMachine = countOf('cpu-wait', 'unknown')
  const steps = causes.flatMap(({ kind }) => NEXT_STEPS[kind] ?? [])
  if (steps.length >= (ofMachine === 0 ? 1 : 2)) return modeFast(steps)
  if (ofMachine === 0) return record.typicalRoundTrip && SEE_FUNCTION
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
