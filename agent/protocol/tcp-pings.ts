/**
 * Pings over TCP. Besides reaching a member whose UDP is blocked, they show what its kernel knows: a paused process
 * still accepts connections, and the ports of a killed one are closed.
 *
 * A TCP ping is a state sync whose only entry is about its receiver. The receiver can therefore refute a suspicion in
 * its answer, and an agent that predates TCP pings answers too, with its whole member list.
 */
import type { Core } from './core.ts'
import type { Deadline } from './deadline.ts'
import type { TcpAttempt } from './event.ts'
import type { TcpPingStep } from './input.ts'
import { asUpdate, type Member } from './member.ts'
import type { Address, MemberUpdate } from './message.ts'
import type { Timer } from './timers.ts'
import type { UpdateFilter } from './update-filter.ts'

/** The limit on concurrent connections. A probe cycle that finds them all in use skips its TCP ping. */
export const TCP_PINGS_MAX = 64

type PendingPing = {
  readonly target: Address
  readonly attempt: { -readonly [Key in keyof TcpAttempt]: TcpAttempt[Key] }
  readonly onChange: (attempt: TcpAttempt, nowMs: number) => void
  readonly timer: Timer<Deadline>
}

export class TcpPings {
  readonly #core: Core
  readonly #updateFilter: UpdateFilter
  readonly #pending = new Map<number, PendingPing>()

  constructor(core: Core, updateFilter: UpdateFilter) {
    this.#core = core
    this.#updateFilter = updateFilter
  }

  /** Returns the attempt, which is updated until `untilMs`; undefined if TCP pings are off or at their limit. */
  send(
    member: Member,
    nowMs: number,
    untilMs: number,
    onChange: PendingPing['onChange'],
  ): TcpAttempt | undefined {
    const { config, timers } = this.#core
    if (!config.tcpPing || TCP_PINGS_MAX <= this.#pending.size) return undefined
    const id = this.#core.nextSequence()
    const attempt = { sentMs: nowMs }
    const timer = timers.schedule(untilMs, { kind: 'tcp-ping-deadline', id })
    this.#pending.set(id, { target: member.address, attempt, onChange, timer })
    this.#core.effect({
      kind: 'tcp-ping',
      id,
      to: member.address,
      members: [asUpdate(member)],
      checksUdpPort: config.trustClosedPort === true,
    })
    return attempt
  }

  progressed(id: number, step: TcpPingStep, nowMs: number): void {
    const pending = this.#pending.get(id)
    if (pending === undefined) return
    const { attempt } = pending
    if (step === 'connected') attempt.connectedMs = nowMs
    else {
      attempt.result = step
      attempt.endedMs = nowMs
      // After a refused connection the ping stays open, because the result of the UDP port check may still arrive.
      if (step !== 'refused') this.end(id)
    }
    pending.onChange(attempt, nowMs)
  }

  answered(id: number, from: Address, members: readonly MemberUpdate[], nowMs: number): void {
    const pending = this.#pending.get(id)
    if (pending === undefined) return
    // A load balancer may have passed the connection to another member.
    const isTarget = from === pending.target
    pending.attempt.result = isTarget ? 'ack' : 'failed'
    pending.attempt.endedMs = nowMs
    this.end(id)
    if (isTarget) this.#updateFilter.answered(from, members, nowMs)
    pending.onChange(pending.attempt, nowMs)
  }

  end(id: number): void {
    const pending = this.#pending.get(id)
    if (pending === undefined) return
    this.#pending.delete(id)
    this.#core.timers.cancel(pending.timer)
    this.#core.effect({ kind: 'tcp-ping-end', id })
  }
}
