/**
 * What a quoted command does not say, and its members have to show: whether they print events, and a port that is fixed
 * in the program. All clusters of one opened subject share this, so that only the first has to wait for it.
 *
 * Silence proves nothing, because a member may print `ready` long after it has bound its port. So members are only ever
 * presumed to print no events. An event ends that presumption for good, and whatever relied on it starts again.
 */

/** How long a member that has bound its port may print no event, before it is presumed to have none. */
export const EVENT_WAIT_MS = {
  /** For a single run or capture, which can start again. */
  short: 5000,
  /** For the trials of an experiment, which may all end before a late event. It is as long as the deadline for `ready`. */
  full: 30_000,
} as const

export class ObservedCommand {
  /** The port on which the members of a command without a port listen. */
  port: number | undefined
  #hasEvents = false
  /** The longest wait for an event that has ended without one. */
  #silentMs = 0
  readonly #misjudged = new AbortController()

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
    if (wasPresumedSilent) this.#misjudged.abort()
  }

  /** Aborted when a member that was presumed silent prints an event. Undefined once that cannot happen any more. */
  get misjudged(): AbortSignal | undefined {
    return this.#hasEvents ? undefined : this.#misjudged.signal
  }
}

type Program = {
  readonly observed?: ObservedCommand | undefined
  readonly port?: number | 'unknown' | undefined
}

/** The port that all members have, if the program dictates it and it is known by now. */
export function fixedPortOf({ port, observed }: Program): number | undefined {
  return port === 'unknown' ? observed?.port : port
}

/** Makes a second attempt if a late event cut the first one short. `attempt` must throw once `misjudged` is aborted. */
export async function repeatAfterLateEvent<Result>(
  { observed }: Program,
  attempt: (misjudged: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const never = new AbortController().signal
  const misjudged = observed?.misjudged ?? never
  try {
    return await attempt(misjudged)
  } catch (error) {
    if (!misjudged.aborted) throw error
    return await attempt(never)
  }
}
