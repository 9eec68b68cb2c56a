/** Counts and logs the packets between the members on one loopback interface, and discards all others. */
import { type MemberTraffic, noTraffic, UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { Contacts } from '../messages.ts'
import { ContactLog } from '../switch/contact-log.ts'
import type { PacketLog } from '../switch/packet-log.ts'
import { type LocalhostPacket, readLocalhostPacket } from './localhost-packet.ts'
import { describeEnds } from './packet-ends.ts'
import { type Endpoint, OTHER_PROGRAM, type PortOwners } from './port-owners.ts'

/** A packet from its IP header on, and its send time on CLOCK_REALTIME. */
export type Frame = { readonly bytes: Buffer; readonly sentS: number; readonly sentNs: number }

type Tally = {
  readonly sent: MemberTraffic
  readonly received: MemberTraffic
  readonly contactLog: ContactLog
  readonly logInterface: number
}
type Log = Pick<PacketLog, 'add' | 'addInterface'>

export class LoopbackObserver {
  readonly #owners: PortOwners
  readonly #log: Log | undefined
  /** By member, including `UNKNOWN_MEMBER` once it has had a packet. */
  readonly #tallies = new Map<string, Tally>()
  #counts = { packets: 0, bytes: 0 }
  #hasCommands = false

  constructor(owners: PortOwners, log: Log | undefined) {
    this.#owners = owners
    this.#log = log
  }

  get traffic(): MemberTraffic[] {
    return [...this.#tallies.values()].map(({ sent }) => sent)
  }

  get received(): MemberTraffic[] {
    return [...this.#tallies.values()].map(({ received }) => received)
  }

  get contacts(): Contacts[] {
    return [...this.#tallies].map(([host, { contactLog }]) => ({ host, ...contactLog.contacts }))
  }

  setMember(address: string, pids: readonly number[]): void {
    this.#owners.setMember(address, pids)
    this.#tallyOf(address)
  }

  /** From now on, a short connection of an unknown process is taken for a command that polls a member. */
  expectCommands(): void {
    this.#hasCommands = true
  }

  /** The totals since the last call. */
  takeCounts(): { packets: number; bytes: number } {
    const counts = this.#counts
    this.#counts = { packets: 0, bytes: 0 }
    return counts
  }

  take(frames: readonly Frame[], nowMs: number): void {
    let isRefreshed = false
    for (const frame of frames) {
      const packet = readLocalhostPacket(frame.bytes)
      if (packet === undefined) continue
      const [source, destination] = endpointsOf(packet)
      const ends = packet.isToGroup ? [source] : [source, destination]
      // Another program may have opened a socket at a member's port, so a sender is never known by its port alone.
      const isNewSender = !packet.isRefusal && !this.#owners.isOpen(source)
      const isNew = isNewSender || ends.some((one) => !this.#owners.of(one))
      if (isNew && !isRefreshed) {
        this.#owners.refresh(nowMs)
        isRefreshed = true
      }
      const from = this.#owners.of(source) ?? UNKNOWN_MEMBER
      const to = packet.isToGroup ? packet.toHost : (this.#owners.of(destination) ?? UNKNOWN_MEMBER)
      // As in a virtual network, what a member sends to itself is no traffic.
      if (from === to || from === OTHER_PROGRAM || to === OTHER_PROGRAM) continue
      const { bytes, protocol, sentBytes } = packet
      if (this.#hasCommands && protocol === 'tcp' && [from, to].includes(UNKNOWN_MEMBER)) continue
      const sender = this.#tallyOf(from)
      const received = packet.isToGroup ? [] : [this.#tallyOf(to).received]
      this.#counts.packets++
      this.#counts.bytes += sentBytes
      for (const volume of packet.isRefusal ? [] : [sender.sent, ...received]) {
        volume[protocol].packets++
        volume[protocol].bytes += sentBytes
      }
      const captured = { ...frame, bytes, start: 0, sizeBytes: bytes.length }
      sender.contactLog.addSent(to, captured)
      const comment = describeEnds({ from, to }, packet.wasIpv6)
      this.#log?.add(sender.logInterface, captured, comment, nowMs, nowMs)
    }
  }

  #tallyOf(member: string): Tally {
    const tally = this.#tallies.get(member) ?? {
      sent: noTraffic(member),
      received: noTraffic(member),
      contactLog: new ContactLog(),
      logInterface: this.#log?.addInterface(member) ?? -1,
    }
    this.#tallies.set(member, tally)
    return tally
  }
}

function endpointsOf(packet: LocalhostPacket): [source: Endpoint, destination: Endpoint] {
  const { protocol, fromHost, fromPort, toHost, toPort, wasIpv6: isIpv6 } = packet
  return [
    { protocol, host: fromHost, port: fromPort, isIpv6 },
    { protocol, host: toHost, port: toPort, isIpv6 },
  ]
}
