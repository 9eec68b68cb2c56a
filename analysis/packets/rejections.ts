/**
 * Finds members that cannot accept each other's traffic. A different key or label alone is not enough: during a key
 * rotation or a label migration, members accept both.
 */
import type { Connection } from '../readers/decoders/connections.ts'
import type { Decoded } from '../readers/decoders/decoder.ts'
import type { MemberState } from '../readers/memberlist/stream.ts'
import type { Sighting } from '../readers/packets/packet.ts'
import { Queue } from '../readers/packets/queue.ts'
import { RecentMap } from '../readers/packets/recent-map.ts'
import { type Evidence, type EvidenceSink, MEMBERS_MAX } from './evidence.ts'

type Reason = Extract<Evidence, { kind: 'rejection' }>['reason']
type Envelope = Pick<Decoded, 'label' | 'encryption'>
/** A sender's current label and encryption. `mismatches` and `isAccepted` are reset when either changes. */
type Sender = Envelope & { mismatches: number; isAccepted: boolean }
type Mismatch = {
  readonly from: string
  readonly to: string
  readonly sender: Sender
  readonly timing: Sighting
}

/** Time for an ack to show that the receiver accepts the sender after all. */
const WAIT_NS = 10e9
const MISMATCHES_MIN = 3
const PENDING_MAX = 10_000
/** An encrypted error message is shorter than this, and a member list is longer. */
const ERROR_BYTES_MAX = 150

export class Rejections {
  readonly #report: EvidenceSink
  readonly #senders = new RecentMap<string, Sender>(MEMBERS_MAX)
  readonly #pending = new Queue<Mismatch>()

  constructor(report: EvidenceSink) {
    this.#report = report
  }

  /** `isReply`: the datagram answers a ping, so the two members understand each other. */
  datagram(from: string, to: string, decoded: Decoded, isReply: boolean, timing: Sighting): void {
    let sender = this.#senders.get(from)
    if (sender === undefined || difference(sender, decoded) !== undefined) {
      const { label, encryption } = decoded
      sender = this.#senders.set(from, { label, encryption, mismatches: 0, isAccepted: false })
    }
    const receiver = this.#senders.get(to)
    if (receiver === undefined || difference(sender, receiver) === undefined) return
    if (isReply) {
      sender.isAccepted = true
      receiver.isAccepted = true
    } else if (receiver.encryption !== 'undecryptable' && this.#pending.length < PENDING_MAX) {
      sender.mismatches += 1
      this.#pending.push({ from, to, sender, timing })
    }
  }

  advance(nowNs: number): void {
    for (let next = this.#pending.first; next !== undefined; next = this.#pending.first) {
      const { from, to, sender, timing } = next
      if (nowNs - timing.sentNs < WAIT_NS) return
      this.#pending.dropFirst()
      if (sender.isAccepted || sender.mismatches < MISMATCHES_MIN) continue
      const reason = difference(sender, this.#senders.get(to) ?? sender)
      if (reason) this.#report({ kind: 'rejection', observer: to, subject: from, reason }, timing)
    }
  }

  /** Returns whether the server rejected the client. */
  connection(connection: Connection, client: string, server: string): boolean {
    const reason = streamRejection(connection, this.#senders.get(server))
    if (reason)
      this.#report(
        { kind: 'rejection', observer: server, subject: client, reason },
        connection.opened,
      )
    return reason !== undefined
  }
}

function difference(one: Envelope, other: Envelope): Reason | undefined {
  if (one.encryption === 'tls') return 'tls'
  if (one.label !== other.label) return 'label'
  return one.encryption === other.encryption ? undefined : 'key'
}

function streamRejection(
  { client, server }: Connection,
  expected: Envelope | undefined,
): Reason | undefined {
  if (client.decoded === undefined || client.decoded.framedBy !== undefined) return undefined
  const [request] = client.decoded.messages
  const reply = server.decoded?.messages[0]
  if (reply?.kind === 'error') {
    if (client.decoded.encryption === 'tls') return 'tls'
    return /crypt/i.test(reply.text) ? 'key' : undefined
  }
  if (request?.kind === 'state-sync') {
    if (reply?.kind === 'state-sync') return incompatibility([...request.members, ...reply.members])
    if (server.decoded?.encryption === 'undecryptable' && server.stream.sent < ERROR_BYTES_MAX)
      return 'key'
  }
  const isHungUp =
    server.stream.sent === 0 && (server.closedNs ?? Infinity) < (client.closedNs ?? Infinity)
  const reason = isHungUp && expected ? difference(client.decoded, expected) : undefined
  // A wrong key would get an error reply, so it does not explain a connection that was closed without one.
  return reason === 'key' ? undefined : reason
}

/**
 * Returns why two member lists cannot be merged, if so. The server sends its state before it checks the client's, so a
 * failed merge can be detected only by comparing the lists.
 */
function incompatibility(members: readonly MemberState[]): Reason | undefined {
  const alive = members.filter(({ status }) => status === 'alive')
  // Consul's WAN pool spans datacenters, and its names end in the datacenter.
  const lanMembers = alive.filter(
    ({ name, datacenter }) => datacenter && !name.endsWith(`.${datacenter}`),
  )
  if (new Set(lanMembers.map(({ datacenter }) => datacenter)).size > 1) return 'datacenter'
  const versions = alive.map((member) => member.versions).filter(({ length }) => length === 6)
  const hasVersionClash = (at: number): boolean => {
    const lowest = versions.reduce((most, each) => Math.max(most, each[at] ?? 0), 0)
    const highest = versions.reduce((least, each) => Math.min(least, each[at + 1] ?? 0), 255)
    return versions.map((each) => each[at + 2] ?? 0).some((used) => used < lowest || used > highest)
  }
  return hasVersionClash(0) || hasVersionClash(3) ? 'version' : undefined
}
