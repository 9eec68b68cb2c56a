/** Warnings about a run that cannot be derived from its record alone. */

import {
  formatCount,
  formatDuration,
  formatPercent,
  plural,
} from '../../../analysis/formatting/format.ts'
import { memoryAdvice, steepGrowth } from '../../../analysis/judgement/failures/memory-stops.ts'
import {
  passiveMembers,
  unprobedMembers,
} from '../../../analysis/metrics/detection/idle-members.ts'
import type { Relapses } from '../../../analysis/metrics/detection/relapses.ts'
import { AGENTS_MAX } from '../../../analysis/metrics/latency/cycle-figures.ts'
import { timedNouns } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { adapterFailures } from '../../cluster/processes/conduct-log.ts'
import type { CostSampler } from '../../machine/process-sampler.ts'
import type { NetworkUsage } from '../../network/messages.ts'
import { hasFonts } from '../../pages/png.ts'
import { datagramErrorsOf, type MeasuredProcess } from './agent-life.ts'
import type { Measurement } from './measurement.ts'

/** Further names are only counted. */
const NAMED_MAX = 3

/** `unaccounted`: cycles that were sent and have no reported outcome. `isOwnSeed` is about the first member. */
export async function runWarnings(
  record: RunRecord,
  measurement: Measurement,
  unaccounted: number,
  isOwnSeed = false,
): Promise<Finding[]> {
  const { processes } = measurement
  return [
    ...exitReasons(processes),
    ...processes.flatMap(unreadableEvents),
    ...adapterWarnings(record, processes),
    ...notProbing(record, measurement, isOwnSeed),
    ...when(
      unaccounted > 0,
      'cycles-unaccounted',
      `${unaccounted} probe cycles have no reported outcome`,
      'Percentiles may miss samples; this is a bug in the agent or in swimbench.',
    ),
    ...when(
      record.errorsCut !== undefined,
      'log-cut',
      `swimbench left out ${plural(record.errorsCut ?? 0, 'log line')}, so errors may be missing`,
      "Lower the members' log level, or fix what they keep logging.",
    ),
    ...slowTransport(measurement),
    ...refusedSends(measurement),
    ...droppedTelemetry(record, measurement),
    ...lostSpans(record),
    ...when(
      !(await hasFonts()),
      'no-fonts',
      'no fonts are installed, so charts were written as SVG only',
      'apt-get install fonts-dejavu-core, then: swimbench report latest',
    ),
  ]
}

/** Results that may reflect the adapter instead of the program. */
function adapterWarnings({ detection }: RunRecord, processes: MeasuredProcess[]): Finding[] {
  const failures = adapterFailures(processes)
  if (failures.length > 0) return failures
  const pattern = processes[0]?.unmatchedDeadPattern
  return when(
    pattern !== undefined && detection.length > 0,
    'pattern-unmatched',
    `a member was killed, but the adapter's patterns.dead never matched a member of the cluster: ${pattern}`,
    "Compare the pattern with the members' output in events.jsonl, or run for longer.",
  )
}

function notProbing(record: RunRecord, measurement: Measurement, isOwnSeed: boolean): Finding[] {
  // A member whose counters stop well before the end may have probes that it never reported.
  const hasReported = (member: string): boolean => {
    const totals = measurement.livesOf(member).at(-1)?.newest
    return totals === undefined || measurement.secondsAt(totals.timeNs) >= record.durationS / 2
  }
  const passive = passiveMembers(record).filter(({ member }) => hasReported(member))
  const [first] = passive
  if (first === undefined) return []
  const names = namesOf(passive.map(({ member }) => member))
  const mostProbes = passive.reduce((count, { probes }) => Math.max(count, probes), 0)
  const { countedProbe } = timedNouns(record)
  const probed = record.rttAssumptions?.includes('probe') ? `sent a ${countedProbe}` : 'probed'
  const behaviour = `${mostProbes === 0 ? 'never' : 'almost never'} ${probed}`
  const ofSeed = isOwnSeed
    ? 'The first member was its own seed, which some programs do not expect. With {seeds} in the command, it gets none.'
    : 'Some libraries do not start probing in a member that has no seed.'
  return [
    {
      code: 'members-not-probing',
      message: `${names} ${behaviour}, while other members sent about ${plural(first.expected, countedProbe)} each`,
      advice: `A member that does not probe detects no failure itself, and adds no RTT samples. Look for an error in its output in events.jsonl. ${ofSeed}`,
    },
  ]
}

/** Without a probe timer, inferred requests need not be probes, and may well avoid a member such as a leader. */
export function notProbed(record: RunRecord, { cycles }: Measurement): Finding[] {
  if (record.rtt === null || (cycles.source === 'inferred' && cycles.isAnsweredOnly)) return []
  const unprobed = unprobedMembers(record, cycles.figures.count)
  const expected = plural(unprobed[0]?.expected ?? 0, timedNouns(record).countedProbe)
  return when(
    unprobed.length > 0,
    'not-probed',
    `${namesOf(unprobed.map(({ member }) => member))} received hardly any probes, while other members received about ${expected} each`,
    'The crash of a member that nobody probes goes unnoticed. Check how members choose their targets.',
  )
}

