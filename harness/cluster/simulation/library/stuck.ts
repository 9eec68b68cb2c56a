/** Notices a simulator that no longer answers: in a packet storm, an endless loop or a deadlock. */
import { readThreadTimes } from '../../../machine/thread-times.ts'

export const STUCK = 'the simulation is stuck: virtual time no longer advances'

const TICK_S = 0.25
const TICKS_AFTER_ABORT = 4
/** An event counts as progress if it is this much later than the last one that did. */
const PROGRESS_NS = 100e6
/** With less CPU time in a tick, used or waited for, the simulator is blocked. */
const BLOCKED_S = 0.001

/** The CPU time that one command may take. Legitimate work grows with the members, their timers and their backlog. */
export function stuckAfterS(
  nodes: number,
  { probeIntervalMs, gossipIntervalMs }: Readonly<Record<string, number | boolean>>,
  published: number,
): number {
  const intervalsMs = [probeIntervalMs, gossipIntervalMs].map((one) => Number(one) || Infinity)
  const haste = Math.max(1, 50 / Math.min(...intervalsMs))
  return 5 * Math.max(1, nodes / 10) * haste * (1 + published / 5000)
}

type Watched = {
  readonly pid: number
  readonly signal: AbortSignal
  limitS(): number
  /** Whether a command is unanswered. */
  isBusy(): boolean
}

export class StuckWatch {
  readonly #timer: NodeJS.Timeout
  #spentS = 0
  #reachedNs = 0

  constructor({ pid, signal, limitS, isBusy }: Watched, end: () => void) {
    let [before, abortedTicks] = [readThreadTimes(pid), 0]
    this.#timer = setInterval(() => {
      const now = readThreadTimes(pid)
      if (now && before && isBusy()) {
        const usedS = Math.max(0, now.usedS - before.usedS)
        const isBlocked = usedS + Math.abs(now.waitedS - before.waitedS) < BLOCKED_S
        this.#spentS += isBlocked ? TICK_S / 2 : usedS
      }
      before = now
      if (signal.aborted) abortedTicks += 1
      if (isBusy() && (this.#spentS > limitS() || abortedTicks >= TICKS_AFTER_ABORT)) end()
    }, TICK_S * 1000).unref()
  }

  answered(): void {
    this.#spentS = 0
  }

  reached(timeNs: number): void {
    if (timeNs < this.#reachedNs + PROGRESS_NS) return
    this.#reachedNs = timeNs
    this.#spentS = 0
  }

  stop(): void {
    clearInterval(this.#timer)
  }
}
