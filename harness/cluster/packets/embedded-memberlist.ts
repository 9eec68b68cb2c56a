/**
 * Recognizes memberlist in the packets of a program that has no decoder, and then reports its probe cycles exactly.
 * Labels, checksums and compression are read. Encrypted datagrams and other transports are left to the inference.
 */
import { MEMBERS_MAX } from '../../../analysis/packets/evidence.ts'
import { PacketObserver } from '../../../analysis/packets/packet-observer.ts'
import type { Ping } from '../../../analysis/packets/ping.ts'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'
import { readMemberlistDatagram } from '../../../analysis/readers/memberlist/datagram.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { IpReader } from '../../../analysis/readers/packets/ip-reader.ts'
import { RecentMap } from '../../../analysis/readers/packets/recent-map.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { ObservedCycle } from '../telemetry/cycle-spans.ts'
import type { MemberAt } from './cycle-inference.ts'

export type DecodedCycle = ObservedCycle & { readonly endedNs: number }

/** The most cycles that wait for the format to be recognized. */
const WAITING_MAX = 4096

export class EmbeddedMemberlist {
  readonly #ip = new IpReader()
  readonly #observer = new PacketObserver([new MemberlistDecoder()], {
    onEvidence: () => {},
    onCycle: (ping, closedNs) => this.#takeCycle(ping, closedNs),
  })
  /** The host of each socket. An application may gossip on another port than the one that names it, or on several. */
  readonly #hosts = new RecentMap<string, string>(MEMBERS_MAX)
  readonly #memberAt: MemberAt
  readonly #cycles: DecodedCycle[] = []
  /** Until then no connection is reassembled, so another protocol costs little more than a look at its first byte. */
  #hasSeenPing = false
  #isRecognized = false
  #frame = 0

  constructor(memberAt: MemberAt) {
    this.#memberAt = memberAt
  }

  get isRecognized(): boolean {
    return this.#isRecognized
  }

  /** Returns the cycles that this packet ends. The packet that proves the format also returns all earlier ones. */
  take({ bytes, sentNs, arrivesNs, ends }: SeenPacket): DecodedCycle[] {
    const packet = this.#ip.read(bytes, sentNs / 1e9)
    if (typeof packet === 'string' || packet.icmp !== undefined) return []
    this.#hasSeenPing ||= packet.protocol === 'udp' && isPing(packet.payload)
    if (!this.#hasSeenPing) return []
    const seen = { sentNs, arrivesNs, capture: 0, frame: ++this.#frame }
    if (packet.protocol === 'udp') {
      this.#hosts.set(packet.from, ends?.from ?? hostOf(packet.from))
      this.#hosts.set(packet.to, ends?.to ?? hostOf(packet.to))
      this.#observer.add(packet, seen)
    } else {
      // TCP payloads are kept for reassembly, and `bytes` is valid only during this call.
      this.#observer.add({ ...packet, payload: new Uint8Array(packet.payload) }, seen)
    }
    return this.#release()
  }

  /** Returns the cycles that have their ack and would otherwise be reported with the next ping. */
  report(nowNs: number): DecodedCycle[] {
    this.#observer.probes.closeAnswered(nowNs)
    return this.#release()
  }

  /** The member's process has ended. */
  forget(member: string): void {
    for (const [socket, host] of this.#hosts.entries())
      if (this.#memberAt(host) === member) this.#observer.probes.forget(socket)
  }

  #release(): DecodedCycle[] {
    return this.#isRecognized ? this.#cycles.splice(0) : []
  }

  #takeCycle(ping: Ping, closedNs: number): void {
    const [prober, target] = [this.#ownerOf(ping.prober), this.#ownerOf(ping.target)]
    if (prober === undefined || target === undefined) return
    this.#isRecognized ||= provesMemberlist(ping)
    const relays = ping.relays.map((attempt) => ({
      ...attempt,
      relay: this.#ownerOf(attempt.relay) ?? attempt.relay,
      target,
      ping: attempt.ping && { ...attempt.ping, target },
    }))
    const endedNs = ping.answer?.atNs ?? closedNs
    this.#cycles.push({ ...ping, prober, target, relays, endedNs })
    if (!this.#isRecognized && this.#cycles.length > WAITING_MAX) this.#cycles.shift()
  }

  #ownerOf(socket: string): string | undefined {
    return this.#memberAt(this.#hosts.get(socket) ?? socket)
  }
}

function isPing(payload: Uint8Array): boolean {
  return readMemberlistDatagram(payload).messages[0]?.kind === 'ping'
}

/**
 * A ping and its ack each need memberlist's type byte and a MessagePack map with the same `SeqNo`, and the ping a `Node`.
 * That cannot happen by chance. A second cycle shows that the prober keeps its socket, by which its cycles are followed.
 */
function provesMemberlist({ answer, targetName, cycle }: Ping): boolean {
  return answer?.by === 'target' && Boolean(targetName) && (cycle ?? 0) > 1
}
