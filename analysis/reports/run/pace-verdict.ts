/** The sentences with which a rollout's headline begins, and the findings that they stand for. */
import { isTooFast } from '../../metrics/capacity/pace.ts'
import { capacityText, loadText, paceAdvice } from '../../metrics/capacity/pace-text.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { asSentence } from '../document.ts'

type PeerRun = Pick<RunRecord, 'peers' | 'warnings'>

/** The pace that gossip carries, this run's share of it, and the remedy if that is too much. None for earlier releases. */
export function paceSentences({ peers }: PeerRun): string[] {
  if (!peers?.capacityPerSecond) return []
  const load = loadText(peers)
  return [
    `Gossip ${capacityText(peers)}.`,
    ...(load ? [`${asSentence(load)}.`] : []),
    ...(isTooFast(peers) ? [paceAdvice(peers)] : []),
  ]
}

/** Whether a finding says only that the load was above the limit. `gossip-backlog` may also be about the member's join. */
export function isSaturationByPace({ peers, warnings }: PeerRun, code: string): boolean {
  const isUnsettled = warnings.some((one) => one.code === 'peers-unsettled')
  return (
    isTooFast(peers) && (code === 'gossip-saturated' || (code === 'gossip-backlog' && !isUnsettled))
  )
}

/** Whether the headline can do without a finding. The unfinished cost of too fast a rollout is left to its warning. */
export function isSaidByPace(record: PeerRun, code: string): boolean {
  return isSaturationByPace(record, code) || (isTooFast(record.peers) && code === 'cost-unfinished')
}

/** A run's warnings, without the one that its headline already has in full. */
export function warningsBesidePace(record: PeerRun): Finding[] {
  return record.warnings.filter(({ code }) => !isSaturationByPace(record, code))
}
