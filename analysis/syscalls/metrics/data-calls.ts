/** Tallies the calls on file descriptors: the bytes transferred, the peers, and the protocol messages. */

import type { Syscall, SyscallMessage } from '../readers/syscall.ts'
import { InferredAckWaits } from './ack-waits.ts'
import type { CallTally, ThreadTally } from './call-tally.ts'
import { type DescriptorKind, DescriptorKinds, describedKind } from './descriptor-kinds.ts'
import { CycleInference } from './inferred-rtts.ts'
import { decodedCycles } from './per-cycle.ts'
import {
  type DatagramCall,
  type DecodeDatagram,
  ProtocolView,
  type ReportedRtt,
} from './protocol-view.ts'
import { SetUps } from './set-ups.ts'
import { StreamMessages } from './stream-messages.ts'
import {
  Descriptors,
  type DescriptorTally,
  type Direction,
  noTraffic,
  Peers,
  reported,
  type TrafficSum,
} from './traffic.ts'

/** DNS, NTP and their like also have requests and replies. Members do not listen on ports below 1024, or on that of mDNS. */
const SERVICE_PORT = /:(?:\d{1,3}|10[01]\d|102[0-3]|5353)$/

type CallDatagrams = Pick<DatagramCall, 'socket' | 'direction' | 'messages' | 'isKnownDatagram'>

