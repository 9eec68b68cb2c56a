/**
 * The peers and the clock around a virtual member. The peers answer it by themselves, and send everything else when a
 * phase says so. `PeerScript` draws its traffic at random instead, so its amount would differ between seeds.
 */
import type { Address, MemberUpdate, Message } from '../../../../agent/protocol/message.ts'
import type { Random } from '../../../../agent/protocol/random-choice.ts'
import { Timers } from '../../../../agent/protocol/timers.ts'
import type { ClusterKeys } from '../../../../agent/wire/cluster-keys.ts'
import type { Decoded } from '../../../../agent/wire/decoded.ts'
import { hostOf } from '../../../../analysis/readers/packets/address.ts'
import { addressBytes, peerHost } from '../../../network/lan.ts'
import type { Step } from './job.ts'
import type { Build } from './load-build.ts'
import {
  CLUSTER_NAME,
  type Listener,
  MEMBER_ADDRESS,
  PORT,
  type VirtualMember,
} from './virtual-member.ts'

/** Below the shortest probe timeout. */
const RTT_MS = 0.0625
const NO_BYTES = new Uint8Array()

export class Peers implements Listener {
  /** The current status of each running peer. */
  readonly running = new Map<Address, MemberUpdate>()
  /** The sequence numbers of the pings that the member has not answered. */
  readonly unanswered = new Set<number>()
  /** Every value of the member's metadata that a peer has heard. */
  readonly heardMetadata = new Set<string | undefined>()
  /** What the member has sent so far. */
  readonly heard = { probes: 0, updates: 0, syncedMembers: 0 }
  readonly #build: Build
  readonly #member: VirtualMember
  readonly #random: Random
  readonly #keys: ClusterKeys
  readonly #buffer = new Uint8Array(2 ** 16)
  readonly #replies = new Timers<() => void>()
  #steps: Step[] = []
  #nowMs = 0
  #created = 0
  #sequence = 0

  constructor(build: Build, member: VirtualMember, random: Random) {
    this.#build = build
    this.#member = member
    this.#random = random
    this.#keys = build.clusterKeys(CLUSTER_NAME, undefined)
    member.listener = this
  }

  /** Returns the member's inputs since the last call. */
  takeSteps(): Step[] {
    const steps = this.#steps
    this.#steps = []
    return steps
  }

  /** Starts peers at new addresses. The member is not told. */
  create(count: number): MemberUpdate[] {
    return Array.from({ length: count }, () => {
      const member = `${peerHost(this.#created++)}:${PORT}`
      const update: MemberUpdate = { member, status: 'alive', incarnation: 1 }
      this.running.set(member, update)
      return update
    })
  }

  /** A random running peer, from the given share of them that started first. */
  anyone(oldestShare = 1): Address {
    const addresses = [...this.running.keys()]
    return addresses[Math.floor(this.#random() * oldestShare * addresses.length)] ?? ''
  }

  /** Lets time pass, and delivers the timers and replies that are due in it. */
  advance(durationMs: number): void {
    const untilMs = this.#nowMs + durationMs
    for (;;) {
      const dueMs = Math.min(this.#member.dueMs, this.#replies.nextMs())
      if (dueMs > untilMs) break
      this.#nowMs = Math.max(this.#nowMs, dueMs)
      const reply = this.#replies.takeDue(this.#nowMs)
      if (reply === undefined) this.feed('wake')
      else reply()
    }
    this.#nowMs = untilMs
  }

  feed(kind: Step['kind'], text = '', bytes: Uint8Array = NO_BYTES): void {
    const isFast = kind === 'fast-datagram'
    const host = isFast ? Buffer.from(addressBytes(hostOf(text))).readInt32BE() : 0
    const step = { kind, atMs: this.#nowMs, text, host, bytes }
    this.#steps.push(step)
    this.#member.take(step)
  }

  gossip(from: Address, updates: readonly MemberUpdate[]): void {
    this.feed('datagram', from, this.#encode(from, { kind: 'gossip', updates }))
  }

  /** Pings alternate between the paths of the two transports. */
  ping(): void {
    const from = this.anyone()
    const sequence = ++this.#sequence
    this.unanswered.add(sequence)
    const bytes = this.#encode(from, { kind: 'ping', sequence, updates: [] })
    this.feed(sequence % 2 === 0 ? 'fast-datagram' : 'datagram', from, bytes)
  }

  /** Asks the member to probe one peer for another. */
  requestRelay(): void {
    const [from, target] = [this.anyone(), this.anyone()]
    const request: Message = { kind: 'ping-req', sequence: ++this.#sequence, target, updates: [] }
    this.feed('datagram', from, this.#encode(from, request))
    this.advance(2 * RTT_MS)
  }

  sync(): void {
    this.feed('sync-request', '', this.#stateOf(this.anyone()))
  }

  datagram(bytes: Uint8Array, to: Address): void {
    const message = decodedValue(
      this.#build.decodeMessage(bytes, MEMBER_ADDRESS, this.#keys.datagrams),
    )
    const peer = this.running.get(to)
    if (peer === undefined) return
    this.heard.updates += message.updates.length
    for (const { member, metadata } of message.updates) {
      if (member === MEMBER_ADDRESS) this.heardMetadata.add(metadata)
    }
    if (message.kind === 'ack') {
      this.unanswered.delete(message.sequence)
    } else if (message.kind === 'ping') {
      this.heard.probes++
      this.#reply(to, { kind: 'ack', sequence: message.sequence, updates: [] })
    } else if (message.kind === 'ping-req') {
      const kind = this.running.has(message.target) ? 'ack' : 'nack'
      // A request to probe the relay itself asks for its status.
      const updates = message.target === to ? [peer] : []
      this.#reply(to, { kind, sequence: message.sequence, updates })
    }
  }

  syncRequest(_state: Uint8Array, to: Address): void {
    this.#replies.schedule(this.#nowMs + RTT_MS, () => {
      if (this.running.has(to)) this.feed('sync-answer', to, this.#stateOf(to))
      else this.feed('sync-failure', to)
    })
  }

  syncAnswer(state: Uint8Array): void {
    const { members } = decodedValue(this.#build.decodeState(state))
    this.heard.syncedMembers += members.filter(({ member }) => this.running.has(member)).length
  }

  #reply(from: Address, message: Message): void {
    const bytes = this.#encode(from, message)
    this.#replies.schedule(this.#nowMs + RTT_MS, () => this.feed('datagram', from, bytes))
  }

  #encode(from: Address, message: Message): Uint8Array {
    const sizeBytes = this.#build.encodeMessage(message, this.#keys.datagrams, this.#buffer, from)
    return this.#buffer.slice(0, sizeBytes)
  }

  /** A state sync lists its sender first. */
  #stateOf(sender: Address): Uint8Array {
    const all = [...this.running.values()]
    const own = all.filter(({ member }) => member === sender)
    const others = all.filter(({ member }) => member !== sender)
    return this.#build.encodeState([...own, ...others], sender)
  }
}

function decodedValue<Value>(decoded: Decoded<Value>): Value {
  if (decoded.ok) return decoded.value
  throw new Error(`the scripted peers cannot read its messages (${decoded.problem.kind})`)
}
