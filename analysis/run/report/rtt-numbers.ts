/** The RTT summary of a run. Each percentile has a confidence interval or, with too few samples, is marked as rough. */

import { type HeadlineNumber, numberOf } from '../../documents/document.ts'
import {
  ABSENT,
  formatCount,
  formatDuration,
  formatInterval,
  plural,
} from '../../formatting/format.ts'
import { findingOf } from '../../judgement/findings/assess-run.ts'
import { adviceOnFewMessages, seemsOneWay } from '../../metrics/inference/cycles-by-time.ts'
import { kindName } from '../../metrics/inference/match-kinds.ts'
import { acksEarly, EARLY_ACK_NOTE } from '../../metrics/latency/early-ack.ts'
import {
  missingPercentile,
  probeIntervalFor,
  roughPercentile,
} from '../../metrics/latency/missing-percentile.ts'
import { requestsIn } from '../../metrics/latency/request-counts.ts'
import { type TimedNouns, timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { PERCENTILE_LABELS, type PercentileName } from '../../metrics/latency/summarize-latency.ts'
import { rttSourceOf } from '../../metrics/measurement-methods.ts'
import type { RttSource } from '../../records/round-trip.ts'
import type { Distribution, RunRecord } from '../../records/run-record.ts'

const HEADLINE_PERCENTILES = ['p50', 'p95', 'p99'] as const
const SOURCES: Readonly<Record<RttSource, string>> = {
  events: 'timed and reported by the members',
  log: "timed by the members; the adapter's patterns.rtt",
  decoder: 'packet timestamps of decoded pings and acks',
  inferred: 'packets paired by their content, or by time and size',
}

const SOURCES_IN_SUMMARY: Readonly<Record<RttSource, string>> = {
  events: 'RTT is timed by the prober, from send to receive, including its wake-up.',
  log: "RTT is read from the members' logs, and includes the prober's wake-up.",
  decoder: "RTT is timed on the network, so it leaves out the prober's wake-up.",
  inferred: "RTT is inferred from packets, without the sender's wake-up: members see more.",
}

const REMEDY = 'To time the probes, give an adapter patterns.rtt or a decoder.'

/** The interval that a source times. docs/concepts/rtt.md draws both. */
const BY_PROBER = ['prober', 'from send to receive, including its wake-up'] as const
const onNetwork = ({ ping, ack, prober }: TimedNouns) =>
  ['network', `from ${ping} to ${ack}, without the ${prober}'s wake-up`] as const

export function rttNumbers(record: RunRecord): HeadlineNumber[] {
  const { rtt } = record
  if (rtt === null) return unknownRtt(record)
  const countsRequests =
    record.rttAssumptions?.includes('probe') ||
    (record.measuredUnder.rttSource === 'inferred' && record.probes.sent === null)
  const sampleNote = countsRequests ? 'requests that got a reply' : 'probes acknowledged directly'
  const samples = numberOf('Samples (n)', formatCount(rtt.count), sampleNote)
  if (rtt.count === 0) return [samples]
  return [
    minor(samples),
    minor(numberOf('RTT min', formatDuration(rtt.min))),
    minor(numberOf('RTT mean', formatDuration(rtt.mean))),
    ...HEADLINE_PERCENTILES.map((name) => percentile(record, rtt, name)),
    minor(numberOf('RTT max', formatDuration(rtt.max))),
    minor(numberOf('Jitter', formatDuration(rtt.jitter), 'standard deviation of RTT')),
    ...timedNumbers(record),
    ...packetRttNumbers(record).map(minor),
    ...sourceNumbers(record),
  ]
}

function unknownRtt({
  rttWithheld,
  measuredUnder,
  traffic,
  outcomes,
}: RunRecord): HeadlineNumber[] {
  if (rttWithheld === undefined) return [numberOf('RTT', 'unknown', 'not reported by the members')]
  // A warning has the cause and its remedy.
  if (measuredUnder.loopback === 'uncaptured') return [numberOf('RTT', 'unknown', rttWithheld)]
  if (traffic?.packetsPerMemberPerSecond === 0)
    return [numberOf('RTT', 'unknown', 'no packet was sent')]
  if (outcomes && outcomes.unanswered === requestsIn(outcomes))
    return [numberOf('RTT', 'unknown', 'no request was answered')]
  if (seemsOneWay(rttWithheld)) return [numberOf('RTT', 'unknown', rttWithheld)]
  const remedy = adviceOnFewMessages(rttWithheld) ?? REMEDY
  return [
    numberOf('RTT', 'unknown', rttWithheld),
    { ...method('RTT source', 'none', remedy), inSummary: [remedy] },
  ]
}

/** Says which requests an inferred RTT is of. */
function timedNumbers(record: RunRecord): HeadlineNumber[] {
  const { rtt, requestKinds: kinds, recognizedFormat, leftoverRequests: rare } = record
  // A record of 0.10.0 has only this about its rare kinds.
  if (kinds === undefined)
    return rare
      ? [numberOf('Other RTT max', formatDuration(rare.max), plural(rare.count, 'further request'))]
      : []
  const count = formatCount(rtt?.count ?? 0)
  return recognizedFormat
    ? [numberOf('Probes timed', count, `recognized as ${recognizedFormat}`)]
    : [numberOf('Requests timed', count, `of ${kindName(kinds, 0)}`)]
}

/** Our own measurement, beside the RTT that the members log. */
function packetRttNumbers({ rtt, packetRtt, measuredUnder }: RunRecord): HeadlineNumber[] {
  if (rtt === null || packetRtt === undefined || measuredUnder.rttSource !== 'log') return []
  const statistic = rtt.p50 !== null && packetRtt.p50 !== null ? 'p50' : 'mean'
  const note = `the RTT without patterns.rtt, in ${plural(packetRtt.count, 'probe')}; the members log ${formatDuration(rtt[statistic])}`
  return [numberOf(`Packet RTT ${statistic}`, formatDuration(packetRtt[statistic]), note)]
}

/** States how RTT was measured. The source is omitted if the built-in agent reported the RTTs itself. */
function sourceNumbers(record: RunRecord): HeadlineNumber[] {
  const source = rttSourceOf(record)
  const [place, interval] =
    source === 'events' || source === 'log' ? BY_PROBER : onNetwork(timedNouns(record))
  const earlyAck = acksEarly(record) ? [EARLY_ACK_NOTE] : []
  const pairing = record.rttAssumptions?.includes('reply')
    ? 'their timing'
    : 'an echoed value or their connection'
  const sourceNote =
    record.requestKinds && source === 'inferred'
      ? `requests and replies paired by ${pairing}`
      : SOURCES[source]
  const timedAt = {
    ...method('Timed at', place, [interval, ...earlyAck].join('. ')),
    inSummary: [SOURCES_IN_SUMMARY[source], ...earlyAck],
  }
  const isOwnAgent = source === 'events' && record.implementation.name === 'swimbench'
  return [
    ...(isOwnAgent ? [] : [method('RTT source', source, sourceNote)]),
    ...(record.world === 'simulated' ? [] : [timedAt]),
  ]
}

/** The packets' path, and the RTT that the virtual switch adds by holding the ping and the ack. Injected delay is not included. */
export function networkNumbers(record: RunRecord): HeadlineNumber[] {
  const { network, rtt, measuredUnder } = record
  if (measuredUnder.forwarding === 'kernel')
    return [method('Forwarding', 'kernel', 'swimbench reads copies of the packets')]
  if (!network?.held) return []
  const addedS = 2 * network.held.p50S
  if (findingOf(record, 'forwarding-changed'))
    return [
      numberOf('Network adds', formatDuration(addedS), 'in the virtual switch, after it took over'),
    ]
  // The estimate is the median over all packets, so it can exceed the RTT: replies arrive while the switch is still
  // awake, and can pass much faster than other packets. In that case, show the delay per packet instead.
  if (rtt?.p50 && addedS >= rtt.p50) {
    const perPacket = formatDuration(network.held.p50S)
    return [
      numberOf('Network adds', 'most', `of the RTT: ${perPacket} per packet in the virtual switch`),
    ]
  }
  const medianNote = rtt?.p50 ? `, of a median RTT of ${formatDuration(rtt.p50)}` : ''
  return [numberOf('Network adds', formatDuration(addedS), `in the virtual switch${medianNote}`)]
}

function percentile(record: RunRecord, rtt: Distribution, name: PercentileName): HeadlineNumber {
  const label = `RTT ${PERCENTILE_LABELS[name]}`
  if (rtt[name] === null) {
    const [rough, remedy] = [
      roughPercentile(rtt, name, record.slowest),
      moreSamplesAdvice(record, rtt.count, name),
    ]
    if (rough === null) return { ...numberOf(label, ABSENT, remedy), shortNote: 'too few samples' }
    const shortNote = 'rough: too few samples for a CI'
    return { ...numberOf(label, `~${formatDuration(rough)}`, `rough; ${remedy}`), shortNote }
  }
  const interval = rtt.intervals[name]
  const note = interval === null ? '' : `95 % CI ${formatInterval(interval)}`
  return numberOf(label, formatDuration(rtt[name]), note)
}

function moreSamplesAdvice(record: RunRecord, count: number, name: PercentileName): string {
  const { implementation, detection, durationS } = record
  // Do not suggest a longer run: a crash scenario ends after its last crash, regardless of `--duration`.
  if (detection.length > 0) return missingPercentile(name, count, undefined)
  const longerRunAdvice = missingPercentile(name, count, durationS)
  const { probeIntervalS } = implementation.settings
  // Other implementations may not accept a probe interval.
  if (implementation.name !== 'swimbench' || typeof probeIntervalS !== 'number')
    return longerRunAdvice
  const intervalMs = probeIntervalFor(name, count, probeIntervalS)
  return intervalMs === undefined
    ? longerRunAdvice
    : `${longerRunAdvice} or, in the same time, --probe-interval ${intervalMs}ms`
}

function minor(number: HeadlineNumber): HeadlineNumber {
  return { ...number, isMinor: true }
}

function method(label: string, value: string, note: string): HeadlineNumber {
  return { ...numberOf(label, value, note), isMethod: true }
}
