/** Puts the causes of the slowest probes into words: each one, and the member that cost the most time as a line of the summary. */
import { formatDuration, plural } from '../../formatting/format.ts'
import {
  type ClusterSize,
  type Delayed,
  delayGroups,
  lostS,
} from '../../metrics/latency/causes/delaying-members.ts'
import { STALL_NS_MIN } from '../../metrics/latency/causes/observations.ts'
import type { SlowCycle } from '../../records/run-record.ts'
import type { CauseKind, SlowCause } from '../../records/slow-cause.ts'

/** `side` is "the prober" or "the target". Each phrase follows "the probe" or "the probes". */
const PHRASES: Readonly<Record<Exclude<CauseKind, 'unknown'>, (side: string) => string>> = {
  gc: (side) => `waited for garbage collection on ${side}`,
  'cpu-wait': (side) => `waited for a CPU on ${side}`,
  busy: (side) => `waited for a busy thread on ${side}`,
  pause: (side) => `waited while ${side} was paused`,
  blocked: (side) => `waited while ${side} was blocked`,
  throttled: (side) => `waited while ${side} was throttled`,
  network: () => 'waited for the network',
}

/** `waited for a CPU on the target`, or `cause unknown`. */
export function causePhrase(cause: SlowCause, prober: string): string {
  if (cause.kind === 'unknown') return 'cause unknown'
  return PHRASES[cause.kind](cause.member === prober ? 'the prober' : 'the target')
}

/** Each follows "which". */
const STATES: Readonly<Partial<Record<CauseKind, string>>> = {
  gc: 'was collecting garbage',
  'cpu-wait': 'was waiting for a CPU',
  busy: 'was busy',
  pause: 'was paused',
  blocked: 'was blocked',
  throttled: 'was throttled by its CPU quota',
}

/**
 * `7 of the 10 slowest probes went to node-4, which was blocked, and lost 420 ms`. It names the member that lost the most
 * time, of those that have a known cause or more slow probes than chance explains. Undefined for a record without causes.
 */
export function causeSummary(slowest: readonly SlowCycle[], size: ClusterSize): string | undefined {
  if (slowest.every(({ cause }) => cause === undefined)) return undefined
  const delayed = slowest.filter((cycle): cycle is Delayed => !!cycle.cause)
  if (delayed.length === 0)
    return `no probe was delayed by ${formatDuration(STALL_NS_MIN / 1e9)} or more`
  const [group = { member: undefined, cycles: delayed }] = delayGroups(delayed, size)
  const text = groupText(group.member, group.cycles, slowest.length)
  // One small delay with a known cause must not pass for the cause of the large ones.
  const others = delayed.filter(
    (one) => one.cause.kind === 'unknown' && !group.cycles.includes(one),
  )
  if (lostS(others) <= lostS(group.cycles)) return text
  return `${text}; ${plural(others.length, 'other')} of unknown cause lost ${formatDuration(lostS(others))}`
}

/** `member` is null for the network, and undefined if none stands out. */
function groupText(
  member: string | null | undefined,
  cycles: readonly Delayed[],
  slowestCount: number,
): string {
  const probes =
    slowestCount === 1
      ? 'the slowest probe'
      : `${cycles.length} of the ${slowestCount} slowest probes`
  const lost =
    lostS(cycles) > 0
      ? ` and lost ${formatDuration(lostS(cycles))}${cycles.length > 1 ? ' in all' : ''}`
      : ''
  if (member === undefined)
    return `${probes} ${cycles.length > 1 ? 'were' : 'was'} delayed${lost}; the cause is unknown, and no member stands out`
  if (member === null) return `${probes} waited for the network${lost}`
  const directions = [
    ...(cycles.some(({ target }) => target === member) ? ['went to'] : []),
    ...(cycles.some(({ agent }) => agent === member) ? ['came from'] : []),
  ]
  const subject = `${probes} ${directions.join(' or ')} ${member}`
  const [main] = [...Map.groupBy(cycles, ({ cause }) => STATES[cause.kind])]
    .filter(([state]) => state !== undefined)
    .sort(([, one], [, other]) => lostS(other) - lostS(one))
  if (main === undefined) return `${subject}${lost}; the cause is unknown`
  const [state, { length }] = main
  return `${subject}, which ${state}${length < cycles.length ? ` in ${length} of them` : ''}${lost && `,${lost}`}`
}
