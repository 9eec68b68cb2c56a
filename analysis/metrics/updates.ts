/** What `record.updates` means: its problems, the cost of an update, why a percentile is null, and the warnings. */

import {
  formatCount,
  formatDuration,
  formatDurationShort,
  formatNumber,
  formatPercent,
  plural,
} from '../formatting/format.ts'
import { FAULTS } from '../records/fault-kinds.ts'
import type { Finding, FindingCode } from '../records/findings/finding.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { Updates } from '../records/updates.ts'
import { samplesNeeded } from './latency/quantile-interval.ts'

/** A cluster that misses more than this share of deliveries has no p99, and is not carrying its load. */
export const MISSED_SHARE_MAX = 0.01
/** Above this share, late publications affect the p99. */
const LATE_SHARE_MAX = 0.01
/** If this share of updates reached nobody, all members have the same defect. */
const SILENT_SHARE = 0.9
const IP_AND_UDP_HEADER_BYTES = 28
/** Updates above this size fit in no datagram of a common gossip library. */
const DATAGRAM_BYTES = 1300

/**
 * A reason why a run's updates get no ✓. `backlog`: the broadcast queues kept growing. `unjudged`: nothing is known
 * against the subject, but the run cannot show that it carries the load. `unchecked`: members printed a constant
 * prefix of each payload, which may be all that they received. `summary` is a clause for a verdict.
 */
export type UpdateProblem = {
  readonly kind:
    | 'saturated'
    | 'backlog'
    | 'missed'
    | 'damaged'
    | 'repeated'
    | 'unjudged'
    | 'unchecked'
  readonly summary: string
}

/**
 * The problems of a run's updates, worst first. Empty for an idle cluster, and if every update reached every member
 * whole and once, without a backlog.
 */
export function updateProblems({ updates }: Pick<RunRecord, 'updates'>): UpdateProblem[] {
  if (updates === undefined) return []
  const { verdict, rate, full, missed, unreceived, unknown, repeated, damaged } = updates
  const problems: UpdateProblem[] = []
  const add = (kind: UpdateProblem['kind'], summary: string): number =>
    problems.push({ kind, summary })
  if (verdict === 'saturated') add('saturated', `saturated at ${rateText(rate)}`)
  if (damaged) add('damaged', `updates arrived damaged ${plural(damaged, 'time')}`)
  else if (unknown > 0) add('damaged', 'members reported unknown updates')
  if (missed) {
    const some = `${formatCount(full.missing)} of ${plural(full.count, 'update')} did not reach every member`
    add('missed', unreceived === full.count ? 'no update reached any member' : some)
  }
  if (repeated > 0) add('repeated', `updates were delivered again ${plural(repeated, 'time')}`)
  if (updates.growth?.of === 'queue') add('backlog', 'the broadcast queues kept growing')
  if (missed === null) add('unjudged', 'no update was measured')
  else if (updates.tooShort) add('unjudged', 'the run was too short to judge saturation')
  if (updates.prefixChars !== undefined) add('unchecked', prefixText(updates))
  return problems
}

/** For a run with `prefixChars`. */
export function prefixText({ prefixChars, bytes }: Updates): string {
  return `members printed only ${prefixChars} of each update's ${bytes} characters, so the rest is unchecked`
}

/** `cpuS` is the members' CPU time. Without a virtual network, bytes come from the members' own counters. */
export function withCosts(
  updates: Updates,
  { traffic, messages, network }: Partial<Pick<RunRecord, 'traffic' | 'messages' | 'network'>>,
  cpuS: number,
): Updates {
  const volumes =
    traffic?.members.map(({ udp, tcp }) => udp.bytes + tcp.bytes) ??
    Object.values(messages?.byType ?? {}).map(
      ({ count, bytes }) => bytes + count * IP_AND_UDP_HEADER_BYTES,
    )
  const perUpdate = (total: number): number | null =>
    total > 0 && updates.published > 0 ? total / updates.published : null
  // Without complete traffic counts, the messages may be those of an observer that missed packets.
  const isIncomplete = traffic === undefined && Boolean(network?.unobserved)
  const bytes = isIncomplete ? 0 : volumes.reduce((sum, one) => sum + one, 0)
  return { ...updates, cpuPerUpdate: perUpdate(cpuS), bytesPerUpdate: perUpdate(bytes) }
}

/** Why a percentile such as `updates.full.p99` is null. Undefined if it is not, and for other metrics. */
export function whyUnknown(updates: Updates, metric: string): string | undefined {
  const [, group, name] = /^updates\.(latency|full)\.(p50|p99)$/.exec(metric) ?? []
  if (group === undefined) return undefined
  const { count, missing, rough, ...reliable } = updates[group as 'latency' | 'full']
  const key = name as keyof typeof rough
  if (reliable[key] !== null) return undefined
  const [samples, lack] =
    group === 'full' ? ['updates', 'did not reach every member'] : ['deliveries', 'never happened']
  if (missing > 0 && rough[key] === null)
    return `${formatPercent(missing / count)} of ${samples} ${lack}`
  return `needs ${samplesNeeded(key === 'p50' ? 0.5 : 0.99)} ${samples}, and had ${count}`
}

export function hasCuts(faults: RunRecord['faults']): boolean {
  return faults.some(({ kind }) => FAULTS[kind].cutsOff)
}

export function rateText(rate: number): string {
  return `${rate} ${rate === 1 ? 'update' : 'updates'}/s`
}

