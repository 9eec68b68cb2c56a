/** Puts the causes of the slowest probes into words: each one, and their totals as a line of the summary. */
import { formatDuration } from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { RunRecord, SlowCycle } from '../../records/run-record.ts'
import type { CauseKind, SlowCause } from '../../records/slow-cause.ts'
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
  const causes = [...Map.groupBy(delayed, ({ cause }) => cause.kind)]
    .map(([kind, cycles]) => ({ count: cycles.length, kind, lostS: lostS(cycles) }))
    .sort((one, other) => other.count - one.count || other.lostS - one.lostS)
  if (causes.length === 0) return undefined
  const clauses = causes.map(({ count, kind, lostS }, index) => {
    const ofAll =
      slowest.length === 1
        ? `the slowest ${noun}`
        : `${count} of the ${slowest.length} slowest ${noun}s`
    const lost = ` (${formatDuration(lostS)}${count > 1 ? ' in all' : ''})`
    return `${index === 0 ? ofAll : count} ${PHRASES[kind]}${lostS > 0 ? lost : ''}`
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

/**
 * The next step if an ack was late for an unknown reason: rule out the machine, and then look inside the member. There is
 * none under an injected fault or a tracer, which delay probes themselves.
 */
export function unknownCauseAdvice(record: RunRecord): string | undefined {
  const { slowest, faults, measuredUnder, environment, hosts, implementation } = record
  const hasUnknown = slowest.some(
    ({ outcome, cause }) => outcome === 'acked' && cause?.kind === 'unknown',
  )
  if (!hasUnknown || faults.length > 0 || measuredUnder.tool !== 'none') return undefined
  if (measuredUnder.realtime)
    return 'to look for a sleep or a lock, use trace-syscalls --filter all'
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
