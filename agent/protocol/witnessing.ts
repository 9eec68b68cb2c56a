/**
 * The witness check runs after a suspicion times out and before the suspect is declared dead. Most false positives come
 * from a member that cannot receive the refutation, so the agent first proves that it can receive from others.
 *
 * In quick rounds it queries the suspect, and asks a third member, the witness, to ping it. An answer from the suspect
 * refutes the suspicion. Enough prompt nacks from witnesses confirm it. An agent that gets neither may be isolated
 * itself: after `isolationMs` it declares the death, but does not gossip it.
 */
import type { Core } from './core.ts'
import { asUpdate, type Member } from './member.ts'
import type { Membership } from './membership.ts'
import type { Address } from './message.ts'
import { ISOLATION_MS } from './presets.ts'
import type { WitnessCheck } from './suspicion.ts'
import type { TcpPings } from './tcp-pings.ts'

export const ROUNDS_PER_INTERVAL = 20
/** Rounds of all checks in one probe interval. Beyond this, as after a mass failure, checks wait. */
const ROUNDS_MAX = 256

type Round = {
  readonly suspect: Address
  readonly witness: Address | undefined
  readonly check: WitnessCheck
  readonly sentMs: number
  isAnswered: boolean
}

export class Witnessing {
  readonly #core: Core
  readonly #membership: Membership
  readonly #tcpPings: TcpPings
  /** The rounds of the last probe interval by sequence number, the oldest first. */
  readonly #rounds = new Map<number, Round>()

  constructor(core: Core, membership: Membership, tcpPings: TcpPings) {
    this.#core = core
    this.#membership = membership
    this.#tcpPings = tcpPings
  }

  /** A suspicion's timer has fired: for its timeout, or for the next round of its check. */
  due(address: Address, incarnation: number, nowMs: number): void {
    const member = this.#membership.list.get(address)
    const suspicion = member?.suspicion
    if (member?.incarnation !== incarnation || suspicion === undefined) return
    const { config, timers } = this.#core
    const { probeIntervalMs, witnessCount = 0, isolationMs = ISOLATION_MS } = config
    if (witnessCount === 0) {
      this.#membership.suspicionExpired(address, incarnation, nowMs)
      return
    }
    suspicion.check ??= { startedMs: nowMs, rounds: 0, nacks: 0, waitedMs: 0, lastNackMs: nowMs }
    const { check } = suspicion
    const witness = this.#witnessFor(member)
    if ((witness === undefined ? probeIntervalMs : isolationMs) <= check.waitedMs) {
      this.#membership.suspicionExpired(address, incarnation, nowMs, 'locally')
      return
    }
    const isReceiving = nowMs - check.lastNackMs < probeIntervalMs
    const waitMs = isReceiving ? probeIntervalMs / ROUNDS_PER_INTERVAL : probeIntervalMs
    this.#expireRounds(nowMs)
    if (this.#rounds.size < ROUNDS_MAX) {
      this.#ask(member, witness, check, nowMs)
      check.waitedMs += waitMs
    }
    suspicion.timer = timers.schedule(nowMs + waitMs, {
      kind: 'suspicion',
      member: address,
      incarnation,
    })
  }

  /** Returns whether an ack or nack answers a recent round. */
  answered(from: Address, kind: 'ack' | 'nack', sequence: number, nowMs: number): boolean {
    this.#expireRounds(nowMs)
    const round = this.#rounds.get(sequence)
    if (round === undefined || (from !== round.suspect && from !== round.witness)) return false
    const { check } = round
    if (kind === 'ack') check.nacks = 0
    else if (from === round.witness && !round.isAnswered) {
      check.nacks++
      check.lastNackMs = nowMs
    }
    round.isAnswered = true
    const member = this.#membership.list.get(round.suspect)
    const isConfirmed = (this.#core.config.witnessCount ?? 0) <= check.nacks
    if (isConfirmed && member?.suspicion?.check === check) {
      this.#membership.suspicionExpired(member.address, member.incarnation, nowMs)
    }
    return true
  }

  #witnessFor({ address }: Member): Address | undefined {
    const { list } = this.#membership
    // To an isolated agent, all others are suspect.
    const status = list.counts.alive === 0 ? 'suspect' : 'alive'
    return list.choose(1, (other) => other.status === status && other.address !== address)[0]
      ?.address
  }

  #ask(member: Member, witness: Address | undefined, check: WitnessCheck, nowMs: number): void {
    const { address, incarnation, suspicion } = member
    const sequence = this.#core.nextSequence()
    this.#rounds.set(sequence, {
      suspect: address,
      witness,
      check,
      sentMs: nowMs,
      isAnswered: false,
    })
    const updates = [asUpdate(member)]
    const message = { kind: 'ping-req', sequence, target: address, updates } as const
    if (witness !== undefined) this.#core.effect({ kind: 'send', to: witness, message })
    const round = check.rounds++
    // An unverified member's address may be forged.
    if (!member.isVerified) return
    this.#core.effect({ kind: 'send', to: address, message })
    // While nothing is known about the port, packet loss may be the reason.
    const isPortUnknown = suspicion?.port === undefined
    if (round !== 0 && !(isPortUnknown && round % 2 === 0)) return
    const untilMs = nowMs + this.#core.config.probeIntervalMs
    this.#tcpPings.send(member, nowMs, untilMs, ({ connectedMs }, atMs) => {
      if (connectedMs !== undefined) this.#membership.portOpen(address, incarnation, atMs)
    })
  }

  #expireRounds(nowMs: number): void {
    for (const [sequence, { sentMs }] of this.#rounds) {
      if (nowMs < sentMs + this.#core.config.probeIntervalMs) return
      this.#rounds.delete(sequence)
    }
  }
}
