/** Tallies the calls on file descriptors: the bytes transferred, the peers, and the protocol messages. */

import type { Syscall, SyscallMessage } from '../../readers/syscall.ts'
import type { CallTally, ThreadTally } from './call-tally.ts'
import { CycleInference } from './inferred-rtts.ts'
import { decodedCycles } from './per-cycle.ts'
import {
  type DatagramCall,
  type DecodeDatagram,
  ProtocolView,
  type ReportedRtt,
} from './protocol-view.ts'
import {
  Descriptors,
  type DescriptorTally,
  type Direction,
  noTraffic,
  Peers,
  type TrafficSum,
} from './traffic.ts'

type CallDatagrams = Pick<DatagramCall, 'socket' | 'direction' | 'messages'>

export class DataCalls {
  readonly #descriptors = new Descriptors()
  readonly #peers = new Peers()
  readonly #sent = noTraffic()
  readonly #received = noTraffic()
  readonly #receives = { calls: 0, nothing: 0 }
  readonly #protocol: ProtocolView
  readonly #inference = new CycleInference()
  /** Sockets that are known to exchange data with IP addresses. */
  readonly #ipSockets = new Set<DescriptorTally>()

  constructor(decode: DecodeDatagram, reportedRtt: ReportedRtt) {
    this.#protocol = new ProtocolView(decode, reportedRtt)
  }

  /** Returns a description of the call's messages, or an empty string if they cannot be decoded. */
  take(
    call: Syscall,
    thread: ThreadTally,
    tally: CallTally,
    workNs: number,
    waitNs: number,
  ): string {
    const datagrams = this.#countAndGetDatagrams(call, thread, tally)
    const { cycles } = thread
    if (datagrams === undefined && cycles.size === 0) return ''
    const { startNs, durationNs } = call
    const cost = { name: tally.name, workNs, waitNs }
    const endNs = startNs + durationNs
    if (datagrams !== undefined)
      return this.#protocol.datagrams({ ...datagrams, thread: cycles, cost, startNs, endNs })
    cycles.share(cost, startNs)
    return ''
  }

  /** The fields of a `SyscallReport` that are about descriptors, peers and messages. */
  report(lastNs: number) {
    const descriptors = this.#descriptors.rows()
    const peers = this.#peers.rows()
    const protocol = this.#protocol.report(lastNs)
    const decoded = decodedCycles(protocol)
    const { inferred, probeCycles } =
      decoded === undefined ? this.#inference.report() : { inferred: null, probeCycles: decoded }
    return {
      receives: { ...this.#receives },
      sent: { ...this.#sent },
      received: { ...this.#received },
      descriptors: descriptors.rows,
      peers: peers.rows,
      protocol,
      inferred,
      probeCycles,
      rest: { descriptors: descriptors.rest, peers: peers.rest },
    }
  }

  /** Counts the call for its descriptor, and returns the call's datagrams if the capture shows any. */
  #countAndGetDatagrams(
    call: Syscall,
    thread: ThreadTally,
    { nature }: CallTally,
  ): CallDatagrams | undefined {
    const fd = call.fd()
    if (fd < 0 && !nature.carries) return undefined
    const { errno, result } = call
    const socket = this.#descriptors.at(fd, call.descriptor())
    socket.calls += 1
    if (errno !== '') socket.errors += 1
    if (!nature.carries) return undefined
    const direction = nature.kind === 'send' ? 'sent' : 'received'
    if (direction === 'received') {
      this.#receives.calls += 1
      if (errno === 'EAGAIN' || errno === 'EWOULDBLOCK') this.#receives.nothing += 1
    }
    if (errno !== '' || !(result > 0)) return undefined
    if (!nature.isOfSockets && !socket.isSocket) {
      add(socket[direction], 1, 0, result)
      return undefined
    }
    const messages = call.messages()
    const bytes = nature.isBatch
      ? messages.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
      : result
    const datagrams = socket.isStream ? 0 : nature.isBatch ? result : 1
    add(socket[direction], 1, datagrams, bytes)
    add(direction === 'sent' ? this.#sent : this.#received, 1, datagrams, bytes)
    const toItself = this.#countPeers(call, socket, direction, messages)
    if (direction === 'received' && !toItself) thread.datagramsReceived += datagrams
    return messages.length === 0 || socket.isStream ? undefined : { socket, direction, messages }
  }

  /** Counts the messages per peer. Returns whether any was addressed from the socket to itself. */
  #countPeers(
    { startNs, durationNs }: Syscall,
    socket: DescriptorTally,
    direction: Direction,
    messages: readonly SyscallMessage[],
  ): boolean {
    let toItself = false
    for (const { peer, sizeBytes } of messages) {
      if (peer !== '' && peer === socket.ownAddress) {
        toItself = true
        continue
      }
      const datagrams = socket.isStream ? 0 : 1
      if (peer !== '')
        add(this.#peers.at(peer)[direction], 1 / messages.length, datagrams, sizeBytes)
      // recv() does not report a datagram's sender, so other evidence must show that this is an IP socket.
      const isIpTraffic = peer !== '' || socket.ownAddress !== '' || this.#ipSockets.has(socket)
      if (socket.isStream || !isIpTraffic || this.#protocol.hasDecoded) continue
      this.#ipSockets.add(socket)
      const atNs = direction === 'sent' ? startNs : startNs + durationNs
      this.#inference.add(socket.ownAddress, peer, direction, atNs, sizeBytes)
    }
    return toItself
  }
}

function add(sum: TrafficSum, calls: number, datagrams: number, bytes: number): void {
  sum.calls += calls
  sum.datagrams += datagrams
  sum.bytes += bytes
}
