/**
 * The waits of a run among scripted peers, which measures from rest to rest:
 *
 *     join -> settle -> state sync -> rest -> scenario -> backlog -> rest
 *                       `----- warm-up ----'  `------ measurement -----'
 */
import { formatDurationShort } from '../../analysis/formatting/format.ts'
import { BACKLOG_S_MAX } from '../../analysis/metrics/capacity/backlog.ts'
import type { PeersSample } from '../../analysis/records/peers.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import type { Peers } from '../cluster/members/peers.ts'
import type { PeerLog } from './record/peer-log.ts'
import type { RunPhases } from './run-phases.ts'

export type Waiting = {
  readonly cluster: Pick<Cluster, 'wait' | 'nowNs'>
  readonly peers: Pick<Peers, 'sync' | 'misconduct'>
  readonly log: Pick<PeerLog, 'samples' | 'backlog' | 'queuedS' | 'restart' | 'hasLostMember'>
  readonly phases: Pick<RunPhases, 'enter' | 'describe'>
  readonly signal: AbortSignal
}

const POLL_MS = 250
const SETTLE_MS_MAX = 30_000
/** Settling is judged by two successive windows of this many samples. */
const WINDOW_SAMPLES = 2
/** A member that uses more of a core than this, with less traffic than this, is still digesting the cluster. */
const DIGESTING = { cpuCores: 0.05, bytesPerS: 10_000 }
/** The samples before and after a state sync must both be free of its work. */
const SYNC_MS = 2200

/** Waits until the work of the join and of our drain has worn off. Then one state sync shows what those cost. */
export async function settle({ cluster, peers, log, phases, signal }: Waiting): Promise<void> {
  phases.enter('warming-up')
  phases.describe('settling')
  const endNs = cluster.nowNs() + SETTLE_MS_MAX * 1e6
  while (!hasSettled(log.samples) && cluster.nowNs() < endNs && !signal.aborted)
    await cluster.wait(POLL_MS, signal)
  log.restart()
  peers.sync()
  await cluster.wait(SYNC_MS, signal)
}

/** Waits until gossip is at rest again. The wait ends as soon as it cannot succeed: a member has failed, or too much is queued. */
export async function awaitRest({ cluster, peers, log, phases, signal }: Waiting): Promise<void> {
  if (log.backlog.backlogS !== null) return
  phases.enter('measuring')
  const endNs = cluster.nowNs() + BACKLOG_S_MAX * 1e9
  const isHopeless = (): boolean =>
    cluster.nowNs() + log.queuedS * 1e9 >= endNs ||
    log.hasLostMember ||
    peers.misconduct().length > 0
  while (log.backlog.backlogS === null && !signal.aborted && !isHopeless()) {
    const leftS = Math.round(log.queuedS)
    const estimate = leftS > 1 ? `, about ${formatDurationShort(leftS)} of gossip left` : ''
    phases.describe(`waiting for rest${estimate}`)
    await cluster.wait(POLL_MS, signal)
  }
}

function hasSettled(samples: readonly PeersSample[]): boolean {
  const [first, middle, last] = [2, 1, 0].map((back) => samples.at(-1 - back * WINDOW_SAMPLES))
  if (!first || !middle || !last) return false
  const durationS = last.atS - middle.atS
  const earlierCores = (middle.cpuS - first.cpuS) / (middle.atS - first.atS)
  const cpuCores = (last.cpuS - middle.cpuS) / durationS
  const bytesPerS = ((last.received?.bytes ?? 0) - (middle.received?.bytes ?? 0)) / durationS
  const isDigesting = cpuCores > DIGESTING.cpuCores && bytesPerS < DIGESTING.bytesPerS
  const isFalling = cpuCores < earlierCores / 2 || last.rssBytes < 0.98 * middle.rssBytes
  return !isDigesting && !isFalling
}
