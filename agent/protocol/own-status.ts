/**
 * This agent's own status, incarnation and metadata. Only the agent can refute an update about itself, which it does
 * by announcing its status again with a higher incarnation.
 */
import type { Core } from './core.ts'
import type { MemberUpdate, Status } from './message.ts'
import { areFarApart, incarnationAfter, supersedes } from './precedence.ts'

export class OwnStatus {
  readonly #core: Core
  #status: Status = 'alive'
  #incarnation = 0
  #metadata: string | undefined
  /** Before the join completes, any update about this address refers to an earlier process. */
  joined: boolean

  /** `joined` is true if the agent starts with a member list and need not join. */
  constructor(core: Core, metadata: string | undefined, joined: boolean) {
    this.#core = core
    this.joined = joined
    this.#metadata = metadata
  }

  get incarnation(): number {
    return this.#incarnation
  }

  get update(): MemberUpdate {
    return {
      member: this.#core.self,
      status: this.#status,
      incarnation: this.#incarnation,
      ...(this.#metadata !== undefined && { metadata: this.#metadata }),
    }
  }

  announce(): void {
    this.#core.broadcasts.add(this.update)
  }

  setMetadata(metadata: string): void {
    this.#metadata = metadata
    this.#incarnation = incarnationAfter(this.#incarnation)
    this.announce()
  }

  leave(): void {
    this.#status = 'left'
    this.announce()
  }

  /** Handles an update about this agent, and refutes it if needed. `isJoining` marks the seed's reply to the join. */
  receive(update: MemberUpdate, isJoining: boolean, nowMs: number): void {
    if (this.#status === 'left') return
    // Only the join reply can describe an earlier process at this address, which a higher incarnation must replace.
    // From any other source, an update with the current incarnation is an echo of this agent's own announcement.
    const isEarlierProcess = isJoining && this.#incarnation <= update.incarnation
    if (!isEarlierProcess && !supersedes(update, this.update)) {
      this.#ignore(update)
      return
    }
    if (update.status !== 'alive' && this.joined) {
      this.#core.counters.selfRefutations++
      this.#core.adjustHealth(+1, nowMs)
    }
    this.#incarnation = incarnationAfter(update.incarnation)
    this.announce()
  }

  #ignore(update: MemberUpdate): void {
    const isOld = update.incarnation < this.#incarnation
    if (!isOld && areFarApart(update, this.update)) this.#core.refusals.count('incarnations')
    // This agent has already refuted the update, but the sender missed the refutation.
    const wasRefutationMissed = isOld && update.status !== 'alive'
    if (wasRefutationMissed && !this.#core.broadcasts.has(this.#core.self)) this.announce()
  }
}
