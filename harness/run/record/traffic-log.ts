/** Reads the virtual network's per-member counters at both ends of the measurement and, for a timeline, in between. */
import type { TrafficSample } from '../../../analysis/records/timeline.ts'
import type { MemberTraffic, NetworkTraffic } from '../../../analysis/records/traffic.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import { readTraffic, type TrafficReading } from '../../cluster/members/read-traffic.ts'

type Source = Pick<Cluster, 'traffic' | 'nowNs' | 'lives' | 'every'>

const SAMPLE_MS = 1000
const SAMPLES_MAX = 50_000

export class TrafficLog {
  readonly samples: TrafficSample[] = []
  isTruncated = false
  readonly #cluster: Source
  readonly #secondsAt: (atNs: number) => number
  #first: TrafficReading | undefined
  #last: TrafficReading | undefined
  #stopSampling: (() => void) | undefined

  constructor(cluster: Source, secondsAt: (atNs: number) => number) {
    this.#cluster = cluster
    this.#secondsAt = secondsAt
  }

  async start(isSampled: boolean): Promise<void> {
    this.#first = await this.#read()
    if (!isSampled || this.#first === undefined) return
    // The next sample makes up for a late one, so it is not repeated.
    const sample = (): void => void this.#read({ attempts: 1 })
    this.#stopSampling = this.#cluster.every?.(SAMPLE_MS, sample) ?? every(SAMPLE_MS, sample)
  }

  /** Undefined without a virtual network, or if it failed. */
  async stop(): Promise<NetworkTraffic | undefined> {
    this.#stopSampling?.()
    const [first, last] = [this.#first, await this.#read()]
    if (first === undefined || last === undefined) return undefined
    const runningS = this.#cluster.lives.reduce((sum, { startedAtNs, process }) => {
      const untilNs = Math.min(process.exit?.atNs ?? last.atNs, last.atNs)
      return sum + Math.max(0, untilNs - Math.max(startedAtNs, first.atNs)) / 1e9
    }, 0)
    // The counters of a lost host are gone, and the rates would be too low without them.
    const counted = new Set(last.members.map(({ member }) => member))
    const isComplete = this.#cluster.lives.every(({ member }) => counted.has(member))
    if (runningS === 0 || !isComplete) return undefined
    const members = sentBetween(first, last)
    const rate = (unit: 'packets' | 'bytes') =>
      members.reduce((sum, { udp, tcp }) => sum + udp[unit] + tcp[unit], 0) / runningS
    return {
      packetsPerMemberPerSecond: rate('packets'),
      bytesPerMemberPerSecond: rate('bytes'),
      members,
    }
  }

  async #read({
    attempts,
  }: {
    readonly attempts?: number
  } = {}): Promise<TrafficReading | undefined> {
    // The run itself reports a failed network.
    const reading = await readTraffic(this.#cluster, attempts).catch(() => undefined)
    if (reading === undefined) return undefined
    if (this.#last !== undefined) this.#sample(this.#last, reading)
    this.#last = reading
    return reading
  }

  #sample(from: TrafficReading, to: TrafficReading): void {
    const active = sentBetween(from, to).filter(({ udp, tcp }) => udp.packets + tcp.packets > 0)
    this.isTruncated ||= this.samples.length + active.length > SAMPLES_MAX
    if (this.isTruncated) return
    const interval = { fromS: this.#secondsAt(from.atNs), toS: this.#secondsAt(to.atNs) }
    for (const sent of active) this.samples.push({ ...sent, ...interval })
  }
}

function every(periodMs: number, tick: () => void): () => void {
  const timer = setInterval(tick, periodMs).unref()
  return () => clearInterval(timer)
}

function sentBetween(from: TrafficReading, to: TrafficReading): MemberTraffic[] {
  const before = new Map(from.members.map((sent) => [sent.member, sent]))
  return to.members.map((sent) => {
    const increase = (protocol: 'udp' | 'tcp') => {
      const { packets = 0, bytes = 0 } = before.get(sent.member)?.[protocol] ?? {}
      return { packets: sent[protocol].packets - packets, bytes: sent[protocol].bytes - bytes }
    }
    return { member: sent.member, udp: increase('udp'), tcp: increase('tcp') }
  })
}
