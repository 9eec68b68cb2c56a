/** The limits of a run among scripted peers: the metrics that it cannot have, and what makes the others unreliable. */

import {
  formatCount,
  formatDuration,
  formatDurationShort,
  plural,
} from '../../formatting/format.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { PeersRecord, SlowAck } from '../../records/peers.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { when } from '../record-warnings.ts'
import { hasQueuedUp, isUnfinished } from './backlog.ts'
import { isTooFast } from './pace.ts'
import { capacityText, loadText, paceAdvice } from './pace-text.ts'

/** For a program that does not state its own. */
const PROBE_TIMEOUT_S = 0.5
/** Fewer unsent broadcasts are merely waiting for the next rounds of gossip. */
const BACKLOG_MIN = 100
const QUEUE_WARNINGS_MAX = 3
/** One stall can cover a few pings, which may be most of a short run's. */
const DISCARDED_ACKS_MIN = 5

/** Removes the timings that would measure the script instead of the member. */
export function withoutScriptedTimings(record: RunRecord): RunRecord {
  if (record.peers === undefined) return record
  const { rttWithheld: _, ...rest } = record
  return {
    ...rest,
    rtt: null,
    relayed: null,
    slowest: [],
    detection: [],
    interruptions: [],
    // These would count only the real members.
    sizes: null,
    falsePositives: { suspicions: null, deaths: null },
    perAgent: record.perAgent.map((agent) => ({ ...agent, rtt: null })),
  }
}

/** The part of a run record that a capture has too. */
type AmongPeers = Pick<RunRecord, 'peers' | 'faults'> &
  Partial<Pick<RunRecord, 'errors' | 'config'>> & {
    readonly implementation: Pick<RunRecord['implementation'], 'settings'>
  }

export function peerWarnings(record: AmongPeers): Finding[] {
  if (!record.peers?.script) return []
  return [
    ...backlogWarnings(record.peers, record.config?.scenario),
    ...queueWarnings(record),
    ...limitWarnings(record),
    ...ackWarnings(record.peers),
  ]
}

const CAUSES: Readonly<Record<NonNullable<SlowAck['cause']>, string>> = {
  'state-sync': 'during a state sync',
  busy: 'while the member was busy on a CPU',
  'cpu-wait': 'while the member waited for a CPU',
  blocked: 'while the member was blocked',
}

/** Empty if the cause is unknown. */
export function ackCauseText(ack: SlowAck | undefined): string {
  return ack?.cause ? CAUSES[ack.cause] : ''
}

/** Undefined if every ping was answered in time. */
export function lateAcksText({ peers }: Pick<RunRecord, 'peers'>): string | undefined {
  if (!peers?.acks?.late) return undefined
  const { late, timeoutS, slowest } = peers.acks
  const [first] = slowest.filter(({ durationS }) => durationS > timeoutS)
  const example =
    first && `; the slowest took ${formatDuration(first.durationS)} ${ackCauseText(first)}`
  return `${plural(late, 'ping')} had no ack within the probe timeout of ${formatDurationShort(timeoutS)}${example?.trimEnd() ?? ''}`
}

/** A stall now and then leaves the figures as they are. */
export function areAcksDiscarded(acks: PeersRecord['acks'] | undefined): boolean {
  const { count = 0, discarded = 0 } = acks ?? {}
  return discarded > count && discarded >= DISCARDED_ACKS_MIN
}

function ackWarnings({ acks }: PeersRecord): Finding[] {
  const { count = 0, discarded = 0 } = acks ?? {}
  return when(
    areAcksDiscarded(acks),
    'acks-discarded',
    `${formatCount(discarded)} of ${plural(count + discarded, 'ack')} could not be timed, because the scripted peers or the machine stalled`,
    'Stop other work on this machine, or use fewer --peers or a lower load.',
  )
}

function backlogWarnings(peers: PeersRecord, scenario: string | undefined): Finding[] {
  const { samples, script } = peers
  const cause = isTooFast(peers)
    ? `it ${capacityText(peers)}; ${loadText(peers)}`
    : 'the changes and updates came faster than it carries them with these settings'
  return [
    ...when(
      isTooFast(peers) || hasQueuedUp(samples) || (script?.backlog ?? 0) >= BACKLOG_MIN,
      'gossip-saturated',
      `gossip was saturated: ${cause}`,
      paceAdvice(peers, scenario),
    ),
    ...when(
      isUnfinished(peers),
      'cost-unfinished',
      'the measurement ended before gossip was at rest again, so it has only part of the cost of the changes',
      'Without --duration, run and compare wait for rest if it can come within five minutes. A longer --every leaves less to wait for.',
    ),
  ]
}

/** What the member itself has logged about its queues, which is how an operator meets saturation. */
function queueWarnings({ errors = [] }: AmongPeers): Finding[] {
  return errors
    .filter(({ level, example }) => level !== 'unknown' && /\bqueue/i.test(example))
    .slice(0, QUEUE_WARNINGS_MAX)
    .map(({ count, example }) => ({
      code: 'member-queue',
      message: `the member logged ${plural(count, 'warning')} like this: ${example}`,
      advice: null,
    }))
}

function limitWarnings({ peers, implementation, faults }: AmongPeers): Finding[] {
  if (!peers?.script) return []
  const { lagS, dropped, unreadable, refutations } = peers.script
  const timeoutS = Number(implementation.settings['probeTimeoutS'] ?? PROBE_TIMEOUT_S)
  if (lagS > timeoutS || dropped > 0) {
    const symptom =
      dropped > 0
        ? `dropped ${plural(dropped, 'datagram')}`
        : `were up to ${formatDuration(lagS)} late, which is more than the probe timeout`
    const advice =
      'This is a limit of swimbench, not a fault of the member. Stop other work on this machine, or use fewer --peers or longer intervals.'
    // The other symptoms may follow from this one.
    return [
      { code: 'peers-behind', message: `the scripted peers fell behind: they ${symptom}`, advice },
    ]
  }
  const { leaves, crashes, pauses } = peers.changes
  return [
    ...when(
      unreadable > 0,
      'peers-failed',
      `the scripted peers could not read ${plural(unreadable, 'message')}`,
      'The member may have missed answers. --packets saves a capture.',
    ),
    ...when(
      !!peers.dropped,
      'datagrams-dropped',
      `a member dropped ${plural(peers.dropped ?? 0, 'datagram')} that it did not read in time`,
      'It did less work than the cluster gave it, so its costs are too low.',
    ),
    ...when(
      refutations > 0 && faults.length + leaves + crashes + pauses === 0,
      'peers-suspected',
      `healthy peers were suspected ${plural(refutations, 'time')}`,
      'The peers answered in time, so the member was too busy to read their acks, or ignored them.',
    ),
  ]
}
