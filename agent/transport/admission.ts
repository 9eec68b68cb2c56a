/**
 * Limits inbound TCP streams. Unauthenticated streams never block new ones: when there are too many, the oldest is
 * closed. A member authenticates within one round trip, so the oldest is almost certainly an idle connection.
 */

export const UNAUTHENTICATED_MAX = 64
export const STREAMS_MAX = 256
export const STREAMS_PER_HOST_MAX = 64

type Stream = { readonly host: string; fail(reason: string): void }

export class Admission {
  /** Streams that have not yet proved the cluster key, the oldest first. */
  readonly #unauthenticated = new Set<Stream>()
  /** The host of each admitted stream. */
  readonly #admitted = new Map<Stream, string>()

  add(stream: Stream): void {
    const [oldest] = this.#unauthenticated
    if (this.#unauthenticated.size >= UNAUTHENTICATED_MAX) oldest?.fail('too-many-strangers')
    this.#unauthenticated.add(stream)
  }

  /** Admits a stream that has authenticated, or fails it if there are too many in total or from its host. */
  admit(stream: Stream): void {
    this.#unauthenticated.delete(stream)
    const { host } = stream
    const streamsFromHost = [...this.#admitted.values()].filter((other) => other === host).length
    if (this.#admitted.size >= STREAMS_MAX) stream.fail('too-many-streams')
    else if (streamsFromHost >= STREAMS_PER_HOST_MAX) stream.fail('too-many-streams-of-a-host')
    else this.#admitted.set(stream, host)
  }

  /** Removes a stream that has closed. */
  forget(stream: Stream): void {
    this.#unauthenticated.delete(stream)
    this.#admitted.delete(stream)
  }
}
