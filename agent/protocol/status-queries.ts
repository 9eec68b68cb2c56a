/**
 * Status queries ask a member for its own status. The response overrides anything that other members have reported,
 * so every false update can be corrected, and an invented member is exposed by never responding.
 *
 * A query is a ping-req whose target is its own recipient. It is not a probe: failing to respond raises no suspicion.
 */
import type { Core } from './core.ts'
import { LIMITS } from './limits.ts'
import type { Member } from './member.ts'
import type { Membership } from './membership.ts'
import type { Address } from './message.ts'
import type { Messenger } from './messenger.ts'

/** How long a response is accepted. This is independent of the probe interval, because busy agents respond late. */
const RESPONSE_TIMEOUT_MS = 1000
/** The minimum time between two queries to the same member. */
const REPEAT_INTERVAL_MS = 200

type Query = { readonly sequence: number; readonly askedMs: number }

export class StatusQueries {
  readonly #core: Core
  readonly #membership: Membership
  readonly #messenger: Messenger
  /** Open queries by member, the oldest first. A member has at most one. */
  readonly #openQueries = new Map<Address, Query>()

  constructor(core: Core, membership: Membership, messenger: Messenger) {
    this.#core = core
    this.#membership = membership
    this.#messenger = messenger
  }

  ask(to: Address, nowMs: number): void {
    this.#expire(nowMs)
    const openQuery = this.#openQueries.get(to)
    if (openQuery !== undefined && nowMs < openQuery.askedMs + REPEAT_INTERVAL_MS) return
    if (LIMITS.questions <= this.#openQueries.size) {
      this.#core.refusals.count('questions')
      return
    }
    const sequence = openQuery?.sequence ?? this.#core.nextSequence()
    this.#openQueries.delete(to)
    this.#openQueries.set(to, { sequence, askedMs: nowMs })
    this.#messenger.send(to, { kind: 'ping-req', sequence, target: to })
  }

  /** Queries a random dead or departed member for which `filter` returns true, if there is one. */
  askGone(nowMs: number, filter: (member: Member) => boolean): void {
    const member = this.#membership.list.chooseGone(filter)
    if (member !== undefined) this.ask(member.address, nowMs)
  }

  /** Returns whether an ack answers an open query, and closes that query. */
  answered(from: Address, sequence: number): boolean {
    if (this.#openQueries.get(from)?.sequence !== sequence) return false
    return this.#openQueries.delete(from)
  }

  #expire(nowMs: number): void {
    for (const [member, { askedMs }] of this.#openQueries) {
      if (nowMs < askedMs + RESPONSE_TIMEOUT_MS) return
      this.#openQueries.delete(member)
    }
  }
}
