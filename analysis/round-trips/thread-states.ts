/**
 * Turns one member's context switches into stretches of time, in each of which a thread had one state.
 *
 *     running --taken off its CPU--> preempted --> running
 *     running --waits-------------> asleep -----> running
 *
 * A wake-up is not a context switch, and tracing it would lengthen every round trip. A thread that was woken and still has no CPU
 * therefore looks asleep. The kernel does count each thread's time in a run queue. What preemptions leave of that count limits
 * how much of any sleep was really a wait for a CPU. Likewise, a thread whose virtual CPU the host has taken away looks running, but
 * most guests leave that time out of its CPU time.
 */
import { sum } from 'simple-statistics'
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
  /** The most of it that can have been a hidden wait for a CPU. Infinite if that is unknown. */
  readonly withoutCpuNsMax: number
  /** An estimate of that wait for a sleep: an equal share of what its thread's sleeps in the period hid. */
  readonly queuedNs: number
}

/** A thread's total time in run queues and on a CPU, and the moment just after they were read. */
export type CounterReading = {
  readonly queuedNs: number
  readonly usedNs: number
  readonly atNs: number
}

type Thread = {
  readonly state: ThreadState
  readonly sinceNs: number
  readonly cpu: number
}

export class ThreadStates {
  readonly #threads = new Map<number, Thread>()
  /** `surplusNs` is the part of the count's last increase that was no preemption. */
  readonly #readings = new Map<number, CounterReading & { readonly surplusNs: number }>()
  /**
   * A thread can be scheduled again after its exit record, and its very last switch names no thread. It would run for ever, so
   * its events are ignored until it has vanished, and its id is free for another.
   */
  readonly #exited = new Map<number, 'present' | 'vanished'>()
  readonly #startNs: number
  readonly #readCounters: (tid: number) => CounterReading | undefined

  /** A thread counts as asleep from `startNs` until its first event. */
  constructor(
    tids: readonly number[],
    startNs: number,
    readCounters: (tid: number) => CounterReading | undefined,
  ) {
    this.#startNs = startNs
    this.#readCounters = readCounters
    for (const tid of tids) this.#withoutCpuNs(tid, [])
  }

  /**
   * Takes the events of the next period, in order. Running and preemption are cut to the period. A sleep is returned whole, in
   * the period in which it ends.
   */
  advance(events: readonly ThreadEvent[], period: Period): Stretch[] {
    const stretches = [...Map.groupBy(events, ({ tid }) => tid)].flatMap(([tid, own]) => {
      const ended = own.flatMap((event) => this.#take(event) ?? [])
      const withoutCpuNs = this.#withoutCpuNs(tid, ended)
      const sleeps = ended.filter(({ state }) => state === 'asleep').length
      const isCounted = Number.isFinite(withoutCpuNs.asleep)
      const surplusNs = isCounted ? (this.#readings.get(tid)?.surplusNs ?? 0) : 0
      const queuedNs = Math.max(0, surplusNs) / sleeps
      if (!this.#threads.has(tid)) this.#readings.delete(tid)
      return ended.map((stretch) => {
        const withoutCpuNsMax = withoutCpuNs[stretch.state]
        return stretch.state === 'asleep'
          ? { ...stretch, withoutCpuNsMax, queuedNs }
          : { ...stretch, withoutCpuNsMax, fromNs: Math.max(stretch.fromNs, period.fromNs) }
      })
    })
    for (const [tid, presence] of this.#exited) {
      // The next period may still have events from before this look.
      if (presence === 'vanished') this.#exited.delete(tid)
      else if (this.#readCounters(tid) === undefined) this.#exited.set(tid, 'vanished')
    }
    for (const [tid, { state, sinceNs, cpu }] of this.#threads) {
      if (state === 'asleep') continue
      const fromNs = Math.max(sinceNs, period.fromNs)
      const { toNs } = period
      stretches.push({ tid, state, cpu, fromNs, toNs, withoutCpuNsMax: 0, queuedNs: 0 })
    }
    return stretches
  }

  /** Returns the stretch that the event ends. */
  #take({ kind, tid, atNs, cpu }: ThreadEvent): Stretch | undefined {
    if (this.#exited.has(tid)) return undefined
    if (kind === 'exit') this.#exited.set(tid, 'present')
    const known = this.#threads.get(tid)
    // The recording began while the thread was running.
    if (known === undefined && kind !== 'running') return undefined
    if (kind === 'exit') this.#threads.delete(tid)
    else this.#threads.set(tid, { state: kind, sinceNs: atNs, cpu })
    return {
      tid,
      state: known?.state ?? 'asleep',
      cpu: known?.state === 'preempted' ? known.cpu : cpu,
      fromNs: known?.sinceNs ?? this.#startNs,
      toNs: atNs,
      withoutCpuNsMax: 0,
      queuedNs: 0,
    }
  }

  /** For each state, the most of the ended stretches that can have been a hidden wait for a CPU. */
  #withoutCpuNs(tid: number, ended: readonly Stretch[]): Record<ThreadState, number> {
    const reading = this.#readCounters(tid)
    if (reading === undefined) return { asleep: Number.POSITIVE_INFINITY, running: 0, preempted: 0 }
    const last = this.#readings.get(tid) ?? { queuedNs: 0, usedNs: 0, atNs: 0, surplusNs: 0 }
    const { running = [], preempted = [] } = Object.groupBy(ended, ({ state }) => state)
    const surplusNs = reading.queuedNs - last.queuedNs - sum(preempted.map(lengthOf))
    this.#readings.set(tid, { ...reading, surplusNs })
    // The counters are read a little after their period, so the last reading may already include some of these stretches.
    const wasCounted = ended.some(({ toNs }) => toNs <= last.atNs)
    const ranNs = sum(running.filter(({ fromNs }) => fromNs > last.atNs).map(lengthOf))
    return {
      asleep: Math.max(0, surplusNs + (wasCounted ? last.surplusNs : 0)),
      running: Math.max(0, ranNs - (reading.usedNs - last.usedNs)),
      preempted: 0,
    }
  }
}