function namesOf(members: readonly string[]): string {
  const more = members.length - NAMED_MAX
  return `${members.slice(0, NAMED_MAX).join(', ')}${more > 0 ? ` and ${formatCount(more)} more` : ''}`
}

/** Warns about packets that are missing from the capture or from the metrics, and about a change of their path. */
export function networkWarnings(usage: NetworkUsage | undefined): Finding[] {
  if (usage === undefined) return []
  const { unrecorded, unobserved, uncounted, fallback } = usage
  // A packet that the harness read too slowly is also counted as unrecorded.
  const leftOut = unrecorded - (unobserved - uncounted)
  return [
    ...when(
      leftOut > 0,
      'packets-left-out',
      `${plural(leftOut, 'packet')} did not fit into packets.pcapng`,
      'Run for a shorter time, or with fewer members.',
    ),
    ...when(
      unobserved > 0,
      'packets-unobserved',
      `the packet observer missed ${plural(unobserved, 'packet')}, so results from packets are incomplete and may show false timeouts${uncounted > 0 ? '; traffic is unknown' : ''}`,
      `The members were not affected. Use fewer members or less traffic, or stop other work on this machine.${uncounted > 0 ? ' --forwarding switch can count larger bursts of TCP traffic.' : ''}`,
    ),
    ...when(
      fallback?.cause === 'conditions',
      'forwarding-changed',
      'the virtual switch took over from the kernel at the first network fault, and added to the RTTs from then on',
      "For one path throughout, use --forwarding switch, or add needs: ['network'] to the scenario.",
    ),
    ...when(
      fallback?.cause === 'ttl',
      'forwarding-changed',
      'the virtual switch took over from the kernel at the first packet with a TTL of 1 or 255, and added to the RTTs from then on',
      'For one path throughout, use --forwarding switch.',
    ),
  ]
}

/** Agents that were asked for their counters and did not answer in time. */
export function silentAgents(agents: readonly string[], edge: 'began' | 'ended'): Finding[] {
  return when(
    agents.length > 0,
    'agents-silent',
    `${agents.length > NAMED_MAX ? plural(agents.length, 'agent') : agents.join(', ')} did not report when the measurement ${edge}; their counts are incomplete`,
    'These agents were paused or short of CPU. The report shows how late their probes were sent (lag).',
  )
}

export function unknownMemberWarnings(
  addresses: readonly string[],
  { world, faults, measuredUnder }: Pick<RunRecord, 'world' | 'faults' | 'measuredUnder'>,
): Finding[] {
  if (addresses.length === 0) return []
  const message = `members listed ${plural(addresses.length, 'peer')} that this run did not start: ${namesOf(addresses)}`
  if (faults.some(({ kind }) => kind === 'wrong-address' || kind === 'damage'))
    return [{ code: 'strangers-injected', message, advice: null }]
  const isShared = world === 'hosts' || (world === 'local' && measuredUnder.loopback !== 'private')
  const check = 'how members decode, store and advertise addresses.'
  const advice = isShared
    ? `If another cluster uses the same ports, choose others with --base-port. Otherwise check ${check}`
    : `No other process can reach this network. Check ${check}`
  return [{ code: 'strangers', message, advice }]
}

export function relapseWarnings(relapses: Relapses['found']): Finding[] {
  if (relapses === undefined) return []
  const { agent, member, afterRestartS } = relapses.first
  const message = `${plural(relapses.count, 'death')} of a restarted member could not be judged: ${agent} saw ${member} alive again, and reported it dead ${formatDuration(afterRestartS)} after its restart`
  const advice =
    'Without incarnations, a false death looks like a stale update about the crash, so it is not counted. Look for its cause in the log of that reporter.'
  return [{ code: 'deaths-unjudged', message, advice }]
}

/** Refused telemetry does not affect the metrics, but its sender can reach this machine. */
export function refusedTelemetryWarnings(count: number): Finding[] {
  return when(
    count > 0,
    'strange-telemetry',
    `${plural(count, 'request')} to store telemetry came from processes that do not belong to this run, and were refused`,
    'Check what else on this machine sends OTLP to local ports.',
  )
}

/** One warning for the run, because all agents on a machine fall back for the same reason. */
function slowTransport({ agentErrors }: Measurement): Finding[] {
  const message = agentErrors.get('transport-fallback')
  const advice =
    'RTTs over the dgram transport are several times longer. Do not compare them with ffi runs.'
  return message === undefined ? [] : [{ code: 'transport-fallback', message, advice }]
}

