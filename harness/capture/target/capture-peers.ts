/** The scripted peers of a capture: their updates, their part of the record, and the limits that they reached. */
import { peerWarnings } from '../../../analysis/metrics/capacity/peers.ts'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { Fault } from '../../../analysis/records/fault.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { ProbeCycles } from '../../../analysis/records/probe-cycles.ts'
import type { Peers } from '../../cluster/members/peers.ts'
import type { ClusterSpec, StartedCluster } from '../../cluster/start-cluster.ts'
import type { UpdateLoad } from '../../cluster/workload/update-options.ts'
import { messageOf } from '../../machine/errors.ts'
import { publishFromPeers } from '../../peers/peer-updates.ts'
import { PeerLog } from '../../run/record/peer-log.ts'

type Setup = Pick<ClusterSpec, 'protocol' | 'seed'> & { readonly updates: UpdateLoad | undefined }

export class CapturePeers implements Disposable {
  readonly warnings: Finding[] = []
  /** Without its peers, the member only detects their failure, so the capture should end. */
  hasFailed = false
  readonly #started: StartedCluster
  readonly #setup: Setup
  readonly #log: PeerLog
  readonly #publishing = new AbortController()

  constructor(started: StartedCluster, peers: Peers, setup: Setup) {
    this.#started = started
    this.#setup = setup
    this.#log = new PeerLog(started, peers)
    peers.failed.catch((error: unknown) => {
      this.hasFailed = true
      this.warnings.push({ code: 'peers-failed', message: messageOf(error), advice: null })
    })
    const { updates, seed } = setup
    if (updates !== undefined) void publishFromPeers(peers, updates, seed, this.#publishing.signal)
  }

  begin(): Promise<void> {
    return this.#log.begin()
  }

  async end(faults: Fault[]): Promise<Pick<CaptureRecord, 'peers' | 'updates'>> {
    const { protocol, updates } = this.#setup
    await this.#log.end()
    const usage = await this.#started.network?.usage().catch(() => undefined)
    const peers = this.#log.recorded(!usage?.uncounted)
    const settings = { probeTimeoutS: protocol.probeTimeoutMs / 1000 }
    this.warnings.push(...peerWarnings({ peers, faults, implementation: { settings } }))
    if (updates === undefined) return { peers }
    const inWarmUp = peers.samples.find(({ atS }) => atS >= 0)?.changes.updates ?? 0
    const published = peers.changes.updates - inWarmUp
    return { peers, updates: { rate: updates.rate, bytes: updates.bytes, published } }
  }

  [Symbol.dispose](): void {
    this.#publishing.abort()
    this.#log[Symbol.dispose]()
  }
}

/** No observer decodes packets among peers. If the member has `reported` no cycles, the pings that they got are counted. */
export function orCyclesOfPeers(
  reported: ProbeCycles | undefined,
  { peers, target }: Pick<CaptureRecord, 'peers' | 'target'>,
): ProbeCycles | undefined {
  if (reported?.count || !peers?.script) return reported
  const count = Math.round(peers.script.pingsAnswered / (target.cluster?.nodes ?? 1))
  return count === 0 ? reported : { count, source: 'decoder', reason: null }
}
