/** The limits of a run among scripted peers: the metrics that it cannot have, and what makes the others unreliable. */
import { formatDuration, plural } from '../formatting/format.ts'
import type { RunRecord, Warning } from '../records/run-record.ts'
import { when } from './record-warnings.ts'

/** The codes of the warnings. The first two are failures of swimbench. */
export const PEERS_FAILED = 'peers-failed'
export const PEERS_BEHIND = 'peers-behind'
export const PEERS_UNKNOWN = 'peers-unknown'
export const PEERS_UNANSWERED = 'probes-unanswered'
export const PEERS_MISLISTED = 'wrong-member-list'
export const PEERS_UNSETTLED = 'peers-unsettled'
export const PEERS_SUSPECTED = 'peers-suspected'
export const GOSSIP_SATURATED = 'gossip-saturated'
export const DATAGRAMS_DROPPED = 'datagrams-dropped'

/** For a program that does not state its own. */
const PROBE_TIMEOUT_S = 0.5
/** Fewer unsent broadcasts are merely waiting for the next rounds of gossip. */
const BACKLOG_MIN = 100

/** Whether the metric with this id would measure the script. A run among peers has only what a member spends. */
export function isScriptedMetric(metric: string): boolean {
  return /^(?:rtt|answer|bareRtt|relayed|detection|news|falsePositives|updates)\./.test(metric)
}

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
type AmongPeers = Pick<RunRecord, 'peers' | 'faults'> & {
  readonly implementation: Pick<RunRecord['implementation'], 'settings'>
}

export function peerWarnings({ peers, implementation, faults }: AmongPeers): Warning[] {
  if (!peers?.script) return []
  const { lagS, dropped, unreadable, backlog, refutations } = peers.script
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
      { code: PEERS_BEHIND, message: `the scripted peers fell behind: they ${symptom}`, advice },
    ]
  }
  const { leaves, crashes, pauses } = peers.changes
  return [
    ...when(
      unreadable > 0,
      PEERS_FAILED,
      `the scripted peers could not read ${plural(unreadable, 'message')}`,
      'The member may have missed answers. --packets saves a capture.',
    ),
    ...when(
      !!peers.dropped,
      DATAGRAMS_DROPPED,
      `a member dropped ${plural(peers.dropped ?? 0, 'datagram')} that it did not read in time`,
      'It did less work than the cluster gave it, so its costs are too low.',
    ),
    ...when(
      backlog >= BACKLOG_MIN,
      GOSSIP_SATURATED,
      `the changes exceeded what gossip carries with these settings: ${plural(backlog, 'broadcast')} had not been sent by the end`,
      'Use a longer --every or fewer --updates, or a shorter --gossip-interval.',
    ),
    ...when(
      refutations > 0 && faults.length + leaves + crashes + pauses === 0,
      PEERS_SUSPECTED,
      `healthy peers were suspected ${plural(refutations, 'time')}`,
      'The peers answered in time, so the member was too busy to read their acks, or ignored them.',
    ),
  ]
}
