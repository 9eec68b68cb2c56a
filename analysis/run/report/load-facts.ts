/** The agents' message load, resource use and runtime pauses. */

import type { Fact } from '../../documents/document.ts'
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { growthSuffix } from '../../judgement/failures/memory-stops.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { pausesText } from './run-facts.ts'

type Messages = NonNullable<RunRecord['messages']>

export function loadFacts(record: RunRecord): Fact[] {
  const { messages, cpu, machineCpu, memory, telemetry, measuredUnder, runtime, network } = record
  const facts: (Fact | false)[] = [
    ...(messages === null ? [] : messageFacts(messages)),
    cpu.perAgent !== null && ['CPU per agent', `${formatPercent(cpu.perAgent)} of a core`],
    machineCpu !== null && ['CPU steal', stolenText(machineCpu)],
    measuredUnder.keptAwake === true && ['idle cores', 'kept awake, because of CPU steal'],
    memory.rssBytesPerAgent !== null && [
      'memory per agent',
      formatBytes(memory.rssBytesPerAgent) + growthSuffix(record),
    ],
    ...(network === null ? [] : networkFacts(network, measuredUnder)),
    measuredUnder.spans && telemetry !== null && ['telemetry', spansText(telemetry)],
    ...(runtime === null
      ? []
      : ([
          ['telemetry queue delay', pausesText(runtime.telemetryDelay)],
          ['garbage collection, protocol thread', pausesText(runtime.gc.protocol)],
          ['garbage collection, telemetry thread', pausesText(runtime.gc.telemetry)],
        ] satisfies Fact[])),
  ]
  return facts.filter((fact) => fact !== false)
}

/** The traffic through the virtual network, and the time that it added to each round trip. */
function networkFacts(
  network: NonNullable<RunRecord['network']>,
  { forwarding, loopback }: RunRecord['measuredUnder'],
): Fact[] {
  const { packets, bytes, lost, delayed, cpuS, held } = network
  const carried = `${plural(packets, 'packet')}, ${formatBytes(bytes)}`
  if (forwarding === 'kernel') {
    return [
      loopback ? ['loopback', carried] : ['virtual network', `${carried}, forwarded by the kernel`],
      ['packet observer CPU', formatDuration(cpuS)],
    ]
  }
  const faultEffects = `${formatCount(lost)} dropped and ${formatCount(delayed)} delayed by fault injection`
  const addedRtt = held && `about ${formatDuration(2 * held.p50S)} at the median`
  return [
    ['virtual network', `${carried}; ${faultEffects}`],
    ['RTT added by the virtual network', addedRtt ?? 'no packets'],
    ['virtual network CPU', formatDuration(cpuS)],
  ]
}

/**
 * Steal time is shown as a share of CPU demand rather than of elapsed time, because an idle machine has little to
 * steal.
 */
function stolenText({ usedS, stolenS }: NonNullable<RunRecord['machineCpu']>): string {
  if (stolenS === 0) return 'none'
  const share = formatPercent(stolenS / (usedS + stolenS))
  return `${formatDuration(stolenS)}, ${share} of demand`
}

function messageFacts(messages: Messages): Fact[] {
  const { sentPerMemberPerSecond, bytesPerMemberPerSecond, byType } = messages
  const malformed = Object.values(messages.malformed).reduce((sum, count) => sum + count, 0)
  return [
    [
      'sent per agent',
      `${formatNumber(sentPerMemberPerSecond)} messages/s, ${formatBytes(bytesPerMemberPerSecond)}/s`,
    ],
    ['by message type', kindsText(byType)],
    ...(malformed > 0 ? [['malformed', plural(malformed, 'datagram')] as const] : []),
  ]
}

function spansText(telemetry: NonNullable<RunRecord['telemetry']>): string {
  const { spans, received, dropped, eventsDropped } = telemetry
  return `${plural(spans, 'span')}, ${formatCount(received)} received, ${formatCount(dropped + eventsDropped)} dropped`
}

/** Message counts by type, the most frequent first: `1,200 ping, 1 nack`. */
function kindsText(byType: Messages['byType']): string {
  const kinds = Object.entries(byType).filter(([, { count }]) => count > 0)
  if (kinds.length === 0) return 'none'
  return kinds
    .sort(([, one], [, other]) => other.count - one.count)
    .map(([kind, { count }]) => `${formatCount(count)} ${kind}`)
    .join(', ')
}
