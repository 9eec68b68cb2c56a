/**
 * Whether the members of a quoted command print events. All clusters of one opened subject share this, so that only the first
 * has to wait for it.
 *
 * Silence proves nothing, because a member may print `ready` long after it has bound its port. So members are only ever
 * presumed to print no events. An event ends that presumption for good, and whatever relied on it starts again.
 * A short run could end before that event, so it waits in full if the program has code for events, or if it has a gate.
 */

/** How long a member that has bound its port may print no event, before it is presumed to have none. */
export const EVENT_WAIT_MS = {
  /** For a single run or capture, which can start again. */
  short: 5000,
  /** For the trials of an experiment, which may all end before a late event. It is as long as the deadline for `ready`. */
  full: 30_000,
} as const

export class ObservedCommand {
  /** Turns every short wait for an event into the full one. */
  needsFullWait = false
  /** How long the measurement itself goes on listening for an event. The start need not wait for that time. */
  coveredMs = 0
  #hasEvents = false
  /** The longest wait for an event that has ended without one. */
  #silentMs = 0
  #misjudged = new AbortController()

  get hasEvents(): boolean {
    return this.#hasEvents
  }

  /** Whether a member has been silent for this long, and none has printed an event. */
  wasSilentFor(waitMs: number): boolean {
    return !this.#hasEvents && this.#silentMs >= waitMs
  }

  noteSilence(waitMs: number): void {
    this.#silentMs = Math.max(this.#silentMs, waitMs)
  }

  noteEvent({ wasPresumedSilent }: { readonly wasPresumedSilent: boolean }): void {
    this.#hasEvents = true
    if (!wasPresumedSilent) return
    const misjudged = this.#misjudged
    this.#misjudged = new AbortController()
    misjudged.abort(new Error('The members do print events, so they start again.'))
  }

  /** Aborted when a member that was presumed to print no events prints one. */
  get misjudged(): AbortSignal {
    return this.#misjudged.signal
  }
}