export class DataCalls {
  readonly #descriptors = new Descriptors()
  readonly #peers = new Peers()
  readonly #sent = noTraffic()
  readonly #received = noTraffic()
  readonly #receives = { calls: 0, nothing: 0 }
  #emptyOfUnknown = 0
  /** perf shows calls on UDP sockets, but not their datagrams. */
  #hasUnseenDatagrams = false
  readonly #protocol: ProtocolView
  readonly #inference = new CycleInference()
  readonly #streams = new StreamMessages()
  readonly #inferredWaits = new InferredAckWaits()
  readonly #kinds = new DescriptorKinds()
  readonly #setUps = new SetUps()
  /** Sockets that have exchanged datagrams with what may be another member. */
  readonly #memberSockets = new Set<DescriptorTally>()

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
    this.#setUps.call(call, tally.nature, waitNs)
    const datagrams = this.#countAndGetDatagrams(call, thread, tally)
    const { cycles, waits } = thread
    if (datagrams === undefined && cycles.size === 0) return ''
    const { startNs, durationNs } = call
    const cost = { name: tally.name, workNs, waitNs }
    const endNs = startNs + durationNs
    if (datagrams !== undefined)
      return this.#protocol.datagrams({ ...datagrams, thread: cycles, waits, cost, startNs, endNs })
    cycles.share(cost, startNs)
    return ''
  }

  /** The fields of a `SyscallReport` that are about descriptors, peers and messages. */
  report(lastNs: number, nameOf: (tid: number) => string | null) {
    const descriptors = this.#descriptors.rows()
    const peers = this.#peers.rows()
    const protocol = this.#protocol.report(lastNs)
    const decoded = decodedCycles(protocol)
    const { inferred, probeCycles } =
      decoded === undefined ? this.#inferredCycles() : { inferred: null, probeCycles: decoded }
    const ackWaits =
      protocol === null
        ? this.#inferredWaits.report(inferred?.rtt.p50S ?? null)
        : this.#protocol.ackWaits.report()
    return {
      receives: {
        ...this.#receives,
        ...(this.#emptyOfUnknown > 0 && { nothingOfUnknown: this.#emptyOfUnknown }),
      },
      sent: reported(this.#sent),
      received: reported(this.#received),
      descriptors: descriptors.rows,
      peers: peers.rows,
      protocol,
      inferred,
      ...(ackWaits.calls.length > 0 && { ackWaits }),
      ...this.#setUps.report(nameOf),
      probeCycles,
      rest: { descriptors: descriptors.rest, peers: peers.rest },
    }
  }

  /** A member that uses datagrams probes with them, whatever else it does over TCP. */
  get #mayProbeOverTcp(): boolean {
    return this.#inference.isEmpty && !this.#protocol.hasDecoded && !this.#hasUnseenDatagrams
  }

  #inferredCycles(): ReturnType<CycleInference['report']> {
    return (this.#mayProbeOverTcp && this.#streams.report()) || this.#inference.report()
  }

  /** Counts the call for its descriptor, and returns the call's datagrams if the capture shows any. */
  #countAndGetDatagrams(
    call: Syscall,
    thread: ThreadTally,
    { nature, effect }: CallTally,
  ): CallDatagrams | undefined {
    if (effect !== 'none') this.#kinds.follow(call, effect)
    const fd = call.fd()
    if (fd < 0 && !nature.carries) return undefined
    const { errno, result } = call
    const what = call.descriptor()
    const socket = this.#descriptors.at(fd, what)
    socket.calls += 1
    if (errno !== '') socket.errors += 1
    if (!nature.carries) return undefined
    const hasData = errno === '' && result > 0
    const messages = hasData ? call.messages() : []
    // Descriptors beyond the limit share one tally, which has no description.
    const described = socket.what === what ? socket.described : describedKind(what)
    const kind = this.#kinds.kindOf(fd, described, nature.isOfSockets, messages)
    const isSocket = kind !== 'file' && kind !== 'unknown'
    const direction = nature.kind === 'send' ? 'sent' : 'received'
    const isEmpty = direction === 'received' && (errno === 'EAGAIN' || errno === 'EWOULDBLOCK')
    if (isSocket && direction === 'received') this.#receives.calls += 1
    if (isEmpty && isSocket) this.#receives.nothing += 1
    if (isEmpty && kind === 'unknown') this.#emptyOfUnknown += 1
    if (!hasData) return undefined
    const bytes = nature.isBatch
      ? messages.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
      : result
    const isKnownDatagram = kind === 'datagram'
    const datagrams = datagramsIn(kind, nature.isBatch ? result : 1)
    add(socket[direction], 1, datagrams, bytes)
    if (!isSocket) return undefined
    add(direction === 'sent' ? this.#sent : this.#received, 1, datagrams, bytes)
    if ((isKnownDatagram || mayBeTcp(kind, what)) && !messages[0]?.peer.endsWith(':53'))
      this.#setUps.message(call, direction, kind !== 'stream', nature.isBatch ? result : 1)
    this.#hasUnseenDatagrams ||= isKnownDatagram && messages.length === 0
    if (
      this.#mayProbeOverTcp &&
      mayBeTcp(kind, what) &&
      !SERVICE_PORT.test(messages[0]?.peer ?? '')
    ) {
      const atNs = direction === 'sent' ? call.startNs : call.startNs + call.durationNs
      this.#streams.add({ fd, direction, sizeBytes: bytes, atNs })
    }
    const toItself = this.#countPeers(call, thread, socket, direction, messages, kind)
    if (direction === 'received' && !toItself) thread.datagramsReceived += datagrams
    // On a socket of unknown type, a message that can be decoded is evidence in itself.
    const mayBeGossip = messages.length > 0 && (isKnownDatagram || kind === 'socket')
    return mayBeGossip ? { socket, direction, messages, isKnownDatagram } : undefined
  }

  /** Counts the messages per peer. Returns whether any was addressed from the socket to itself. */
  #countPeers(
    { startNs, durationNs }: Syscall,
    { waits }: ThreadTally,
    socket: DescriptorTally,
    direction: Direction,
    messages: readonly SyscallMessage[],
    kind: DescriptorKind,
  ): boolean {
    let toItself = false
    for (const message of messages) {
      const { peer, sizeBytes } = message
      if (peer !== '' && peer === socket.ownAddress) {
        toItself = true
        continue
      }
      if (peer !== '')
        add(this.#peers.at(peer)[direction], 1 / messages.length, datagramsIn(kind, 1), sizeBytes)
      if (kind !== 'datagram' || this.#protocol.hasDecoded || SERVICE_PORT.test(peer)) continue
      if (peer !== '') this.#memberSockets.add(socket)
      // recv() does not report a datagram's sender, so the socket's other datagrams must show what it is for.
      else if (socket.ownAddress === '' && !this.#memberSockets.has(socket)) continue
      const atNs = direction === 'sent' ? startNs : startNs + durationNs
      this.#inferredWaits[direction](peer, { waits, atNs })
      this.#inference.add(socket.ownAddress, message, direction, atNs)
    }
    return toItself
  }
}

/** bpftrace and perf do not describe the sockets that are opened during a trace. */
function mayBeTcp(kind: DescriptorKind, description: string): boolean {
  return description === '' ? kind === 'stream' || kind === 'socket' : description.startsWith('TCP')
}

/** NaN if the descriptor may or may not be a UDP socket, so that every sum with it is unknown too. */
function datagramsIn(kind: DescriptorKind, messages: number): number {
  if (kind === 'socket' || kind === 'unknown') return Number.NaN
  return kind === 'datagram' ? messages : 0
}

function add(sum: TrafficSum, calls: number, datagrams: number, bytes: number): void {
  sum.calls += calls
  sum.datagrams += datagrams
  sum.bytes += bytes
}
