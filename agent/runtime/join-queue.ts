/**
 * Lets the agents of one thread join the cluster a few at a time. The next agent starts when another has joined, after
 * a pause that grows with the cluster.
 *
 * Every member receives several updates about each newcomer, and each newcomer receives the whole member list. When
 * hundreds joined at once, their thread answered no pings for seconds and the cluster suspected them all. A larger
 * receive buffer made this worse, because pings then queued behind the updates.
 * To check: `npm run bench -- rtt --part many` starts a thousand agents and counts false positives.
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

type JoinQueueOptions = {
  readonly driver: Pick<Driver, 'alarm' | 'clock' | 'defer'>
  readonly count: number
  /** Starts an agent. Called once for each index, in order. Returns false if the agent has already stopped. */
  readonly join: (index: number) => boolean
  /** How many members an agent that has joined knows. */
  readonly membersOf: (index: number) => number
}

export class JoinQueue {
  readonly #options: JoinQueueOptions
  readonly #alarm: ReturnType<Driver['alarm']>
  /** Agents that have started, and have neither joined nor given up. */
  readonly #joining = new Set<number>()
  #nextIndex = 0
  /** The agent that joined last. */
  #lastJoinedIndex: number | undefined
  #clusterSize = 0
  /** No agent starts before this time. */
  #pausedUntilMs = Number.NEGATIVE_INFINITY

  constructor(options: JoinQueueOptions) {
    this.#options = options
    this.#alarm = options.driver.alarm(() => this.proceed())
  }

  /** Starts as many agents as may join now. Call it once; the queue then continues by itself. */
  proceed(): void {
    const hasJoined = this.#lastJoinedIndex !== undefined
    this.#startUntil(hasJoined ? JOINING_MAX : this.#joining.size + JOINING_MAX)
    if (hasJoined) return
    const hasUnstartedAgents = this.#nextIndex < this.#options.count
    this.#alarm.set(hasUnstartedAgents ? this.#nowMs() + WAIT_MS_MAX : Number.POSITIVE_INFINITY)
  }

  joined(index: number): void {
    this.#lastJoinedIndex = index
    this.stopped(index)
  }

  /** Frees the slot of an agent that has joined or given up. */
  stopped(index: number): void {
    if (!this.#joining.delete(index) || this.#nextIndex === this.#options.count) return
    this.#options.driver.defer(() => this.proceed())
  }

  /** Starts no more agents. */
  close(): void {
    this.#nextIndex = this.#options.count
    this.#alarm.set(Number.POSITIVE_INFINITY)
  }

  /** Starts agents until `joiningMax` are joining. If a pause is due first, continues after it. */
  #startUntil(joiningMax: number): void {
    const { count, join } = this.#options
    this.#alarm.set(Number.POSITIVE_INFINITY)
    while (this.#nextIndex < count && this.#joining.size < joiningMax) {
      const nowMs = this.#nowMs()
      if (nowMs < this.#pausedUntilMs) {
        this.#alarm.set(this.#pausedUntilMs)
        return
      }
      this.#pausedUntilMs = nowMs + this.#pauseMs()
      const index = this.#nextIndex++
      // Added first, because an agent that starts a new cluster calls `joined` from within `join`.
      this.#joining.add(index)
      if (!join(index)) this.#joining.delete(index)
    }
  }

  #pauseMs(): number {
    if (this.#lastJoinedIndex === undefined) return 0
    // If the agent that joined last has stopped, it reports no members, and the previous count is kept.
    this.#clusterSize = this.#options.membersOf(this.#lastJoinedIndex) || this.#clusterSize
    return (this.#clusterSize * CPU_MS_PER_MEMBER) / availableParallelism()
  }

  #nowMs(): number {
    return this.#options.driver.clock.nowMs()
  }
}
