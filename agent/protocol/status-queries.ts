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
const OPEN_MS = 1000
/** The minimum time between two queries to the same member. */
const REPEAT_MS = 200

type Query = { readonly sequence: number; readonly askedMs: number }

export class StatusQueries {
  readonly #core: Core
  readonly #membership: Membership
  readonly #messenger: Messenger
  /** Open queries by member, the oldest first. A member has at most one. */
  readonly #open = new Map<Address, Query>()

  constructor(core: Core, membership: Membership, messenger: Messenger) {
    this.#core = core
    this.#membership = membership
    this.#messenger = messenger
  }

  ask(to: Address, nowMs: number): void {
    this.#expire(nowMs)
    const open = this.#open.get(to)
    if (open !== undefined && nowMs < open.askedMs + REPEAT_MS) return
    if (LIMITS.questions <= this.#open.size) {
      this.#core.refusals.count('questions')
      return
    }
    const sequence = open?.sequence ?? this.#core.nextSequence()
    this.#open.delete(to)
    this.#open.set(to, { sequence, askedMs: nowMs })
    this.#messenger.send(to, { kind: 'ping-req', sequence, target: to })
  }

  /** Queries a random dead or departed member for which `passes` returns true, if there is one. */
  askGone(nowMs: number, passes: (member: Member) => boolean): void {
    const member = this.#membership.list.chooseGone(passes)
    if (member !== undefined) this.ask(member.address, nowMs)
  }

  /** Returns whether an ack answers an open query, and closes that query. */
  answered(from: Address, sequence: number): boolean {
    if (this.#open.get(from)?.sequence !== sequence) return false
    return this.#open.delete(from)
  }

  #expire(nowMs: number): void {
    for (const [member, { askedMs }] of this.#open) {
      if (nowMs < askedMs + OPEN_MS) return
      this.#open.delete(member)
    }
  }
}
