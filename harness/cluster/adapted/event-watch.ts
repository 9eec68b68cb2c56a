/** Finds out whether one member of a quoted command prints events. `subjects/observed-command.ts` has the model. */
import { waitFor } from '../../machine/wait.ts'
import { EVENT_WAIT_MS, type ObservedCommand } from '../../subjects/observed-command.ts'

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

  /**
   * True when the member has bound its port, and it or an earlier member has printed no event for `waitMs` after that.
   * A short wait is then extended to the full one if the command needs that, or if `expectsEvents` says so.
   */
  async staysSilent(
    waitMs: number,
    untilListening: (signal: AbortSignal) => Promise<void>,
    expectsEvents: () => Promise<boolean> = async () => false,
  ): Promise<boolean> {
    const { signal } = this.#ended
    const observed = this.#observed
    const isOver = (): boolean => signal.aborted || observed.hasEvents
    if (isOver()) return false
    await untilListening(signal)
    if (isOver()) return false
    this.state = 'listening'
    // Steps are counted instead of time, so that a stall of the machine is not taken for silence.
    let waitedMs = 0
    const waitUntil = async (totalMs: number): Promise<void> => {
      for (; waitedMs < totalMs && !observed.wasSilentFor(totalMs); waitedMs += STEP_MS) {
        await waitFor(STEP_MS, signal)
        if (isOver()) return
      }
    }
    await waitUntil(waitMs)
    if (isOver()) return false
    const isFirstShortWait = waitMs < EVENT_WAIT_MS.full && !observed.wasSilentFor(waitMs)
    if (isFirstShortWait) observed.needsFullWait ||= await expectsEvents()
    const totalMs = observed.needsFullWait ? EVENT_WAIT_MS.full : waitMs
    await waitUntil(totalMs)
    if (isOver()) return false
    observed.noteSilence(totalMs)
    this.state = 'silent'
    return true
  }

  end(): void {
    this.#ended.abort()
  }
}