export function updateWarnings({
  updates,
  faults = [],
}: Partial<Pick<RunRecord, 'updates' | 'faults'>>): Finding[] {
  if (updates === undefined) return []
  const { published, latency, growth, unreceived, untaken, unknown, repeated, late, bytes } =
    updates
  const warnings: Finding[] = []
  const warn = (code: FindingCode, message: string, advice: string): number =>
    warnings.push({ code, message, advice })
  if (growth?.of === 'latency') {
    warn(
      'updates-saturated',
      `mean latency grew from ${formatDuration(growth.from)} to ${formatDuration(growth.to)} during the run`,
      'A longer run would have longer latencies. Lower --updates, or find the limit with --sweep updates=….',
    )
  }
  if (growth?.of === 'queue') {
    warn(
      'updates-queueing',
      `a member's broadcast queue grew from ${formatCount(growth.from)} to ${formatCount(growth.to)} entries at ${rateText(updates.rate)}`,
      'Members do not get through their retransmissions, so their memory grows for as long as this load lasts.',
    )
  }
  // Altered payloads are unknown, and the warning about damage explains their misses better.
  if (latency.missing > (updates.damaged ? unknown : 0)) {
    const generalAdvice = updates.mostlyMissedAt
      ? 'Look at the output of that member: chance would spread the misses over all members.'
      : 'Gossip repeats an update a limited number of times. More retransmissions, or a state sync, make misses rarer.'
    warn(
      'updates-missed',
      `${formatCount(latency.missing)} of ${plural(latency.count, 'delivery', 'deliveries')} never happened${placeText(updates)}${fateText(updates)}`,
      hasCuts(faults)
        ? 'Members that were cut off still count as receivers. The report charts the misses beside the faults.'
        : generalAdvice,
    )
  }
  if (unreceived > 0) {
    const cause =
      unreceived < SILENT_SHARE * updates.full.count ? '' : `: ${causeOfSilence(updates)}`
    warn(
      'updates-unreceived',
      `${formatCount(unreceived)} of ${plural(published, 'update')} reached no member${cause}`,
      hasCuts(faults) && cause === ''
        ? 'Their publishers may have been cut off.'
        : `Check that members keep reading their stdin, and look for errors in their output${bytes > DATAGRAM_BYTES ? '. Try a smaller --update-bytes' : ''}.`,
    )
  }
  if (untaken > 0) {
    warn(
      'updates-untaken',
      `${plural(untaken, 'update')} could not be handed over, because the publisher had stopped taking commands`,
      'They count as missed. A member must keep reading its stdin.',
    )
  }
  if (updates.damaged) {
    warn(
      'updates-damaged',
      `${plural(updates.damaged, 'reported payload was', 'reported payloads were')} cut, altered or extended`,
      'If the member shortens payloads only to print them, make it print all of each, or always the same number of characters.',
    )
  }
  if (updates.prefixChars !== undefined) {
    warn(
      'updates-unchecked',
      prefixText(updates),
      'Make the member print the whole payload. If it already does, updates are being cut on their way.',
    )
  }
  if (unknown + repeated > 0) {
    const kinds = Object.entries({ unknown, repeated }).filter(([, count]) => count > 0)
    warn(
      'updates-unmatched',
      `members reported ${kinds.map(([kind, count]) => plural(count, `${kind} payload`)).join(' and ')}`,
      'These are not timed. A member must print each update unchanged, and only on its first receipt.',
    )
  }
  if (updates.tooShort) {
    const { durationS, neededS } = updates.tooShort
    warn(
      'updates-too-short',
      `${formatDurationShort(Math.round(durationS))} of load cannot tell slow deliveries from a growing backlog; use --duration ${Math.ceil(neededS / 10) * 10}s or more`,
      'The latencies and costs of this run are valid, but a longer one might have worse ones.',
    )
  }
  if (late.count > LATE_SHARE_MAX * published) {
    warn(
      'updates-late',
      `swimbench sent ${formatCount(late.count)} of ${plural(published, 'update')} late, by up to ${formatDuration(late.maxS)}`,
      'Latencies include that delay. Use an idle machine, or a lower rate.',
    )
  }
  return warnings
}

function placeText({ mostlyMissedAt, latency }: Updates): string {
  if (mostlyMissedAt === undefined) return ''
  const { member, role, count } = mostlyMissedAt
  const amount = count === latency.missing ? 'all' : formatCount(count)
  return `, ${amount} of them ${role === 'receiver' ? 'to' : 'from'} ${member}`
}

function fateText({ wait }: Updates): string {
  if (wait === null) return ', but the run ended without waiting for them'
  if (wait.missingAre === null && wait.repairS)
    return `; a state sync may still repair them, because it takes up to ${formatDurationShort(wait.repairS)} and the run waits ${formatDurationShort(wait.limitS)}`
  if (wait.missingAre === null) return ''
  const waited = formatDurationShort(Math.ceil(wait.durationS))
  const queue = wait.queue
    ? `${formatNumber(wait.queue)} per member in the queues`
    : 'others arrived even later'
  if (wait.missingAre === 'queued')
    return `; some were still queued ${formatDurationShort(wait.limitS)} after publication (${queue})`
  // Such a short wait means that the members that lack them have gone down since, or that the limit had passed.
  if (wait.queue !== 0 && wait.durationS < 5) return '; they are lost'
  return `; they are lost, not queued (${wait.queue === 0 ? 'the queues were empty' : 'no more were arriving'} ${waited} after the last publication)`
}

function causeOfSilence({ untaken, unknown, bytes }: Updates): string {
  if (untaken > 0) return 'the members do not read their commands'
  if (unknown > 0) return 'the members report other payloads than those published'
  if (bytes > DATAGRAM_BYTES) return `${bytes} bytes probably do not fit in a packet`
  return 'the members do not read `publish` commands, send nothing, or print no `update` events'
}

/** Whether the implementation that these runs measured can publish updates. */
export function canPublish(runs: readonly RunRecord[]): boolean {
  return runs.some(({ implementation }) => implementation.updates)
}
