/** Monitors one run of a pool: its resource use, which decides whether other runs may start, and its CPU delays. */
import { availableParallelism } from 'node:os'
import { median } from 'simple-statistics'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { delayLimits, judgeCpuDelay } from '../../../analysis/metrics/cpu-shortage.ts'
import type { CpuDelay, Delay } from '../../../analysis/records/cpu-delay.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readTreeRssBytes } from '../../machine/process-sampler.ts'
import { readTreeSchedules } from '../../machine/thread-times.ts'
import type { NetworkUsage } from '../../network/messages.ts'
import type { RunOptions } from '../run-options.ts'
import type { Cost } from './admission.ts'
import { cpuUsedS, DelayLog, MovingAverage, runQueueDelay, type Schedules } from './member-load.ts'

const SAMPLE_MS = 1000
/**
 * Only this many members are sampled. All do the same work at the same priority, and reading every member's threads
 * would itself cause delays.
 */
const SAMPLED_MEMBERS = 5
/** The weight of the newest sample in the moving average of CPU use. */
const SMOOTHING = 0.5
/** The typical CPU use is the median of this many first samples. */
const TYPICAL_SAMPLES = 120
/** The gossip that follows the joins has died down after this many samples. */
const SETTLED_SAMPLES = 8
/** How long a delay near its limit keeps further runs from starting. */
const STRAIN_MS = 2000
/** The time over which `pressure` is averaged. */
const PRESSURE_MS = 1500
/** The threads of a member that starts during the run compete with each other for about this long. */
const STARTUP_MS = 5000
/** Any machine with other work delays a thread by a few milliseconds. Interleaving spreads that over both sides. */
const SERIAL_TIMEOUT_MS_MIN = 50
/**
 * The `busyFactor` of `runQueueDelay` for serial runs. CPU-bound members wait for each other in many short time slices,
 * which counts as the cluster's own load and not as a stall.
 */
const SERIAL_BUSY_FACTOR = 10
/** If a cluster uses more than this share of all cores, its delays are attributed to its own load. */
const OWN_LOAD_SHARE = 0.4

/** The beginning of a CPU shortage. */
type ShortageOnset = {
  /** The start time of the earliest excessive delay, assuming that the delay was sampled as soon as it ended. */
  atNs: number
  /** The delays up to the first excessive one. */
  readonly delays: readonly Delay[]
  isOwnLoad: boolean
}

export class RunMonitor implements Disposable {
  readonly isParallel: boolean
  /** The most clusters that ran at once, including this one. */
  clusters = 1
  /** Undefined until the members have started and have been sampled. */
  cost: Cost | undefined
  /** Undefined until the run has ended. */
  cpuDelay: CpuDelay | undefined
  readonly #limits: CpuDelay['limits']
  #delayLog = new DelayLog()
  #pids: () => readonly number[] = () => []
  #schedules: Schedules = new Map()
  #switchPids: readonly number[] = []
  #switchSchedules: Schedules = new Map()
  /** By pid: the time from which the process's delays count. */
  #settlesAtMs = new Map<number, number>()
  readonly #pressures = new Map<Delay['source'], MovingAverage>()
  readonly #coreSamples: number[] = []
  #startupCpuS = 0
  #sampledAtMs = 0
  #strainedUntilMs = 0
  #shortageOnset: ShortageOnset | undefined
  #timer: NodeJS.Timeout | undefined

