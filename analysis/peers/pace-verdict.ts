/** The sentences with which a rollout's headline begins, and the findings that they stand for. */

import { asSentence } from '../documents/document.ts'
import { isTooFast } from '../metrics/capacity/pace.ts'
import {
  burstText,
  capacityText,
  isBursty,
  loadText,
  paceAdvice,
} from '../metrics/capacity/pace-text.ts'
import type { Finding } from '../records/findings/finding.ts'
import type { RunRecord } from '../records/run-record.ts'

type PeerRun = Pick<RunRecord, 'peers' | 'warnings' | 'config' | 'implementation'>

/** The pace that gossip carries, this run's share of it, and the remedy if that is too much. None for earlier releases. */
export function paceSentences(record: PeerRun): string[] {
  const { peers, config } = record
  if (!peers?.capacityPerSecond) return []
  const load = loadText(peers)
  return [
    `Gossip ${capacityText(peers)}.`,
    ...(load ? [`${asSentence(load)}.`] : []),
    ...(isBursty(peers) ? [`But ${burstText(peers)}.`] : []),
    ...(isBursty(peers) || isTooFast(peers) ? [paceAdvice(peers, config.scenario)] : []),
    ...(assumesSettings(record) ? [`${ASSUMED_SETTINGS}.`] : []),
  ]
}

export const ASSUMED_SETTINGS =
  "This holds only if the member has memberlist's LAN settings, because its adapter does not state its gossip interval"

/** The peers take the member's settings where those are known. */
export function assumesSettings({ config, implementation }: PeerRun): boolean {
  return config.preset === null && implementation.settings?.['gossipIntervalS'] === undefined
}

/** Whether a finding says only what `paceSentences` does. `gossip-backlog` may also be about the member's join. */
export function isSaturationInLead({ peers, warnings }: PeerRun, code: string): boolean {
  if (!peers?.capacityPerSecond || !(isTooFast(peers) || isBursty(peers))) return false
  const isUnsettled = warnings.some((one) => one.code === 'peers-unsettled')
  return code === 'gossip-saturated' || (code === 'gossip-backlog' && !isUnsettled)
}

/** Whether the headline can do without a finding. The unfinished cost of too fast a rollout is left to its warning. */
export function isSaidByPace(record: PeerRun, code: string): boolean {
  return isSaturationInLead(record, code) || (isTooFast(record.peers) && code === 'cost-unfinished')
}

/** A run's warnings, without the one that its headline already has in full. */
export function warningsBesidePace(record: PeerRun): Finding[] {
  return record.warnings.filter(({ code }) => !isSaturationInLead(record, code))
}
