/** Finds out whether one member of a quoted command prints events. `subjects/observed-command.ts` has the model. */
import { isObject, parseJson } from '../../../analysis/readers/logs/fields.ts'
import { waitFor } from '../../machine/wait.ts'
import { EVENT_WAIT_MS, type ObservedCommand } from '../../subjects/observed-command.ts'
import { parseAgentLine } from '../members/parse-agent-line.ts'

/** A line that may be meant as an event. Structured logs have an `event` field too. */
export const CONTRACT_EVENT = /"event"\s*:\s*"(?:ready|members?|probes)"/
/** The fields of `ready` that no log has, and those that a log may have too. */
const READY_FIELDS = {
  distinct: ['contract', 'implementation', 'timeNs', 'rttMethod', 'acks'],
  common: ['event', 'agent', 'id', 'pid', 'transport', 'settings', 'updates', 'exercise'],
}
/** Most members print `ready` so soon after they bind their port, and so need not start again. */
const COVERED_WAIT_MS = 250
const STEP_MS = 250

/**
 * `ready`: it is written as the contract's, even if it is invalid, so that it gets its error. `ready-or-log`: it has other fields
 * instead, such as a level. `peers`: a valid report about peers.
 */
export function contractSignIn(line: string): 'ready' | 'ready-or-log' | 'peers' | undefined {
  const value = CONTRACT_EVENT.test(line) && parseJson(line)
  if (!isObject(value) || !CONTRACT_EVENT.test(`"event":"${value['event']}"`)) return undefined
  if (value['event'] !== 'ready')
    return parseAgentLine(line, { agent: 'any', timeNs: 0 }).ok ? 'peers' : undefined
  const fields = Object.keys(value)
  const isContracts =
    fields.some((field) => READY_FIELDS.distinct.includes(field)) ||
    fields.every((field) => READY_FIELDS.common.includes(field))
  return isContracts ? 'ready' : 'ready-or-log'
}

export class EventWatch {
  /** `listening`: it has bound its port without an event. `silent`: it is presumed to print none. */
  state: 'starting' | 'listening' | 'silent' | 'events' = 'starting'
  #hasLoggedReady = false
  /** Steps are counted instead of time, so that a stall of the machine is not taken for silence. */
  #waitedMs = 0
  readonly #observed: ObservedCommand
  readonly #ended = new AbortController()

  constructor(observed: ObservedCommand) {
    this.#observed = observed
  }

  /** Its `ready` may be a log line, and no member has reported a peer. So it may ignore our commands. */
  get isUnproven(): boolean {
    return this.#hasLoggedReady && !this.#observed.hasEvents
  }

  /** Takes each line of stdout. */
  take(line: string): void {
    const sign = this.state === 'events' ? undefined : contractSignIn(line)
    if (sign === 'ready-or-log' && !this.#hasLoggedReady) {
      this.#hasLoggedReady = true
      this.#waitedMs = 0
    }
    if (sign !== 'ready' && !(sign === 'peers' && this.#hasLoggedReady)) return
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
    const waitUntil = async (totalMs: number): Promise<void> => {
      // After `ready`, the first report of a peer follows soon.
      const openMs = Math.min(totalMs, Math.max(COVERED_WAIT_MS, totalMs - observed.coveredMs))
      const limitMs = () => (this.#hasLoggedReady ? Math.min(totalMs, EVENT_WAIT_MS.short) : openMs)
      for (
        ;
        this.#waitedMs < limitMs() && !observed.wasSilentFor(totalMs);
        this.#waitedMs += STEP_MS
      ) {
        await waitFor(STEP_MS, signal)
        if (isOver()) return
      }
    }
    await waitUntil(waitMs)
    if (isOver()) return false
    const isFirstShortWait = waitMs < EVENT_WAIT_MS.full && !observed.wasSilentFor(waitMs)
    const mayMissEvent = !this.#hasLoggedReady && observed.coveredMs < EVENT_WAIT_MS.full
    if (isFirstShortWait && mayMissEvent) observed.needsFullWait ||= await expectsEvents()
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
