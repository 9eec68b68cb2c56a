/** A transport receiver that records every callback, and lets tests wait for them. */
import { EventEmitter, once } from 'node:events'
import type { EarlyAnswer, Receiver } from '../../agent/transport/transport.ts'

export type Told =
  | {
      readonly kind: 'datagram'
      readonly text: string
      readonly from: string
      readonly atMs: number
      readonly kernelMs: number
      readonly awakeMs: number
      readonly early: EarlyAnswer
    }
  | { readonly kind: 'sent'; readonly atMs: number }
  | {
      readonly kind: 'request'
      readonly stream: number
      readonly state: Uint8Array
    }
  | { readonly kind: 'answer'; readonly from: string; readonly state: Uint8Array }
  | { readonly kind: 'exchangeFailed'; readonly to: string; readonly reason: string }
  | { readonly kind: 'sendFailed'; readonly code: string }
  | { readonly kind: 'streamMalformed'; readonly reason: string }

export class RecordingReceiver implements Receiver {
  readonly told: Told[] = []
  readonly #news = new EventEmitter()
  /** Handles a state sync request. By default it does nothing, so the peer keeps waiting. */
  onRequest: (stream: number, state: Uint8Array) => void = () => {}
  /** Called synchronously while the transport delivers a datagram. */
  onDatagram: (text: string, from: string) => void = () => {}
  /** The fast-path hook that may answer a datagram before it is delivered. Unset by default. */
  answerEarly?: NonNullable<Receiver['answerEarly']>
  readonly #wake: () => void

  /** `wake` is called after each recorded callback, so that a native event loop can yield to the test. */
  constructor(wake: () => void = () => {}) {
    this.#wake = wake
  }

  datagram(
    bytes: Uint8Array,
    from: string,
    atMs: number,
    kernelMs: number,
    awakeMs: number,
    early: EarlyAnswer,
  ): void {
    const text = Buffer.from(bytes).toString('latin1')
    this.#tell({ kind: 'datagram', text, from, atMs, kernelMs, awakeMs, early })
    this.onDatagram(text, from)
  }

  sent(atMs: number): void {
    this.#tell({ kind: 'sent', atMs })
  }

  request(stream: number, state: Uint8Array): void {
    this.#tell({ kind: 'request', stream, state })
    this.onRequest(stream, state)
  }

  answer(from: string, state: Uint8Array): void {
    this.#tell({ kind: 'answer', from, state })
  }

  exchangeFailed(to: string, reason: string): void {
    this.#tell({ kind: 'exchangeFailed', to, reason })
  }

  sendFailed(code: string): void {
    this.#tell({ kind: 'sendFailed', code })
  }

  streamMalformed(reason: string): void {
    this.#tell({ kind: 'streamMalformed', reason })
  }

  of<Kind extends Told['kind']>(kind: Kind): Extract<Told, { kind: Kind }>[] {
    return this.told.filter((one): one is Extract<Told, { kind: Kind }> => one.kind === kind)
  }

  /** Waits until at least `count` callbacks of a kind have been recorded, and returns them all. */
  async until<Kind extends Told['kind']>(
    kind: Kind,
    count = 1,
  ): Promise<Extract<Told, { kind: Kind }>[]> {
    while (this.of(kind).length < count) await once(this.#news, 'told')
    return this.of(kind)
  }

  #tell(one: Told): void {
    this.told.push(one)
    this.#wake()
    this.#news.emit('told')
  }
}
