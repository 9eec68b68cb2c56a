/** Acks pings. If a ping carries trace context, also reports when its ack was sent, so that it can become a span. */
import type { Core } from './core.ts'
import type { AnsweredEvent, Arrival } from './event.ts'
import type { Address, TraceContext } from './message.ts'
import type { Messenger } from './messenger.ts'

export class Answering {
  readonly #core: Core
  readonly #messenger: Messenger
  /** Acks whose send time the runtime has yet to report, by `sendId`. There is rarely more than one. */
  readonly #awaitingSendTime = new Map<number, Omit<AnsweredEvent, 'kind' | 'sentMs'>>()

  constructor(core: Core, messenger: Messenger) {
    this.#core = core
    this.#messenger = messenger
  }

  pinged(
    from: Address,
    ping: { readonly sequence: number; readonly context?: TraceContext },
    arrival: Arrival | undefined,
    nowMs: number,
  ): void {
    const { sequence, context } = ping
    if (context === undefined) {
      this.#messenger.answer(from, { kind: 'ack', sequence })
      return
    }
    const sendId = this.#core.nextSequence()
    this.#awaitingSendTime.set(sendId, {
      from,
      receivedMs: nowMs,
      context,
      ...(arrival && { arrival }),
    })
    this.#messenger.answer(from, { kind: 'ack', sequence }, sendId)
  }

  sent(sendId: number, atMs: number): void {
    const answer = this.#awaitingSendTime.get(sendId)
    if (answer === undefined) return
    this.#awaitingSendTime.delete(sendId)
    this.#core.report({ kind: 'answered', ...answer, sentMs: atMs })
  }
}