/** A ping that could not be sent still times out, and its target is suspected. */
function refusedSends({ lives }: Measurement): Finding[] {
  const refused = Object.entries(datagramErrorsOf(lives, 'sendErrors'))
  const count = refused.reduce((sum, [, each]) => sum + each, 0)
  const reasons = refused.map(([code, each]) => `${formatCount(each)} ${code}`)
  return when(
    refused.length > 0,
    'sends-refused',
    `the kernel refused to send ${plural(count, 'datagram')} (${reasons.join(', ')})`,
    'Unsent probes count as timed out. Check the load and the firewall.',
  )
}

/** Telemetry is dropped after an export error, or when the agent's queue is full. */
function droppedTelemetry({ telemetry }: RunRecord, { agentErrors }: Measurement): Finding[] {
  const { dropped, eventsDropped } = telemetry ?? { dropped: 0, eventsDropped: 0 }
  const reason = agentErrors.get('telemetry')
  const summary = `${plural(dropped, 'span')} and ${plural(eventsDropped, 'event')} were dropped; latencies and counts are not affected`
  return when(
    reason !== undefined || dropped + eventsDropped !== 0,
    'telemetry-dropped',
    reason === undefined ? summary : `${reason}; ${summary}`,
    reason === undefined
      ? 'Probe less often, raise OTEL_BSP_MAX_QUEUE_SIZE, or use --no-spans.'
      : 'Check the OTEL_* variables. Without them, swimbench collects the spans itself.',
  )
}

/**
 * A process that exits unexpectedly loses its unexported spans. For agents that the scenario kills this is expected,
 * and the span counts show it.
 */
function lostSpans({ telemetry, outcome, detection }: RunRecord): Finding[] {
  if (telemetry === null || detection.length > 0) return []
  const lost = telemetry.spans - telemetry.exported - telemetry.dropped
  return when(
    lost > 0 && outcome !== 'interrupted',
    'spans-lost',
    `${lost} of ${telemetry.spans} spans were lost with agents that died`,
    'Latencies and counts are not affected. OTEL_BSP_SCHEDULE_DELAY=500 exports more often.',
  )
}

/** Warns about steep growth, unless the run was stopped for it, which says more. */
export function memoryWarnings(
  processes: readonly MeasuredProcess[],
  sampler: Pick<CostSampler, 'usageOf'>,
): Finding[] {
  if (processes.some(({ unexpectedExit }) => unexpectedExit?.memory)) return []
  return steepGrowth(
    processes.flatMap((process) => {
      const usage = sampler.usageOf(process)
      const growthBytesPerS = usage?.resources?.rssBytes.growthPerS
      if (!usage || !growthBytesPerS) return []
      return {
        members: process.addresses,
        bytes: usage.rssBytes,
        growthBytesPerS,
        wallS: usage.wallS,
      }
    }),
  )
}

/** Groups the processes that exited for the same reason. */
function exitReasons(processes: readonly MeasuredProcess[]): Finding[] {
  const died = processes.filter(({ condition }) => condition === 'died')
  return [...Map.groupBy(died, (process) => process.describeEnd())].map(([reason, ended]) => {
    const names =
      ended.length > NAMED_MAX
        ? plural(ended.length, 'process', 'processes')
        : ended.map(({ name }) => name).join(', ')
    const memory = ended[0]?.unexpectedExit?.memory
    const advice = memory ? memoryAdvice(memory) : null
    return { code: 'agent-last-words', message: `${names} ended with ${reason}`, advice }
  })
}

function unreadableEvents({ name, problemCount, problems }: MeasuredProcess): Finding[] {
  return when(
    problemCount > 0,
    'unreadable-events',
    `${name} wrote ${plural(problemCount, 'line')} with no valid event: ${problems[0]}`,
    'They are saved in events.jsonl, and were ignored in the results.',
  )
}

/**
 * Warns if a long run's tables and captures are sampled. Its metrics still cover the whole run. `capturesShare` is the
 * share of the raw captures that was dropped.
 */
export function leftOut(measurement: Measurement, capturesShare: number): Finding[] {
  const { cycles, views, agents, timeline } = measurement
  const { all, sampled, isCutOff } = views.table.agents
  const rows = cycles.table.length
  const omissions = [
    rows === cycles.figures.count
      ? []
      : `probes.csv.gz has ${formatCount(rows)} rows for ${formatCount(cycles.figures.count)} cycles, including each of the slowest`,
    timeline.isTruncated ? 'the timeline ends before the run did' : [],
    isCutOff ? 'views.csv ends before the run did' : [],
    sampled === all ? [] : `views.csv covers ${formatCount(sampled)} of ${formatCount(all)} agents`,
    agents <= AGENTS_MAX
      ? []
      : `only the first ${formatCount(AGENTS_MAX)} of ${formatCount(agents)} agents have per-agent metrics`,
    capturesShare === 0 ? [] : `${formatPercent(capturesShare)} of the raw captures were left out`,
  ].flat()
  return when(
    omissions.length > 0,
    'details-left-out',
    `the metrics cover the whole run, but some details were sampled: ${omissions.join('; ')}`,
    capturesShare === 0 ? null : 'Raise --traces-max to keep more raw captures.',
  )
}
