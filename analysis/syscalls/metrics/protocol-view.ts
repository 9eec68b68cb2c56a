/**
 * Finds probe cycles in system calls by decoding the datagrams that they carry. A cycle begins with the call that sends
 * a ping and ends with the call that receives its ack, matched by socket, sequence number and address. Its RTT runs from
 * the start of the first call to the end of the last. For a peer's ping, the response time runs from the end of the call
 * that received the ping to the end of the call that sent the ack.
 */

import type { ProtocolReport } from '../../records/syscall-report.ts'
import type { SyscallMessage } from '../readers/syscall.ts'
import { AckWaits, type RecentWaits } from './ack-waits.ts'
import { DurationHistogram } from './duration-histogram.ts'
import {
  type CallCost,
  type CallShare,
  type Cycle,
  credit,
  type OpenCycles,
} from './open-cycles.ts'
import { SocketPings } from './socket-pings.ts'
import type { DescriptorTally, Direction } from './traffic.ts'

/** A decoded protocol datagram. Pings and acks must have a sequence number. */
export type Decoded = {
  readonly kind: string
  readonly sequence?: number
  /** `ping #42`. */
  readonly text: string
}

export type DecodeDatagram = (bytes: Uint8Array, sizeBytes: number) => Decoded | undefined

/** Returns the RTT that the agent itself measured for a cycle. `ownAddress` is empty if the capture does not show it. */
export type ReportedRtt = (peer: string, sequence: number, ownAddress: string) => number | undefined

/** A call that sends or receives datagrams. */
export type DatagramCall = {
  readonly thread: OpenCycles
  readonly waits: RecentWaits
  readonly socket: DescriptorTally
  readonly direction: Direction
  readonly messages: readonly SyscallMessage[]
  /** False on a socket of unknown type, whose other data may not be datagrams. */
  readonly isKnownDatagram: boolean
  readonly cost: CallCost
  readonly startNs: number
  readonly endNs: number
}

/** A ping sent less than this long before the capture ends does not count as lost, as its ack may have been in flight. */
const OPEN_NS_MAX = 1e9

type Row = ProtocolReport['messages'][number]

export class ProtocolView {
  readonly ackWaits = new AckWaits()
  readonly #decode: DecodeDatagram
  readonly #reportedRtt: ReportedRtt
  readonly #sockets = new Map<DescriptorTally, SocketPings>()
  readonly #messages = { sent: new Map<string, Row>(), received: new Map<string, Row>() }
  #undecoded = 0
  #toItself = 0
  #answered = 0
  #relayed = 0
  #unmatchedAcks = 0
  #acksSent = 0
  readonly #rtts = new DurationHistogram()
  readonly #activeTimes = new DurationHistogram()
  readonly #responseTimes = new DurationHistogram()
  readonly #byCall = new Map<string, CallShare>()
  readonly #agentRtts = new DurationHistogram()
  readonly #boundaryRtts = new DurationHistogram()

  constructor(decode: DecodeDatagram, reportedRtt: ReportedRtt) {
    this.#decode = decode
    this.#reportedRtt = reportedRtt
  }

  get hasDecoded(): boolean {
    return this.#messages.sent.size > 0 || this.#messages.received.size > 0
  }

  /** Charges the call to its cycles. Returns a description of its messages, or an empty string if none can be decoded. */
  datagrams(call: DatagramCall): string {
    let text = ''
    const ended: Cycle[] = []
    for (const message of call.messages) {
      const decoded =
        message.bytes === undefined ? undefined : this.#decode(message.bytes, message.sizeBytes)
      if (decoded === undefined) {
        if (call.isKnownDatagram) this.#undecoded += 1
        continue
      }
      const cycle = this.#cycleOf(call, message, decoded, ended)
      if (cycle !== undefined) credit(cycle, call.cost, 1 / call.messages.length)
      if (text === '') text = textOf(decoded, message.peer, call)
    }
    for (const cycle of ended) this.#end(cycle)
    return text
  }

