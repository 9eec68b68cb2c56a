/**
 * Indirect probes: pings members on behalf of others. The ping uses one of this agent's sequence numbers, and the ack
 * is forwarded with the requester's. If the target does not respond, the requester gets a nack (Lifeguard), which
 * shows that the relay is reachable.
 */

import type { ProtocolConfig } from './config.ts'
import type { Core } from './core.ts'
import type { Deadline } from './deadline.ts'
import { LIMITS } from './limits.ts'
import type { Membership } from './membership.ts'
import type { Address, TraceContext } from './message.ts'
import type { Messenger } from './messenger.ts'
import { randomHex } from './random-choice.ts'
import type { Timer } from './timers.ts'

type RelayedPing = {
  readonly requester: Address
  /** The requester's sequence number. */
  readonly sequence: number
  readonly target: Address
  readonly receivedMs: number
  readonly context: TraceContext | undefined
  readonly spanId: string | undefined
  sentMs: number
  nackMs: number | undefined
  timeout: Timer<Deadline> | undefined
  deadline: Timer<Deadline> | undefined
}

/** The nack is sent after this fraction of the time that remains in the requester's probe cycle. */
const NACK_SHARE = 0.8

/** The delay between receiving a ping-req and sending its nack. */
export function nackDelayMs({ probeIntervalMs, probeTimeoutMs }: ProtocolConfig): number {
  return NACK_SHARE * Math.min(probeTimeoutMs, probeIntervalMs - probeTimeoutMs)
}

export class Relaying {
  readonly #core: Core
  readonly #membership: Membership
  readonly #messenger: Messenger
  /** The relayed pings, keyed by this agent's own sequence number. */
  readonly #inFlight = new Map<number, RelayedPing>()

  constructor(core: Core, membership: Membership, messenger: Messenger) {
    this.#core = core
    this.#membership = membership
    this.#messenger = messenger
  }

  /** Whether no indirect probe is in flight. */
  get isIdle(): boolean {
    return this.#inFlight.size === 0
  }

  /**
   * Pings `target` for `requester`, but only if the target is a known member. Otherwise a peer could make this agent
   * send datagrams to arbitrary addresses.
   */
  asked(
    requester: Address,
    sequence: number,
    target: Address,
    context: TraceContext | undefined,
    nowMs: number,
  ): void {
    const { config, timers, random } = this.#core
    if (!this.#mayPing(target)) {
      if (config.nack) this.#messenger.answer(requester, { kind: 'nack', sequence })
      return
    }
    const ownSequence = this.#core.nextSequence()
    const spanId = context && randomHex(16, random)
    this.#inFlight.set(ownSequence, {
      requester,
      sequence,
      target,
      receivedMs: nowMs,
      context,
      spanId,
      sentMs: nowMs,
      nackMs: undefined,
      timeout: timers.schedule(nowMs + nackDelayMs(config), {
        kind: 'relay-timeout',
        sequence: ownSequence,
      }),
      deadline: timers.schedule(nowMs + config.probeIntervalMs, {
        kind: 'relay-deadline',
        sequence: ownSequence,
      }),
    })
    this.#messenger.answer(
      target,
      {
        kind: 'ping',
        sequence: ownSequence,
        ...(context && spanId !== undefined && { context: { ...context, spanId } }),
      },
      ownSequence,
    )
  }

  sent(ownSequence: number, atMs: number): boolean {
    const relayed = this.#inFlight.get(ownSequence)
    if (relayed === undefined) return false
    relayed.sentMs = atMs
    return true
  }

  /** Returns whether the ack answers a relayed ping; it is then passed on. */
  acked(from: Address, ownSequence: number, nowMs: number): boolean {
    const relayed = this.#inFlight.get(ownSequence)
    if (relayed === undefined || relayed.target !== from) return false
    this.#messenger.answer(relayed.requester, { kind: 'ack', sequence: relayed.sequence })
    this.#close(ownSequence, relayed, nowMs, nowMs)
    return true
  }

  timedOut(ownSequence: number, nowMs: number): void {
    const relayed = this.#inFlight.get(ownSequence)
    if (relayed === undefined || !this.#core.config.nack) return
    relayed.nackMs = nowMs
    this.#messenger.answer(relayed.requester, { kind: 'nack', sequence: relayed.sequence })
  }

  deadlineReached(ownSequence: number, nowMs: number): void {
    const relayed = this.#inFlight.get(ownSequence)
    if (relayed !== undefined) this.#close(ownSequence, relayed, nowMs, undefined)
  }

  #mayPing(target: Address): boolean {
    const member = this.#membership.list.get(target)
    if (member === undefined) return false
    const { refusals } = this.#core
    if (LIMITS.relays <= this.#inFlight.size) refusals.count('relays')
    else if (member.isVerified || member.unverifiedSends++ < LIMITS.unheard) return true
    else refusals.count('unheard')
    return false
  }

  #close(
    ownSequence: number,
    relayed: RelayedPing,
    nowMs: number,
    ackMs: number | undefined,
  ): void {
    const { requester, target, receivedMs, sentMs, nackMs, context, spanId } = relayed
    this.#inFlight.delete(ownSequence)
    this.#core.timers.cancel(relayed.timeout)
    this.#core.timers.cancel(relayed.deadline)
    this.#core.report({
      kind: 'relayed',
      requester,
      target,
      receivedMs,
      sentMs,
      ...(ackMs !== undefined && { ackMs }),
      ...(nackMs !== undefined && { nackMs }),
      endedMs: nowMs,
      ...(context && { context }),
      ...(spanId !== undefined && { spanId }),
    })
  }
}
