/** Finds out whether one member of a quoted command prints events. `subjects/observed-command.ts` has the model. */
import { waitFor } from '../../machine/wait.ts'
import type { ObservedCommand } from '../../subjects/observed-command.ts'

/** Structured logs have an `event` field too. An invalid event matches, so that it gets its error instead of being ignored. */
export const CONTRACT_EVENT = /"event"\s*:\s*"(?:ready|members?|probes)"/
const STEP_MS = 250

export class EventWatch {
  /** `listening`: it has bound its port without an event. `silent`: it is presumed to print none. */
  state: 'starting' | 'listening' | 'silent' | 'events' = 'starting'
  readonly #observed: ObservedCommand
  readonly #ended = new AbortController()

  constructor(observed: ObservedCommand) {
    this.#observed = observed
  }

  /** Takes each line of stdout and stderr. */
  take(line: string): void {
    if (this.state === 'events' || !CONTRACT_EVENT.test(line)) return
    const wasPresumedSilent = this.state === 'silent'
    this.state = 'events'
    this.end()
    this.#observed.noteEvent({ wasPresumedSilent })
  }

  /** True when the member has bound its port, and it or an earlier member has printed no event for `waitMs` after that. */
  async staysSilent(
    waitMs: number,
    untilListening: (signal: AbortSignal) => Promise<void>,
  ): Promise<boolean> {
    const { signal } = this.#ended
    const observed = this.#observed
    const isOver = (): boolean => signal.aborted || observed.hasEvents
    if (isOver()) return false
    await untilListening(signal)
    if (isOver()) return false
    this.state = 'listening'
    // Steps are counted instead of time, so that a stall of the machine is not taken for silence.
    for (let leftMs = waitMs; leftMs > 0 && !observed.wasSilentFor(waitMs); leftMs -= STEP_MS) {
      await waitFor(STEP_MS, signal)
      if (isOver()) return false
    }
    observed.noteSilence(waitMs)
    this.state = 'silent'
    return true
  }

  end(): void {
    this.#ended.abort()
  }
}
