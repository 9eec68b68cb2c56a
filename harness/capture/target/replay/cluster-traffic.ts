/** Sees the packets of a started cluster before its packet observer does, and keeps those of a replay from it. */
import { hostOf } from '../../../../analysis/readers/packets/address.ts'
import { IpReader } from '../../../../analysis/readers/packets/ip-reader.ts'
import { nowNs } from '../../../machine/now-ns.ts'
import type { SeenPacket } from '../../../network/packet-reader.ts'
import { type Exchange, RequestLog, type TrafficCounts } from './exchange-log.ts'
import { PingReplay } from './ping-replay.ts'
import { openSender } from './ping-sender.ts'

export class ClusterTraffic {
  readonly log = new RequestLog()
  readonly #ip = new IpReader()
  #addresses: (() => readonly string[]) | undefined
  readonly #memberByHost = new Map<string, string>()
  #beganNs = 0
  #replay: PingReplay | undefined

  /** Until this call, packets are ignored, because they are those of joins. */
  begin(addresses: () => readonly string[]): void {
    this.#addresses = addresses
    this.#beganNs = nowNs()
  }

  /** Per second since `begin`, provided that no member has been added. */
  get ratesPerMember(): TrafficCounts {
    const memberSeconds = ((this.#addresses?.().length ?? 1) * (nowNs() - this.#beganNs)) / 1e9
    const { messages, exchanges } = this.log.counts
    return { messages: messages / memberSeconds, exchanges: exchanges / memberSeconds }
  }

  /** False if there is no replay, or it was given up. */
  get hasReplay(): boolean {
    return (this.#replay?.targetCount ?? 0) > 0
  }

  /** Returns whether a replay caused this packet, which then is part of no probe cycle. */
  intercept({ bytes, sentNs, ends }: SeenPacket): boolean {
    if (this.#addresses === undefined || sentNs < this.#beganNs) return false
    const packet = this.#ip.read(bytes, sentNs / 1e9)
    if (typeof packet === 'string' || packet.icmp !== undefined) return false
    const { protocol, from, to, payload } = packet
    const sender = ends?.from ?? this.#memberAt(hostOf(from))
    const recipient = ends?.to ?? this.#memberAt(hostOf(to))
    const message = { protocol, from, to, payload, sender, recipient, sentNs }
    if (this.#replay?.take(message)) return true
    if (payload.length > 0) this.log.add(message)
    return false
  }

  /** `pings` are of one prober. Undefined if there are none. Throws if they cannot be sent from there. */
  async replay(
    pings: readonly Exchange[],
    members: readonly { readonly address: string; readonly pids: readonly number[] }[],
  ): Promise<PingReplay | undefined> {
    const request = pings[0]?.request
    // On loopback, a short-lived socket has no known owner, but all members share one network.
    const prober = members.find(({ address }) => address === request?.sender) ?? members[0]
    if (request === undefined || prober === undefined) return undefined
    this.#replay = new PingReplay(pings, await openSender(request, prober.pids))
    return this.#replay
  }

  #memberAt(host: string): string {
    if (!this.#memberByHost.has(host))
      for (const address of this.#addresses?.() ?? [])
        this.#memberByHost.set(hostOf(address), address)
    return this.#memberByHost.get(host) ?? host
  }
}
