/**
 * Adds incarnation numbers to member events from logs, which have none. Each gets the highest incarnation reported for
 * that member so far, for example by the packet observer.
 */
import type { ReceivedEvent } from './member-rows.ts'

export class Incarnations {
  readonly #newest = new Map<string, number>()

  forget(member: string): void {
    this.#newest.delete(member)
  }

  /** The same event, with an incarnation if there is any. */
  complete(event: ReceivedEvent): ReceivedEvent {
    if (event.event !== 'member') return event
    const { peer, incarnation } = event
    const newest = this.#newest.get(peer)
    if (incarnation === undefined) {
      return newest === undefined ? event : { ...event, incarnation: newest }
    }
    if (newest === undefined || newest < incarnation) this.#newest.set(peer, incarnation)
    return event
  }
}
