/** Holds a pool's runs back until the machine has room for them, in order of arrival. */
import { freemem, totalmem } from 'node:os'
import { mean } from 'simple-statistics'
import { interrupted } from '../../machine/errors.ts'
import { membersBytesMax } from '../../machine/memory/guard-memory.ts'
import { readAvailableBytes } from '../../machine/memory/limits.ts'
import type { RunOptions } from '../run-options.ts'
import { type Candidate, type Cost, fitsInMemory, mayStart, scaleCost } from './admission.ts'
import { MachineMonitor } from './machine-monitor.ts'
import { MovingAverage } from './member-load.ts'
import type { RunMonitor } from './run-monitor.ts'

type QueuedOptions = Pick<
  RunOptions,
  'program' | 'protocol' | 'nodes' | 'signal' | 'partner' | 'features' | 'isBursty'
>

type QueuedRun = {
  readonly options: QueuedOptions
  /** Set for a run that may wait for a CPU. */
  readonly isUntimed?: boolean
  readonly monitor: RunMonitor
  readonly clustersMax: number
  /** Repeats go first, so that they stay close in time to the runs they are compared with. */
  readonly isRepeat: boolean
}

type WaitingRun = QueuedRun & {
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

const POLL_MS = 100
/**
 * A pool of young runs is calm, so it remembers its pressure for about the length of a run. It begins with that of a
 * full pool, and starts runs faster once the machine has shown that it has room.
 */
const USUAL_PRESSURE = { spanMs: 10_000, first: 0.25 }
/** The load of one random schedule says little about the next, which must not wait for an empty pool. */
const RANDOM_CORES_MAX = 0.4
/** In a random run every member also publishes updates or makes calls, so the cost grows faster than the cluster. */
const RANDOM_SIZE_EXPONENT = 1.5

export class RunQueue implements Disposable {
  #waiting: WaitingRun[] = []
  /** With the time of each start. */
  readonly #running = new Map<QueuedRun, number>()
  /**
   * The typical cost of each kind of cluster. The latest sample is not used: it could come from a burst, and that kind
   * of cluster would then be admitted only to an empty pool.
   */
  readonly #costs = new Map<string, Cost>()
  /** The kinds whose cost is that of a settled cluster. A young cluster costs about three times as much. */
  readonly #settledKinds = new Set<string>()
  /** The cost per member, by program. It gives an estimate for the first cluster of another size. */
  readonly #memberCosts = new Map<string, Cost>()
  readonly #usualPressure = new MovingAverage(
    USUAL_PRESSURE.spanMs,
    USUAL_PRESSURE.first,
    performance.now(),
  )
  readonly #membersBytesMax = membersBytesMax() ?? Number.POSITIVE_INFINITY
  readonly #timer = setInterval(() => this.#admit(), POLL_MS)
  readonly #machine = new MachineMonitor((delay) => {
    for (const { monitor } of this.#running.keys()) monitor.add(delay)
  })

  get running(): number {
    return this.#running.size
  }

  /** Resolves when the run may start, and rejects if it is cancelled first. Dispose of the result when it has ended. */
  async enter(entry: QueuedRun): Promise<Disposable> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const waiting = { ...entry, resolve, reject }
    if (entry.isRepeat) this.#waiting.unshift(waiting)
    else this.#waiting.push(waiting)
    this.#admit()
    await promise
    return { [Symbol.dispose]: () => void this.#running.delete(waiting) }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    this.#machine[Symbol.dispose]()
  }

  #admit(): void {
    for (const { options, reject } of this.#waiting) {
      if (options.signal.aborted) reject(interrupted('interrupted before the run started'))
    }
    this.#waiting = this.#waiting.filter(({ options }) => !options.signal.aborted)
    for (const { options, monitor } of this.#running.keys()) {
      const { cost } = monitor
      const kind = clusterKey(options)
      if (cost === undefined || (this.#settledKinds.has(kind) && !monitor.isSettled)) continue
      if (monitor.isSettled) this.#settledKinds.add(kind)
      const cores = Math.min(cost.typicalCores, options.features ? RANDOM_CORES_MAX : Infinity)
      const typical = { ...cost, cores, typicalCores: cores }
      this.#costs.set(kind, typical)
      this.#memberCosts.set(programKey(options), scaleCost(typical, 1 / sizeOf(options)))
    }
    const pressure = this.#samplePressure()
    const [next] = this.#waiting
    if (next === undefined || !this.#hasRoomFor(next, pressure)) return
    this.#waiting.shift()
    this.#running.set(next, performance.now())
    for (const { monitor } of this.#running.keys()) {
      monitor.clusters = Math.max(monitor.clusters, this.#running.size)
    }
    next.resolve()
  }

  /** The mean over the running clusters, or its usual level if that is higher. */
  #samplePressure(): number {
    const shares = [...this.#running.keys()].flatMap(({ monitor }) => monitor.pressure ?? [])
    const present = shares.length > 0 ? mean(shares) : this.#usualPressure.value
    this.#usualPressure.add(present, performance.now())
    return Math.max(present, this.#usualPressure.value)
  }

  #hasRoomFor(next: QueuedRun, pressure: number): boolean {
    // The other run of a simultaneous pair is waiting for this run, so it always starts.
    if (next.options.partner !== undefined) return true
    const running = [...this.#running].map(([entry, startedMs]) => {
      const { isStarting, isStrained } = entry.monitor
      const ageMs = performance.now() - startedMs
      return { ...this.#candidate(entry), isStarting, isStrained, ageMs }
    })
    const { cores, harnessCores } = this.#machine
    const quotaBytes = (process.constrainedMemory() || totalmem()) - process.memoryUsage.rss()
    const availableBytes = Math.min(freemem(), readAvailableBytes())
    const capacity = {
      cores,
      harnessCores,
      pressure,
      availableBytes,
      quotaBytes: Math.min(quotaBytes, this.#membersBytesMax),
    }
    const candidate = this.#candidate(next)
    const cost = candidate.cost ?? this.#estimate(next.options)
    const admits = next.isUntimed ? fitsInMemory : mayStart
    return admits({ ...candidate, cost }, running, capacity)
  }

  #candidate({ options, monitor, clustersMax }: QueuedRun): Candidate {
    const { nodes, isBursty, program, features } = options
    const isExpendable = features !== undefined
    const measured = monitor.cost ?? this.#costs.get(clusterKey(options))
    // Random schedules come in many sizes, and the pool would wait for the first of each.
    const cost = measured ?? (isExpendable ? this.#estimate(options) : undefined)
    return { nodes, cost, clustersMax, isBursty, isOurs: program.isOurs, isExpendable }
  }

  #estimate(options: QueuedOptions): Cost | undefined {
    const perMember = this.#memberCosts.get(programKey(options))
    return perMember && scaleCost(perMember, sizeOf(options))
  }
}

function sizeOf({ nodes, features }: QueuedOptions): number {
  return features ? nodes ** RANDOM_SIZE_EXPONENT : nodes
}

function programKey({ program, protocol }: QueuedOptions): string {
  return [program.name, program.checks, protocol.probeIntervalMs].join(' ')
}

function clusterKey(options: QueuedOptions): string {
  return `${programKey(options)} ${options.nodes}`
}
