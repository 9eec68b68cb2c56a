/** Samples what the real members spend among scripted peers, from the warm-up on, for the record's `peers`. */
import { backlogOf, quietSOf } from '../../../analysis/metrics/capacity/backlog.ts'
import { rolloutFigures } from '../../../analysis/metrics/capacity/pace.ts'
import type {
  Acks,
  BytesByKind,
  PeersRecord,
  PeersSample,
} from '../../../analysis/records/peers.ts'
import type { MemberTraffic } from '../../../analysis/records/traffic.ts'
import { totalIfKnown } from '../../../analysis/statistics/totals.ts'
import type { Peers, ScriptStatus } from '../../cluster/members/peers.ts'
import type { StartedCluster } from '../../cluster/start-cluster.ts'
import { readTreeUsage } from '../../machine/process-sampler.ts'
import { readUdpDrops } from '../../machine/udp-drops.ts'

type Reading = {
  readonly atNs: number
  readonly sample: Omit<PeersSample, 'atS'>
  /** Each is undefined if its process has failed, which the run reports. */
  readonly status: ScriptStatus | undefined
  readonly sent: readonly MemberTraffic[] | undefined
}
/** The state at one end of the measurement. A member that has exited leaves no reading. */
type Edge = {
  readonly reading: Reading | undefined
  readonly status: ScriptStatus | undefined
  readonly dropped: number | null
}

type Backlog = Required<Pick<PeersRecord, 'changedAtS' | 'backlogS' | 'restS'>>

const SAMPLE_MS = 1000
const SAMPLES_MAX = 600

export class PeerLog implements Disposable {
  readonly #started: StartedCluster
  readonly #peers: Peers
  #readings: Reading[] = []
  #intervalMs = SAMPLE_MS
  #timer: NodeJS.Timeout | undefined
  #first: Edge | undefined
  #last: Edge | undefined
  #isDisposed = false
  /** The longest delay of the peers' timers during the measurement. */
  #lagS = 0
  #summarizeAcks: (() => Acks) | undefined
  #acks: Acks | null = null
  /** Later samples replace earlier ones, and must not undo a rest that was reached. */
  #rested: Backlog | undefined

  constructor(started: StartedCluster, peers: Peers) {
    this.#started = started
    this.#peers = peers
    void this.#sample()
  }

