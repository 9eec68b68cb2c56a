/** The headline of a run among scripted peers: what a member costs in a cluster of that size. */

import {
  type Block,
  type HeadlineNumber,
  numberOf,
  part,
  presentOf,
  tableOf,
} from '../documents/document.ts'
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatPercent,
  plural,
} from '../formatting/format.ts'
import { isBacklogShortened } from '../metrics/capacity/backlog.ts'
import { type MemberCost, memberCost, type Usage } from '../metrics/capacity/member-cost.ts'
import { isTooFast } from '../metrics/capacity/pace.ts'
import { fullRolloutText, loadPercent, mixText, rateText } from '../metrics/capacity/pace-text.ts'
import { ackCauseText } from '../metrics/capacity/peers.ts'
import type { Acks, BytesByKind, PeersRecord } from '../records/peers.ts'
import type { RunRecord } from '../records/run-record.ts'

const KINDS: Readonly<Record<keyof BytesByKind, string>> = {
  gossip: 'gossip',
  stateSyncs: 'state syncs',
  probes: 'probes',
  application: 'application',
}

/** The clause for the verdict. Empty if the cost is unknown. */
export function costClauses(record: RunRecord): string[] {
  const { rest, peak } = memberCost(record) ?? {}
  if (peak === undefined) return []
  const atPeak = formatPercent(peak.cpuCores)
  const cpu = rest
    ? `${formatPercent(rest.cpuCores)} of a core at rest, ${atPeak} at the peak,`
    : `${atPeak} of a core at the peak`
  return [`one member uses ${cpu} and up to ${formatBytes(peak.rssBytes)}`]
}

/** Each resource at rest, while the peers changed, and at its peak. */
export function costTable(record: RunRecord): Block | undefined {
  const { rest, rollout, peak } = memberCost(record) ?? {}
  if (peak === undefined) return undefined
  const usages = rollout === undefined ? [rest, peak] : [rest, rollout, peak]
  const rate = (bytesPerS: number | null | undefined): string =>
    typeof bytesPerS === 'number' ? `${formatBytes(bytesPerS)}/s` : ABSENT
  const row = (label: string, cell: (usage: Usage | undefined) => string): string[] => [
    label,
    ...usages.map(cell),
  ]
  return tableOf('Cost of a member', {
    columns: ['', 'at rest', ...(rollout ? ['rollout'] : []), 'peak'],
    rows: [
      row('CPU, of one core', (usage) => formatPercent(usage?.cpuCores)),
      row('Memory', (usage) => formatBytes(usage?.rssBytes)),
      row('Sent', (usage) => rate(usage?.sentBytesPerS)),
      row('Received', (usage) => rate(usage?.receivedBytesPerS)),
    ],
  })
}

export function costNumbers(record: RunRecord): HeadlineNumber[] {
  const { peers } = record
  if (peers === undefined) return []
  const { join, known, count, acks, sentByKind } = peers
  const joinNumber: HeadlineNumber = {
    label: 'Join time',
    value: formatDuration(join?.durationS),
    note: join
      ? `to learn every peer; ${formatDuration(join.cpuS)} of CPU time with start-up`
      : `it reported ${formatCount(known)} of ${plural(count, 'peer')}`,
    alarming: join === null,
  }
  const cost = memberCost(record)
  if (cost?.peak === undefined) return [joinNumber]
  const restNote = cost.stateSync
    ? 'state syncs are spread over their interval'
    : 'a state sync counts only if it fell into that time'
  const rest = formatDurationShort(cost.restDurationS)
  const methods = [
    {
      ...numberOf('Time at rest', rest, restNote),
      inSummary: [`Rest lasted ${rest}; ${restNote}.`],
    },
    {
      ...numberOf('RTT, detection', 'omitted', 'they would time the scripted peers'),
      inSummary: ['RTT and detection are omitted, because they would time the scripted peers.'],
    },
    ...failedLeavesLimit(record),
  ]
  return presentOf([
    ...paceNumbers(peers),
    replacementNumber(cost),
    backlogNumber(peers),
    joinerNumber(peers),
    acks ? ackNumber(acks) : undefined,
    sentByKind ? sentNumber(sentByKind) : undefined,
    syncNumber(cost, peers),
    joinNumber,
    ...methods.map((number) => ({ ...number, isMethod: true })),
  ])
}

export function slowAcksPart({ peers }: RunRecord): Block | undefined {
  const rows = (peers?.acks?.slowest ?? []).map((ack) => [
    formatDuration(ack.durationS),
    formatDuration(ack.atS),
    ackCauseText(ack) || 'unknown',
  ])
  return part('detail', 'slow-acks', 'Slowest acks', [
    tableOf('Slowest acks', { columns: ['latency', 'at', 'cause'], rows }, { texts: [2] }),
  ])
}