  constructor({ protocol, nodes }: Pick<RunOptions, 'protocol' | 'nodes'>, isParallel: boolean) {
    this.isParallel = isParallel
    this.#limits = delayLimits({
      probeTimeoutS:
        Math.max(protocol.probeTimeoutMs, isParallel ? 0 : SERIAL_TIMEOUT_MS_MIN) / 1000,
      suspicionS: suspicionTimeoutMs(protocol, nodes, nodes) / 1000,
    })
  }

  get isStarting(): boolean {
    return this.#timer === undefined
  }

  /** Whether `cost` no longer shows the burst of gossip at the cluster's start. */
  get isSettled(): boolean {
    return this.#coreSamples.length >= SETTLED_SAMPLES
  }

  get isStrained(): boolean {
    return performance.now() < this.#strainedUntilMs
  }

  /** The recent delays as a share of their limits, from 0 to 1. Undefined until the members have been sampled. */
  get pressure(): number | undefined {
    if (!this.#pressures.has('members')) return undefined
    return Math.max(...[...this.#pressures.values()].map(({ value }) => value))
  }

  /** The members have started. `pids` is called for each sample, because processes come and go. */
  watch(pids: () => readonly number[], switchPids: readonly number[] = []): void {
    this.#pids = pids
    this.#switchPids = switchPids
    this.#settlesAtMs = new Map(pids().map((pid) => [pid, 0]))
    this.#readSchedules()
    this.#startupCpuS = this.#clusterCpuS(new Map())
    this.#timer = setInterval(() => this.#sample(), SAMPLE_MS)
  }

  add(delay: Delay): void {
    this.#delayLog.add(delay)
    this.#addPressure(delay)
    if (delay.peakS > this.#limits.peakS / 2) this.#strainedUntilMs = performance.now() + STRAIN_MS
    if (!judgeCpuDelay([{ ...delay, typicalS: null }], this.#limits).isShort) return
    const atNs = nowNs() - 1e9 * delay.peakS
    this.#shortageOnset ??= { atNs, delays: this.#delayLog.delays, isOwnLoad: false }
    this.#shortageOnset.atNs = Math.min(this.#shortageOnset.atNs, atNs)
  }

  /** Forgets the delays so far. Start-up is CPU-bound, which does no harm if the cluster forms. */
  reset(): void {
    this.#readSchedules()
    this.#delayLog = new DelayLog()
    this.#shortageOnset = undefined
  }

  /** Judges the delays up to the first call, and returns the fields for the record, whose times count from `beganAtNs`. */
  finish(network?: NetworkUsage, beganAtNs?: number): Pick<RunRecord, 'cpuDelay' | 'parallel'> {
    if (this.cpuDelay === undefined) {
      clearInterval(this.#timer)
      this.#readSchedules()
      const switchDelayMs = network?.heldMs
      if (switchDelayMs)
        this.add({
          source: 'switch',
          peakS: switchDelayMs.max / 1000,
          typicalS: switchDelayMs.p50 / 1000,
        })
      const judged = judgeCpuDelay(this.#delayLog.delays, this.#limits)
      this.cpuDelay = judged.isShort
        ? {
            ...judged,
            ...this.#validPart(beganAtNs),
            isOwnLoad: this.#shortageOnset?.isOwnLoad ?? false,
          }
        : judged
    }
    const { cpuDelay, clusters } = this
    return { cpuDelay, ...(this.isParallel && { parallel: { clusters } }) }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  #addPressure({ source, peakS, typicalS }: Delay): void {
    const limits = this.#limits
    const share = Math.min(1, Math.max(peakS / limits.peakS, (typicalS ?? 0) / limits.typicalS))
    const nowMs = performance.now()
    // A run counts from its members' first sample, and one late tick of the harness says little.
    const create = (): MovingAverage =>
      new MovingAverage(PRESSURE_MS, source === 'members' ? share : 0, nowMs)
    getOrInsert(this.#pressures, source, create).add(share, nowMs)
  }

  #validPart(beganAtNs: number | undefined): Pick<CpuDelay, 'validUntilS'> {
    if (beganAtNs === undefined || this.#shortageOnset === undefined) return {}
    const { delays } = this.#delayLog
    // Typical delays and the switch's delays have no timestamp, so they invalidate the whole run if they are excessive.
    const untimed = [...this.#shortageOnset.delays, ...delays].map((one) =>
      one.source === 'switch' ? one : { ...one, peakS: 0 },
    )
    if (judgeCpuDelay(untimed, this.#limits).isShort) return {}
    // A delay is read up to one sample after it ended, and later still if the harness stalled.
    const lateS = SAMPLE_MS / 1000 + (delays.find(({ source }) => source === 'harness')?.peakS ?? 0)
    return { validUntilS: Math.max(0, (this.#shortageOnset.atNs - beganAtNs) / 1e9 - lateS) }
  }

  #sample(): void {
    const [before, sinceMs] = [this.#schedules, performance.now() - this.#sampledAtMs]
    const switchBefore = this.#switchSchedules
    const wasShortOfCpu = this.#shortageOnset !== undefined
    this.#readSchedules()
    const usedS = this.#clusterCpuS(before) + cpuUsedS(switchBefore, this.#switchSchedules)
    const cores = (usedS * 1000) / Math.max(sinceMs, SAMPLE_MS / 2)
    if (this.#shortageOnset && !wasShortOfCpu)
      this.#shortageOnset.isOwnLoad = cores >= OWN_LOAD_SHARE * availableParallelism()
    const smoothed = SMOOTHING * cores + (1 - SMOOTHING) * (this.cost?.cores ?? cores)
    if (this.#coreSamples.length < TYPICAL_SAMPLES) this.#coreSamples.push(smoothed)
    this.cost = {
      cores: smoothed,
      typicalCores: median(this.#coreSamples),
      rssBytes: this.cost?.rssBytes ?? readTreeRssBytes(this.#pids()),
      startupCpuS: this.#startupCpuS,
    }
  }

  /** Extrapolates from the sampled members. */
  #clusterCpuS(since: Schedules): number {
    return cpuUsedS(since, this.#schedules) * Math.max(1, this.#pids().length / SAMPLED_MEMBERS)
  }

  #readSchedules(): void {
    const [pids, nowMs] = [this.#pids().slice(0, SAMPLED_MEMBERS), performance.now()]
    const settlesAtMs = (pid: number) => this.#settlesAtMs.get(pid) ?? nowMs + STARTUP_MS
    const settled = readTreeSchedules(pids.filter((pid) => settlesAtMs(pid) <= nowMs))
    const starting = readTreeSchedules(pids.filter((pid) => settlesAtMs(pid) > nowMs))
    const delay = runQueueDelay(this.#schedules, settled, this.isParallel ? 1 : SERIAL_BUSY_FACTOR)
    this.#settlesAtMs = new Map(pids.map((pid) => [pid, settlesAtMs(pid)]))
    this.#schedules = new Map([...settled, ...starting])
    this.#switchSchedules = readTreeSchedules(this.#switchPids)
    this.#sampledAtMs = nowMs
    if (delay !== undefined) this.add(delay)
  }
}
