/**
 * Lets the agents of one thread join the cluster a few at a time. The next agent starts when another has joined, after
 * a pause that grows with the cluster.
 *
 * Every member receives several updates about each newcomer, and each newcomer receives the whole member list. When
 * hundreds joined at once, their thread answered no pings for seconds and the cluster suspected them all. A larger
 * receive buffer made this worse, because pings then queued behind the updates.
 * To check: `npm run bench:rtt -- --part many` starts a thousand agents and counts false positives.
 */
import { availableParallelism } from 'node:os'
import type { Driver } from './driver.ts'

const JOINING_MAX = 8
/** Until an agent has joined, more are started after this long, because the seeds may still be starting. */
const WAIT_MS_MAX = 250
/**
 * The CPU time that one newcomer costs per cluster member, summed over this host's processes. The measured cost is
 * 54 µs; the extra half leaves time for probes.
 */
const CPU_MS_PER_MEMBER = 0.08

type Parts = {
  readonly driver: Pick<Driver, 'alarm' | 'clock' | 'defer'>
  readonly count: number
  /** Starts an agent. Called once for each index, in order. Returns false if the agent has already stopped. */
  readonly join: (index: number) => boolean
  /** How many members an agent that has joined knows. */
  readonly membersOf: (index: number) => number
}

export class JoinQueue {
  readonly #parts: Parts
  readonly #alarm: ReturnType<Driver['alarm']>
  /** Agents that have started, and have neither joined nor given up. */
  readonly #joining = new Set<number>()
  #next = 0
  /** The agent that joined last. */
  #joined: number | undefined
  #members = 0
  /** No agent starts before this time. */
  #pausedUntilMs = Number.NEGATIVE_INFINITY

  constructor(parts: Parts) {
    this.#parts = parts
    this.#alarm = parts.driver.alarm(() => this.proceed())
  }

  /** Starts as many agents as may join now. Call it once; the queue then continues by itself. */
  proceed(): void {
    const hasJoined = this.#joined !== undefined
    this.#startUntil(hasJoined ? JOINING_MAX : this.#joining.size + JOINING_MAX)
    if (hasJoined) return
    const isWaiting = this.#next < this.#parts.count
    this.#alarm.set(isWaiting ? this.#nowMs() + WAIT_MS_MAX : Number.POSITIVE_INFINITY)
  }

  joined(index: number): void {
    this.#joined = index
    this.stopped(index)
  }

  /** Frees the slot of an agent that has joined or given up. */
  stopped(index: number): void {
    if (!this.#joining.delete(index) || this.#next === this.#parts.count) return
    this.#parts.driver.defer(() => this.proceed())
  }

  /** Starts no more agents. */
  close(): void {
    this.#next = this.#parts.count
    this.#alarm.set(Number.POSITIVE_INFINITY)
  }

  /** Starts agents until `joiningMax` are joining. If a pause is due first, continues after it. */
  #startUntil(joiningMax: number): void {
    const { count, join } = this.#parts
    this.#alarm.set(Number.POSITIVE_INFINITY)
    while (this.#next < count && this.#joining.size < joiningMax) {
      const nowMs = this.#nowMs()
      if (nowMs < this.#pausedUntilMs) {
        this.#alarm.set(this.#pausedUntilMs)
        return
      }
      this.#pausedUntilMs = nowMs + this.#pauseMs()
      const index = this.#next++
      // Added first, because an agent that starts a new cluster calls `joined` from within `join`.
      this.#joining.add(index)
      if (!join(index)) this.#joining.delete(index)
    }
  }

  #pauseMs(): number {
    if (this.#joined === undefined) return 0
    // If the agent that joined last has stopped, it reports no members, and the previous count is kept.
    this.#members = this.#parts.membersOf(this.#joined) || this.#members
    return (this.#members * CPU_MS_PER_MEMBER) / availableParallelism()
  }

  #nowMs(): number {
    return this.#parts.driver.clock.nowMs()
  }
}