/** The worst effect of too fast a rollout needs the rounds of gossip that the peers leave out. */
function failedLeavesLimit({ peers, implementation }: RunRecord): HeadlineNumber[] {
  const usesSerf = /serf|consul|nomad/i.test(implementation.name)
  if (!usesSerf || !isTooFast(peers) || !peers?.changes.leaves) return []
  const note = 'saturated Serf reports some as failures, which scripted peers cannot show'
  const inSummary = [
    'Saturated Serf reports some graceful leaves as failures. Scripted peers cannot show how many.',
  ]
  return [{ ...numberOf('Graceful leaves', 'not judged', note), inSummary }]
}

function paceNumbers(peers: PeersRecord): HeadlineNumber[] {
  const { gossipLoad, replacedPerSecond } = peers
  const capacity = peers.capacityPerSecond
  if (!capacity) return []
  const note = `replacements; a full rollout takes at least ${fullRolloutText(peers.count, capacity)}${mixText(peers.changes)}`
  const pace = numberOf('Gossip carries', `${rateText(capacity)}/s`, note)
  if (!gossipLoad || !replacedPerSecond) return [pace]
  const offered = `of that, at ${rateText(replacedPerSecond)} a second`
  return [
    pace,
    { ...numberOf('Load', loadPercent(gossipLoad), offered), alarming: isTooFast(peers) },
  ]
}

function replacementNumber(cost: MemberCost): HeadlineNumber | undefined {
  const { replaced, cpuSPerReplaced, isUnfinished } = cost
  if (replaced === 0) return undefined
  const each = `${isUnfinished ? 'at least ' : ''}${formatDuration(cpuSPerReplaced)}`
  const note = cpuSPerReplaced === null ? '' : `${each} of extra CPU time for each`
  return numberOf('Replaced peers', formatCount(replaced), note)
}

function backlogNumber(peers: PeersRecord): HeadlineNumber | undefined {
  if (typeof peers.changedAtS !== 'number') return undefined
  if (peers.backlogS === null)
    return numberOf('Backlog', 'unfinished', 'gossip was not at rest when the run ended')
  const until =
    peers.restS === undefined ? 'gossip was at rest' : "the member's own queue was empty"
  // Whole seconds, like the samples that it comes from.
  const value = formatDurationShort(Math.round(peers.backlogS ?? 0))
  const bound = isBacklogShortened(peers) ? '≥ ' : ''
  return numberOf('Backlog', bound + value, `from the last change until ${until}`)
}

function joinerNumber({
  joinerBusyS,
  joinersBacklogS,
  join,
}: PeersRecord): HeadlineNumber | undefined {
  const busyS = joinerBusyS ?? joinersBacklogS
  if (typeof busyS !== 'number') return undefined
  const { cpuS, sentBytes = null } = join?.whole ?? {}
  const sent = sentBytes === null ? '' : `sends ${formatBytes(sentBytes)} and `
  const cost = cpuS === undefined ? '' : `; it ${sent}uses ${formatDuration(cpuS)} of CPU time`
  return numberOf(
    'A joiner is busy',
    formatDurationShort(Math.ceil(busyS)),
    `by computation${cost}`,
  )
}

function ackNumber(acks: Acks): HeadlineNumber {
  const { count, p50, p99, max, late, unanswered, discarded, slowest } = acks
  if (count + late === 0) return numberOf('Ack latency', ABSENT, 'no ping was timed')
  const notes = [
    ...(p99 === null ? [] : [`p99 ${formatDuration(p99)}`]),
    ...(max === null ? [] : [`max ${formatDuration(max)} ${ackCauseText(slowest[0])}`.trimEnd()]),
    late === 0 ? `none of ${formatCount(count)} was late` : `${formatCount(late)} late`,
    ...(unanswered ? [`${formatCount(unanswered)} never answered`] : []),
    ...(discarded ? [`${formatCount(discarded)} not timed`] : []),
  ]
  const value = p50 === null ? ABSENT : `p50 ${formatDuration(p50)}`
  return { label: 'Ack latency', value, note: notes.join('; '), alarming: late > 0 }
}

function sentNumber(sent: BytesByKind): HeadlineNumber {
  const totalBytes = Object.values(sent).reduce((sum, bytes) => sum + bytes, 0)
  const shares = (Object.keys(KINDS) as (keyof BytesByKind)[])
    .filter((kind) => sent[kind] > 0)
    .sort((a, b) => sent[b] - sent[a])
    .map((kind) => `${KINDS[kind]} ${formatPercent(sent[kind] / totalBytes)}`)
  return numberOf('Sent in all', formatBytes(totalBytes), shares.join(', '))
}

function syncNumber(
  { stateSync }: MemberCost,
  { syncsPerS }: PeersRecord,
): HeadlineNumber | undefined {
  if (stateSync === undefined) return undefined
  const { cpuS, sentBytes } = stateSync
  // A small one can vanish in the noise of the resting rate.
  const cpu = cpuS > 0 ? `, ${formatDuration(cpuS)} of CPU time` : ''
  const period = syncsPerS ? `, about every ${formatDurationShort(1 / syncsPerS)}` : ''
  const sent = Number.isNaN(sentBytes) ? ABSENT : formatBytes(Math.round(sentBytes))
  return numberOf('State sync', sent, `sent${cpu}${period}`)
}
