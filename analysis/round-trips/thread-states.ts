/**
 * Turns one member's context switches into stretches of time, in each of which a thread had one state.
 *
 *     running --taken off its CPU--> preempted --> running
 *     running --waits-------------> asleep -----> running
 *
 * A wake-up is not a context switch, and tracing it would lengthen every round trip. A thread that was woken and still has no CPU
 * therefore looks asleep. The kernel does count each thread's time in a run queue. What preemptions leave of that count limits
 * how much of any sleep was really a wait for a CPU.
 */
import { lengthOf, type Period } from '../metrics/latency/cause-observations.ts'

export const THREAD_STATES = ['running', 'preempted', 'asleep'] as const
type ThreadState = (typeof THREAD_STATES)[number]

export type ThreadEvent = {
  readonly kind: ThreadState | 'exit'
  readonly pid: number
  readonly tid: number
  readonly atNs: number
  readonly cpu: number
}

export type SchedulerEvent =
  | ThreadEvent
  | {
      readonly kind: 'fork'
      readonly pid: number
      readonly atNs: number
      readonly childPid: number
    }

export type Stretch = Period & {
  readonly tid: number
  readonly state: ThreadState
  /** The CPU that the thread had or lost. After a sleep, the one that it got. */
  readonly cpu: number
  /** For a sleep: the most that the thread can have spent in a run queue, which is infinite if unknown. Otherwise 0. */
  readonly queuedNsMax: number
}

/** A thread's total time in run queues, and the moment just after that was read. */
export type QueueReading = { readonly queuedNs: number; readonly atNs: number }

type Thread = {
  readonly state: ThreadState
  readonly sinceNs: number
  readonly cpu: number
}

export class ThreadStates {
  readonly #threads = new Map<number, Thread>()
  /** `surplusNs` is the part of the count's last increase that was no preemption. */
  readonly #readings = new Map<number, QueueReading & { readonly surplusNs: number }>()
  readonly #startNs: number
  readonly #readQueue: (tid: number) => QueueReading | undefined

  /** A thread counts as asleep from `startNs` until its first event. */
  constructor(
    tids: readonly number[],
    startNs: number,
    readQueue: (tid: number) => QueueReading | undefined,
  ) {
    this.#startNs = startNs
    this.#readQueue = readQueue
    for (const tid of tids) this.#queuedWhileAsleepNs(tid, [])
  }

  /**
   * Takes the events of the next period, in order. Running and preemption are cut to the period. A sleep is returned whole, in
   * the period in which it ends.
   */
  advance(events: readonly ThreadEvent[], period: Period): Stretch[] {
    const stretches = [...Map.groupBy(events, ({ tid }) => tid)].flatMap(([tid, own]) => {
      const ended = own.flatMap((event) => this.#take(event) ?? [])
      const queuedNs = this.#queuedWhileAsleepNs(tid, ended)
      if (!this.#threads.has(tid)) this.#readings.delete(tid)
      return ended.map((stretch) =>
        stretch.state === 'asleep'
          ? { ...stretch, queuedNsMax: queuedNs }
          : { ...stretch, fromNs: Math.max(stretch.fromNs, period.fromNs) },
      )
    })
    for (const [tid, { state, sinceNs, cpu }] of this.#threads) {
      if (state === 'asleep') continue
      const fromNs = Math.max(sinceNs, period.fromNs)
      stretches.push({ tid, state, cpu, fromNs, toNs: period.toNs, queuedNsMax: 0 })
    }
    return stretches
  }

  /** Returns the stretch that the event ends. */
  #take({ kind, tid, atNs, cpu }: ThreadEvent): Stretch | undefined {
    const known = this.#threads.get(tid)
    // A thread leaves its CPU once more after its exit.
    if (known === undefined && kind !== 'running') return undefined
    if (kind === 'exit') this.#threads.delete(tid)
    else this.#threads.set(tid, { state: kind, sinceNs: atNs, cpu })
    return {
      tid,
      state: known?.state ?? 'asleep',
      cpu: known?.state === 'preempted' ? known.cpu : cpu,
      fromNs: known?.sinceNs ?? this.#startNs,
      toNs: atNs,
      queuedNsMax: 0,
    }
  }

  /** Infinite if the count cannot be read, as for a thread that has exited. */
  #queuedWhileAsleepNs(tid: number, ended: readonly Stretch[]): number {
    const reading = this.#readQueue(tid)
    if (reading === undefined) return Number.POSITIVE_INFINITY
    const last = this.#readings.get(tid) ?? { queuedNs: 0, atNs: 0, surplusNs: 0 }
    const preemptedNs = ended
      .filter(({ state }) => state === 'preempted')
      .reduce((sum, stretch) => sum + lengthOf(stretch), 0)
    const surplusNs = reading.queuedNs - last.queuedNs - preemptedNs
    this.#readings.set(tid, { ...reading, surplusNs })
    // The count is read a little after its period, so the last reading may already include a wait that ended in this one.
    const wasCounted = ended.some(({ toNs }) => toNs <= last.atNs)
    return Math.max(0, surplusNs + (wasCounted ? last.surplusNs : 0))
  }
}