  /** Before the measurement, their times count from the first. */
  get samples(): PeersSample[] {
    const originNs = (this.#first?.reading ?? this.#readings[0])?.atNs ?? 0
    return this.#readings.map(({ atNs, sample }) => ({ atS: (atNs - originNs) / 1e9, ...sample }))
  }

  /** When the peers last changed, and how long gossip went on after that. */
  get backlog(): Backlog {
    const { changedAtNs, probeIntervalMs } = this.#peers
    if (changedAtNs === undefined) return { changedAtS: null, backlogS: 0, restS: 0 }
    const changedAtS = (changedAtNs - (this.#first?.reading?.atNs ?? changedAtNs)) / 1e9
    if (this.#rested?.changedAtS === changedAtS) return this.#rested
    const times = backlogOf(this.samples, changedAtS, quietSOf(probeIntervalMs))
    this.#rested = times && { changedAtS, ...times }
    return this.#rested ?? { changedAtS, backlogS: null, restS: null }
  }

  /** How long the peers need for the gossip that they have queued. */
  get queuedS(): number {
    return this.#readings.at(-1)?.sample.queuedS ?? 0
  }

  /** After a member's exit there are no samples, because the means would no longer be running totals. */
  get hasLostMember(): boolean {
    const { pids, addresses } = this.#started.cluster
    return pids.length < addresses.length
  }

  /** Drops the samples so far, because the members were not yet at rest. */
  restart(): void {
    this.#readings = this.#readings.slice(-1)
  }

  async begin(): Promise<void> {
    this.#first = await this.#readEdge()
    this.#lagS = 0
    this.#summarizeAcks = this.#peers.timeAcks()
  }

  async end(): Promise<void> {
    this.#last = await this.#readEdge()
    this.#acks = this.#summarizeAcks?.() ?? null
    this[Symbol.dispose]()
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true
    clearTimeout(this.#timer)
  }

  /** `isCounted`: the virtual network has counted every packet. */
  recorded(isCounted: boolean): PeersRecord {
    const { count, known, changes, updatesReceived, rolloutPace } = this.#peers
    const [first, last] = [this.#first, this.#last]
    const samples = (first?.reading === undefined ? [] : this.samples).map((sample) => ({
      ...sample,
      ...(!isCounted && { sent: null, received: null }),
    }))
    const [droppedBefore = null, droppedAfter = null] = [first?.dropped, last?.dropped]
    const { forecast } = last?.status ?? this.#readings.at(-1)?.status ?? {}
    const joinerBusyS = first?.status?.forecast?.joinerBusyS ?? null
    const { peersJoin: join = null } = this.#started
    const whole = join?.whole ? { ...join.whole, ...(!isCounted && { sentBytes: null }) } : null
    return {
      count,
      known,
      join: join && { ...join, whole },
      changes: { ...changes },
      updatesReceived: Math.floor(
        updatesReceived / Math.max(1, this.#started.cluster.addresses.length),
      ),
      dropped:
        droppedBefore === null || droppedAfter === null ? null : droppedAfter - droppedBefore,
      samples,
      ...this.backlog,
      ...rolloutFigures(changes, forecast?.gossipS, rolloutPace),
      joinerBusyS,
      joinersBacklogS: changes.joins > 0 ? joinerBusyS : null,
      syncsPerS: first?.status?.forecast?.syncsPerS ?? 0,
      acks: this.#acks,
      sentByKind: isCounted ? sentBetween(first?.reading, last?.reading) : null,
      script:
        first?.status && last?.status ? scriptBetween(first.status, last.status, this.#lagS) : null,
    }
  }

  async #readEdge(): Promise<Edge> {
    const dropped = totalIfKnown(this.#started.cluster.pids.map((pid) => readUdpDrops(pid) ?? null))
    const reading = await this.#sample()
    const status = reading?.status ?? (await this.#readStatus())
    return { reading, status, dropped: reading === undefined ? null : dropped }
  }

  async #readStatus(): Promise<ScriptStatus | undefined> {
    const status = await this.#peers.status().catch(() => undefined)
    this.#lagS = Math.max(this.#lagS, status?.lagS ?? 0)
    return status
  }

  /** Takes a sample now, and schedules the next. */
  async #sample(): Promise<Reading | undefined> {
    clearTimeout(this.#timer)
    const { cluster, network } = this.#started
    const { pids } = cluster
    if (this.hasLostMember || this.#isDisposed) return undefined
    this.#timer = setTimeout(() => void this.#sample(), this.#intervalMs)
    const { cpuS, rssBytes } = readTreeUsage(pids)
    if (rssBytes === 0) return undefined
    const { missing, outdated, changes } = this.#peers
    const atNs = cluster.nowNs()
    const levels = {
      cpuS: cpuS / pids.length,
      rssBytes: Math.round(rssBytes / pids.length),
      missing,
      outdated,
      changes: { ...changes },
    }
    const [[sent, received], status] = await Promise.all([
      Promise.all([network?.traffic(), network?.received()]).catch(() => []),
      this.#readStatus(),
    ])
    const volumes = { sent: meanVolume(sent), received: meanVolume(received) }
    const sample = { ...levels, ...volumes, ...(status && seenByPeers(status, pids.length)) }
    const reading = { atNs, sample, status, sent }
    this.#keep(reading)
    return reading
  }

  #keep(reading: Reading): void {
    const isPinned = (one: Reading): boolean =>
      one === this.#first?.reading || one === this.#readings[0]
    const previous = this.#readings.at(-1)
    // An edge can closely follow a periodic sample, and a rate over so short a time would pass for a peak.
    if (previous && !isPinned(previous) && (reading.atNs - previous.atNs) / 1e6 < SAMPLE_MS / 2) {
      this.#readings.pop()
    }
    if (this.#readings.length >= SAMPLES_MAX) {
      this.#readings = this.#readings.filter((one, index) => index % 2 === 0 || isPinned(one))
      this.#intervalMs *= 2
    }
    this.#readings.push(reading)
  }
}

function meanVolume(members: readonly MemberTraffic[] | undefined): PeersSample['sent'] {
  if (members === undefined) return null
  const mean = (unit: 'packets' | 'bytes'): number =>
    Math.round(
      members.reduce((sum, { udp, tcp }) => sum + udp[unit] + tcp[unit], 0) / members.length,
    )
  return { packets: mean('packets'), bytes: mean('bytes') }
}

function seenByPeers(
  { sentByKind, gossipReceivedBytes, syncs, forecast }: ScriptStatus,
  members: number,
): Pick<PeersSample, 'gossip' | 'syncs' | 'queuedS' | 'offeredS'> {
  return {
    gossip: {
      sent: Math.round(sentByKind.gossip / members),
      received: Math.round(gossipReceivedBytes / members),
    },
    syncs: { periodic: syncs.periodic / members, joins: syncs.joins / members },
    queuedS: forecast?.queuedS ?? 0,
    offeredS: forecast?.offeredS ?? 0,
  }
}

/**
 * The network knows the bytes, and the peers know the kinds of those that reached a running peer. TCP is all state syncs,
 * unless it carries the datagrams too.
 */
function sentBetween(first: Reading | undefined, last: Reading | undefined): BytesByKind | null {
  const [before, after] = [first?.status?.sentByKind, last?.status?.sentByKind]
  if (!first?.sent || !last?.sent || !before || !after) return null
  const meanBytes = (members: readonly MemberTraffic[], protocol: 'udp' | 'tcp'): number =>
    members.reduce((sum, member) => sum + member[protocol].bytes, 0) / members.length
  const udpBytes = meanBytes(last.sent, 'udp') - meanBytes(first.sent, 'udp')
  const tcpBytes = meanBytes(last.sent, 'tcp') - meanBytes(first.sent, 'tcp')
  const hasStreams = udpBytes > 0 && !!last.status?.forecast?.syncsPerS
  const seen = (kind: keyof BytesByKind): number =>
    hasStreams && kind === 'stateSyncs' ? 0 : after[kind] - before[kind]
  const seenBytes = seen('probes') + seen('gossip') + seen('stateSyncs') + seen('application')
  const sharedBytes = udpBytes + (hasStreams ? 0 : tcpBytes)
  const share = (kind: keyof BytesByKind): number =>
    Math.round((sharedBytes * seen(kind)) / Math.max(1, seenBytes))
  return {
    probes: share('probes'),
    gossip: share('gossip'),
    stateSyncs: hasStreams ? Math.round(tcpBytes) : share('stateSyncs'),
    application: share('application'),
  }
}

function scriptBetween(
  first: ScriptStatus,
  last: ScriptStatus,
  lagS: number,
): PeersRecord['script'] {
  const counts = { ...last.counts }
  for (const name of Object.keys(counts) as (keyof typeof counts)[])
    counts[name] -= first.counts[name]
  return {
    ...counts,
    cpuS: last.cpuS - first.cpuS,
    rssBytes: last.rssBytes,
    lagS,
    dropped: last.dropped - first.dropped,
    unreadable: (last.unreadable?.count ?? 0) - (first.unreadable?.count ?? 0),
    backlog: last.backlog,
  }
}
