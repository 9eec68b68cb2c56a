/**
 * Records when each ping arrived and when its ack was sent. This is the responder's half of a round trip, which the
 * harness joins with the prober's half. The log is bounded, so a flood of pings cannot grow it.
 */
import type { AnswerRow } from '../contract.ts'
import type { Address } from '../protocol/message.ts'
import type { EarlyAnswer } from '../transport/transport.ts'
import { AddressList } from './address-list.ts'
import { nanoseconds } from './clock.ts'

const ROWS_MAX = 4096

export type Answers = {
  readonly peers: readonly Address[]
  readonly rows: readonly AnswerRow[]
}

type Ping = {
  readonly peer: Address
  readonly sequence: number
  readonly kernelMs: number
  readonly awakeMs: number
}

type Answer = { readonly ping: Ping; readonly sentMs: number }

export class AnswerLog {
  /** The ping that was received last, until the state machine has answered it. */
  #unansweredPing: Ping | undefined
  /** Pings whose acks were given to the transport and have not left yet. */
  #awaitingSend: Ping[] = []
  #answers: Answer[] = []
  /** When the last send call began. */
  #sentMs = Number.NaN

  /** Records a received ping. `early` says whether it was answered before the state machine saw it. */
  pinged(ping: Ping, early: EarlyAnswer): void {
    if (early === 'none') this.#unansweredPing = ping
    else this.#record(ping, early)
  }

  /** The state machine answers with an ack, which is about to be given to the transport. */
  answering(peer: Address, sequence: number): void {
    const ping = this.#unansweredPing
    if (ping === undefined || ping.peer !== peer || ping.sequence !== sequence) return
    this.#unansweredPing = undefined
    this.#record(ping, 'held')
  }

  /** All queued datagrams have been sent, by a call that began at `sentMs`. */
  sent(sentMs: number): void {
    this.#sentMs = sentMs
    if (this.#awaitingSend.length === 0) return
    for (const ping of this.#awaitingSend) this.#answers.push({ ping, sentMs })
    this.#awaitingSend = []
  }

  #record(ping: Ping, state: 'sent' | 'held'): void {
    if (this.#answers.length + this.#awaitingSend.length >= ROWS_MAX) return
    if (state === 'held') this.#awaitingSend.push(ping)
    else this.#answers.push({ ping, sentMs: this.#sentMs })
  }

  /** The answers since the last call; undefined when there were none. */
  take(): Answers | undefined {
    if (this.#answers.length === 0) return undefined
    const peers = new AddressList()
    const rows = this.#answers.map(({ ping, sentMs }): AnswerRow => {
      const { peer, sequence, kernelMs, awakeMs } = ping
      const index = peers.indexOf(peer)
      return [index, sequence, nanoseconds(kernelMs), nanoseconds(awakeMs), nanoseconds(sentMs)]
    })
    this.#answers = []
    return { peers: peers.all, rows }
  }
}
