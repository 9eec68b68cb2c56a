/**
 * Pings members on behalf of others. The ping has a sequence number of this agent's
 * own; the ack is passed on under the requester's. If the target is silent, the
 * requester gets a nack (Lifeguard), so that it knows this relay works.
 */

import { randomHex } from './chance.ts'
import type { ProtocolConfig } from './config.ts'
import type { Core } from './core.ts'
import type { Deadline } from './deadline.ts'
import { LIMITS } from './limits.ts'
import type { Membership } from './membership.ts'
import type { Address, TraceContext } from './message.ts'
import type { Messenger } from './messenger.ts'
import type { Timer } from './timers.ts'

type RelayedPing = {
  readonly requester: Address
  /** The requester's. */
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

/** The nack is sent after this share of the time that the requester still has when it asks. */
const NACK_SHARE = 0.8

/** From a ping-req to its nack. */
export function nackDelayMs({ probeIntervalMs, probeTimeoutMs }: ProtocolConfig): number {
  return NACK_SHARE * Math.min(probeTimeoutMs, probeIntervalMs - probeTimeoutMs)
}

export class Relaying {
  readonly #core: Core
  readonly #membership: Membership
  readonly #messenger: Messenger
  /** By this agent's own sequence number. */
  readonly #open = new Map<number, RelayedPing>()

  constructor(core: Core, membership: Membership, messenger: Messenger) {
    this.#core = core
    this.#membership = membership
    this.#messenger = messenger
  }

  /** Whether nobody waits for this agent's word about another. */
  get isIdle(): boolean {
    return this.#open.size === 0
  }

  /**
   * Pings `target` for `requester`, but only if it is a member: otherwise anybody could use this agent to
   * send datagrams wherever they like.
   */
  asked(
    requester: Address,
    sequence: number,
    target: Address,
    context: TraceContext | undefined,
    nowMs: number,
  ): void {
    const { config, timers, random } = this.#core
    if (!this.#isWilling(target)) {
      if (config.nack) this.#messenger.answer(requester, { kind: 'nack', sequence })
      return
    }
    const own = this.#core.nextSequence()
    const spanId = context && randomHex(16, random)
    this.#open.set(own, {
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
        sequence: own,
      }),
      deadline: timers.schedule(nowMs + config.probeIntervalMs, {
        kind: 'relay-deadline',
        sequence: own,
      }),
    })
    this.#messenger.answer(
      target,
      {
        kind: 'ping',
        sequence: own,
        ...(context && spanId !== undefined && { context: { ...context, spanId } }),
      },
      own,
    )
  }

  sent(own: number, atMs: number): boolean {
    const relayed = this.#open.get(own)
    if (relayed === undefined) return false
    relayed.sentMs = atMs
    return true
  }

  /** Returns whether the ack answers a relayed ping; it is then passed on. */
  acked(from: Address, own: number, nowMs: number): boolean {
    const relayed = this.#open.get(own)
    if (relayed === undefined || relayed.target !== from) return false
    this.#messenger.answer(relayed.requester, { kind: 'ack', sequence: relayed.sequence })
    this.#close(own, relayed, nowMs, nowMs)
    return true
  }

  timedOut(own: number, nowMs: number): void {
    const relayed = this.#open.get(own)
    if (relayed === undefined || !this.#core.config.nack) return
    relayed.nackMs = nowMs
    this.#messenger.answer(relayed.requester, { kind: 'nack', sequence: relayed.sequence })
  }

  deadlineReached(own: number, nowMs: number): void {
    const relayed = this.#open.get(own)
    if (relayed !== undefined) this.#close(own, relayed, nowMs, undefined)
  }

  #isWilling(target: Address): boolean {
    const member = this.#membership.list.get(target)
    if (member === undefined) return false
    const { refusals } = this.#core
    if (LIMITS.relays <= this.#open.size) refusals.count('relays')
    else if (member.hasSpoken || member.unheard++ < LIMITS.unheard) return true
    else refusals.count('unheard')
    return false
  }

  #close(own: number, relayed: RelayedPing, nowMs: number, ackMs: number | undefined): void {
    const { requester, target, receivedMs, sentMs, nackMs, context, spanId } = relayed
    this.#open.delete(own)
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