  report(lastNs: number): ProtocolReport | null {
    if (!this.hasDecoded) return null
    const states = [...this.#sockets.values()]
    const unackedPings = states.flatMap(({ pings }) => [...pings.values()])
    const pings = states.reduce((sum, state) => sum + state.pingsSent, 0)
    const open = unackedPings.filter(({ startNs }) => lastNs - startNs <= OPEN_NS_MAX).length
    const answered = this.#answered
    const messages = [...this.#messages.sent.values(), ...this.#messages.received.values()]
    const shares = [...this.#byCall.values()]
    shares.sort((a, b) => b.calls - a.calls || b.workNs - a.workNs)
    return {
      messages: messages.sort((a, b) => b.count - a.count),
      undecoded: this.#undecoded,
      toItself: this.#toItself,
      cycles: {
        pings,
        answered,
        open,
        relayed: this.#relayed,
        unanswered: Math.max(0, pings - answered - this.#relayed - open),
        stray: this.#unmatchedAcks,
        callsPerCycle:
          answered === 0 ? null : shares.reduce((sum, { calls }) => sum + calls, 0) / answered,
        byCall: shares.map(({ name, calls, workNs, waitNs }) => ({
          name,
          calls: calls / answered,
          workS: workNs / 1e9 / answered,
          waitS: waitNs / 1e9 / answered,
        })),
        work: this.#activeTimes.timing(),
        rtt: this.#rtts.timing(),
        reported: this.#reported(),
      },
      answers: {
        pings: states.reduce((sum, state) => sum + state.pingsReceived, 0),
        answered: this.#acksSent,
        time: this.#responseTimes.timing(),
      },
    }
  }

  #reported(): ProtocolReport['cycles']['reported'] {
    const joined = this.#agentRtts.count
    if (joined === 0) return null
    const differenceNs = (this.#agentRtts.totalNs - this.#boundaryRtts.totalNs) / joined
    return {
      joined,
      agentP50S: this.#agentRtts.timing().p50S,
      boundaryP50S: this.#boundaryRtts.timing().p50S,
      meanDifferenceS: differenceNs / 1e9,
    }
  }

  /** The cycle that a message belongs to. A ping begins one, and an ack puts its cycle into `ended`. */
  #cycleOf(
    call: DatagramCall,
    { peer, sizeBytes }: SyscallMessage,
    { kind, sequence }: Decoded,
    ended: Cycle[],
  ): Cycle | undefined {
    const { direction, socket } = call
    const state = this.#sockets.get(socket) ?? new SocketPings()
    this.#sockets.set(socket, state)
    const isSent = direction === 'sent'
    const openCycle = sequence === undefined ? undefined : state.pings.get(sequence)
    const isOwnPingEcho =
      kind === 'ping' && !isSent && socket.ownAddress === '' && openCycle?.peer === peer
    if (isOwnPingEcho) this.#toItself += state.markSelfAddressed()
    if (state.isSelfAddressed || (peer !== '' && peer === socket.ownAddress)) {
      this.#toItself += 1
      return undefined
    }
    this.#count(kind, direction, sizeBytes)
    if (sequence === undefined) return undefined
    if (kind === 'ping' && isSent) {
      const cycle = call.thread.begin(peer, call.startNs)
      state.sendPing(sequence, cycle)
      return cycle
    }
    if (kind === 'ping' || (kind === 'ack' && isSent)) {
      if (kind === 'ping')
        state.receivePing(sequence, { peer, waits: call.waits, atNs: call.endNs })
      else this.#onAckSent(state, peer, sequence, call)
      return undefined
    }
    if (kind === 'ack') {
      if (!state.pings.delete(sequence)) this.#unmatchedAcks += 1
      if (openCycle && this.#onAckReceived(call, openCycle, peer, sequence)) ended.push(openCycle)
    }
    // A request to a relay, and the relay's answer, have the same sequence as the ping.
    return openCycle
  }

  /** Returns whether the ack came from the probed peer itself, and not from a relay. */
  #onAckReceived(call: DatagramCall, cycle: Cycle, peer: string, sequence: number): boolean {
    if (cycle.peer !== '' && peer !== '' && cycle.peer !== peer) {
      this.#relayed += 1
      cycle.thread.end(cycle)
      return false
    }
    this.#answered += 1
    const rttNs = call.endNs - cycle.startNs
    if (Number.isNaN(rttNs)) return true
    this.#rtts.record(rttNs)
    const agentNs = this.#reportedRtt(peer, sequence, call.socket.ownAddress)
    if (agentNs === undefined) return true
    this.#agentRtts.record(agentNs)
    this.#boundaryRtts.record(rttNs)
    return true
  }

  #end(cycle: Cycle): void {
    cycle.thread.end(cycle)
    let workNs = 0
    for (const share of cycle.shares) {
      workNs += share.workNs
      const sum = this.#byCall.get(share.name)
      // The cycle has ended, so its share object can be reused for the total.
      if (sum === undefined) this.#byCall.set(share.name, share)
      else {
        sum.calls += share.calls
        sum.workNs += share.workNs
        sum.waitNs += share.waitNs
      }
    }
    this.#activeTimes.record(workNs)
  }

  #onAckSent({ received }: SocketPings, peer: string, sequence: number, call: DatagramCall): void {
    const ping = received.get(sequence)
    if (ping === undefined || ping.peer !== peer) return
    received.delete(sequence)
    this.#acksSent += 1
    this.ackWaits.add(ping, { waits: call.waits, atNs: call.startNs })
    const ns = call.endNs - ping.atNs
    if (!Number.isNaN(ns)) this.#responseTimes.record(ns)
  }

  #count(kind: string, direction: Direction, sizeBytes: number): void {
    const rows = this.#messages[direction]
    const row = rows.get(kind) ?? { kind, direction, count: 0, bytes: 0 }
    row.count += 1
    row.bytes += sizeBytes
    rows.set(kind, row)
  }
}

/** Describes a call's first message, such as `ping #42 to 127.0.0.1:9001`, followed by the number of further messages. */
function textOf({ text }: Decoded, peer: string, { direction, messages }: DatagramCall): string {
  const peerText = peer === '' ? '' : ` ${direction === 'sent' ? 'to' : 'from'} ${peer}`
  const more = messages.length > 1 ? ` and ${messages.length - 1} more` : ''
  return `${text}${peerText}${more}`
}
