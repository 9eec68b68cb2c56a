/**
 * The witness check runs after a suspicion times out and before the suspect is declared dead. Most false positives are
 * declared by an agent that cannot receive the suspect's refutation, so this agent first proves that it can receive
 * messages from other members.
 *
 * The check consists of quick rounds. In each round the agent queries the suspect, and asks a third member, the
 * witness, to ping the suspect. An answer from the suspect refutes the suspicion, and `witnessCount` prompt nacks from
 * witnesses confirm it. An agent that gets neither may itself be isolated: after `isolationMs` it marks the suspect
 * dead in its own member list, but does not gossip the death.
 */
import type { Core } from './core.ts'
import { asUpdate, type Member } from './member.ts'
import type { Membership } from './membership.ts'
import type { Address } from './message.ts'
import { ISOLATION_MS } from './presets.ts'
import type { WitnessCheck } from './suspicion.ts'
import type { TcpPings } from './tcp-pings.ts'

export const ROUNDS_PER_INTERVAL = 20
/** The limit on rounds per probe interval, over all checks. At the limit, as after a mass failure, checks wait. */
const RECENT_ROUNDS_MAX = 256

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
  readonly #recentRounds = new Map<number, Round>()

  constructor(core: Core, membership: Membership, tcpPings: TcpPings) {
    this.#core = core
    this.#membership = membership
    this.#tcpPings = tcpPings
  }

  /** Handles a suspicion's timer, which fires at the suspicion timeout and then before each round of the check. */
  onSuspicionTimer(address: Address, incarnation: number, nowMs: number): void {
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
    const witness = this.#chooseWitness(member)
    // If no member can act as a witness, the check ends after one probe interval.
    if ((witness === undefined ? probeIntervalMs : isolationMs) <= check.waitedMs) {
      this.#membership.suspicionExpired(address, incarnation, nowMs, 'locally')
      return
    }
    // Rounds are quick while nacks keep arriving. Otherwise there is one round per probe interval.
    const hasRecentNack = nowMs - check.lastNackMs < probeIntervalMs
    const waitMs = hasRecentNack ? probeIntervalMs / ROUNDS_PER_INTERVAL : probeIntervalMs
    this.#expireRounds(nowMs)
    if (this.#recentRounds.size < RECENT_ROUNDS_MAX) {
      this.#startRound(member, witness, check, nowMs)
      check.waitedMs += waitMs
    }
    suspicion.timer = timers.schedule(nowMs + waitMs, {
      kind: 'suspicion',
      member: address,
      incarnation,
    })
  }

  /** Counts an ack or nack, and confirms the suspicion after enough nacks. Returns whether it matches a recent round. */
  answered(from: Address, kind: 'ack' | 'nack', sequence: number, nowMs: number): boolean {
    this.#expireRounds(nowMs)
    const round = this.#recentRounds.get(sequence)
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

  #chooseWitness({ address }: Member): Address | undefined {
    const { list } = this.#membership
    // An isolated agent suspects every other member, so it has to choose a suspect as its witness.
    const status = list.counts.alive === 0 ? 'suspect' : 'alive'
    return list.choose(1, (other) => other.status === status && other.address !== address)[0]
      ?.address
  }

  #startRound(
    member: Member,
    witness: Address | undefined,
    check: WitnessCheck,
    nowMs: number,
  ): void {
    const { address, incarnation, suspicion } = member
    const sequence = this.#core.nextSequence()
    this.#recentRounds.set(sequence, {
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
    // Nothing is sent directly to an unverified suspect, because its address may be forged.
    if (!member.isVerified) return
    this.#core.effect({ kind: 'send', to: address, message })
    // The first round includes a TCP ping. That ping may be lost, so every second round repeats it until the state of
    // the suspect's port is known.
    const isPortUnknown = suspicion?.port === undefined
    if (round !== 0 && !(isPortUnknown && round % 2 === 0)) return
    const untilMs = nowMs + this.#core.config.probeIntervalMs
    this.#tcpPings.send(member, nowMs, untilMs, ({ connectedMs }, atMs) => {
      if (connectedMs !== undefined) this.#membership.portOpen(address, incarnation, atMs)
    })
  }

  #expireRounds(nowMs: number): void {
    for (const [sequence, { sentMs }] of this.#recentRounds) {
      if (nowMs < sentMs + this.#core.config.probeIntervalMs) return
      this.#recentRounds.delete(sequence)
    }
  }
}
