/**
 * Samples the CPU time, memory, descriptors and threads of process trees from /proc: at the start, at the end, and once a second in between.
 * A sample takes tens of microseconds per process. At the start and the end it also reads the machine's CPU time.
 * Without /proc, only CPU time and memory are known, and a sample is asynchronous.
 */

import { readdirSync, readFileSync } from 'node:fs'
import { sustainedGrowth } from '../../analysis/metrics/resource-growth.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { runCommand } from './command.ts'
import { readCpuClockS } from './cpu-clock.ts'
import { type CpuTime, cpuTimeBetween, readCpuTime } from './cpu-time.ts'
import { systemCode } from './errors.ts'
import { readPortableUsage } from './portable-usage.ts'
import { hasProc, statFields } from './process-info.ts'
import { pidsOfTree } from './process-tree.ts'
import { readThreadTimes } from './thread-times.ts'

export type ProcessUsage = {
  /** CPU time that was used in `wallS`. */
  readonly cpuS: number
  readonly wallS: number
  /** The peak of the sum over the process tree. */
  readonly rssBytes: number
  readonly resources?: RunRecord['resources']
}

/** Measures the resource usage of processes during a run, on whichever machine they are. */
export interface CostSampler {
  start(): void | Promise<void>
  stop(): void | Promise<void>
  /** Undefined if the process was never sampled. Its addresses identify the machine on which it ran. */
  usageOf(process: {
    readonly pid: number
    readonly addresses: readonly string[]
  }): ProcessUsage | undefined
  /** The whole machine's CPU time between start and stop; undefined if it is unknown. */
  readonly machine: CpuTime | undefined
}

type Resource = keyof NonNullable<RunRecord['resources']>
/** NaN if the process does not let us read the level. */
type Levels = Readonly<Record<Resource, number>>

type Reading = Levels & {
  readonly parentPid: number
  /** Includes the children that the process has waited for. */
  readonly cpuS: number
}

type Samples = {
  /** The last reading of each process in the tree. */
  readings: ReadonlyMap<number, Reading>
  /** CPU time of exited processes that no parent in the tree accounts for. */
  orphansCpuS: number
  firstCpuS: number
  firstAtNs: number
  lastCpuS: number
  lastAtNs: number
  peaks: Levels
  history: History
}

type History = {
  /** The sums over the tree. */
  readonly levels: readonly (Levels & { readonly atS: number })[]
  /** The intended time between two levels, which a late sample does not change. It doubles whenever there are too many. */
  readonly spacingS: number
}

const INTERVAL_MS = 1000
const HISTORY_MAX = 120
export const DEFAULT_TICKS_PER_SECOND = 100

export class ProcessSampler implements CostSampler {
  #pids: () => readonly number[]
  #ticksPerSecond: number
  readonly #intervalMs: number
  #samples = new Map<number, Samples>()
  #timer: NodeJS.Timeout | undefined
  /** Asynchronous samples are taken one after the other. */
  #pending: Promise<void> = Promise.resolve()
  #machineAtStart: CpuTime | undefined
  machine: CpuTime | undefined

  /** `pids` is called each time, because processes come and go. */
  constructor(pids: () => readonly number[], ticksPerSecond: number, intervalMs = INTERVAL_MS) {
    this.#intervalMs = intervalMs
    this.#pids = pids
    this.#ticksPerSecond = ticksPerSecond
  }

  /** With /proc, the first sample has been taken when it returns, and so has the last when `stop` does. */
  start(): Promise<void> {
    this.#machineAtStart = readCpuTime(this.#ticksPerSecond)
    this.#sample(true)
    this.#timer = setInterval(() => this.#sample(false), this.#intervalMs)
    return this.#pending
  }

  stop(): Promise<void> {
    if (this.#timer === undefined) return this.#pending
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#sample(true)
    const machineAtEnd = readCpuTime(this.#ticksPerSecond)
    if (this.#machineAtStart !== undefined && machineAtEnd !== undefined)
      this.machine = cpuTimeBetween(this.#machineAtStart, machineAtEnd)
    return this.#pending
  }

  usageOf({ pid }: { readonly pid: number }): ProcessUsage | undefined {
    const samples = this.#samples.get(pid)
    if (samples === undefined) return undefined
    const resources = byResource((name) => ({
      max: Number.isNaN(samples.peaks[name]) ? null : samples.peaks[name],
      growthPerS: sustainedGrowth(
        samples.history.levels.map((one) => ({ atS: one.atS, value: one[name] })),
      ),
    }))
    return {
      cpuS: samples.lastCpuS - samples.firstCpuS,
      wallS: (samples.lastAtNs - samples.firstAtNs) / 1e9,
      rssBytes: samples.peaks.rssBytes,
      resources,
    }
  }

  /**
   * CPU time is the difference between the first and the last sample, so only those read every thread, which is more
   * precise.
   */
  #sample(isFirstOrLast: boolean): void {
    if (hasProc()) {
      this.#add(this.#pids(), (pid) => readProcess(pid, this.#ticksPerSecond, isFirstOrLast))
      return
    }
    const roots = this.#pids()
    this.#pending = this.#pending.then(async () => {
      const usages = await readPortableUsage(roots.flatMap(pidsOfTree))
      this.#add(roots, (pid) => {
        const usage = usages.get(pid)
        return usage && { ...usage, descriptors: Number.NaN, threads: Number.NaN }
      })
    })
  }

  #add(roots: readonly number[], read: (pid: number) => Reading | undefined): void {
    for (const pid of roots) {
      const readings = new Map<number, Reading>()
      for (const treePid of pidsOfTree(pid)) {
        const reading = read(treePid)
        if (reading !== undefined) readings.set(treePid, reading)
      }
      if (readings.has(pid))
        this.#samples.set(pid, addSample(this.#samples.get(pid), readings, this.#intervalMs))
    }
  }
}

export function byResource<T>(valueFor: (name: Resource) => T): Record<Resource, T> {
  return {
    descriptors: valueFor('descriptors'),
    threads: valueFor('threads'),
    rssBytes: valueFor('rssBytes'),
  }
}

function withLevels(history: History, latest: History['levels'][number]): History {
  const { levels, spacingS } = history
  const last = levels.at(-1)
  if (last && latest.atS - last.atS < 0.75 * spacingS) return history
  if (levels.length < HISTORY_MAX) return { levels: [...levels, latest], spacingS }
  const kept = levels.filter((_, index) => index % 2 === 0)
  return { levels: [...kept, latest], spacingS: 2 * spacingS }
}

function addSample(
  previous: Samples | undefined,
  readings: ReadonlyMap<number, Reading>,
  intervalMs: number,
): Samples {
  const history = previous?.history ?? { levels: [], spacingS: intervalMs / 1000 }
  const atNs = Number(process.hrtime.bigint())
  const sum = (key: 'cpuS' | Resource) =>
    [...readings.values()].reduce((total, reading) => total + reading[key], 0)
  let orphansCpuS = previous?.orphansCpuS ?? 0
  for (const [pid, { cpuS }] of previous?.readings ?? []) {
    let liveAncestor: number | undefined = pid
    while (liveAncestor !== undefined && !readings.has(liveAncestor))
      liveAncestor = previous?.readings.get(liveAncestor)?.parentPid
    if (liveAncestor === undefined) orphansCpuS += cpuS
  }
  const cpuS = sum('cpuS') + orphansCpuS
  return {
    readings,
    orphansCpuS,
    firstCpuS: previous?.firstCpuS ?? cpuS,
    firstAtNs: previous?.firstAtNs ?? atNs,
    lastCpuS: Math.max(previous?.lastCpuS ?? 0, cpuS),
    lastAtNs: atNs,
    peaks: byResource((name) => Math.max(previous?.peaks[name] ?? 0, sum(name))),
    history: withLevels(history, { atS: atNs / 1e9, ...byResource(sum) }),
  }
}

/** The resident memory of the process trees with these roots. */
export function readTreeRssBytes(pids: readonly number[]): number {
  const readings = pids
    .flatMap(pidsOfTree)
    .map((pid) => readProcess(pid, DEFAULT_TICKS_PER_SECOND, false))
  return readings.reduce((sum, reading) => sum + (reading?.rssBytes ?? 0), 0)
}

/** The CPU time so far and the resident memory of the process trees with these roots. */
export function readTreeUsage(pids: readonly number[]): { cpuS: number; rssBytes: number } {
  const readings = pids
    .flatMap(pidsOfTree)
    .flatMap((pid) => readProcess(pid, DEFAULT_TICKS_PER_SECOND, true) ?? [])
  const sum = (key: 'cpuS' | 'rssBytes'): number =>
    readings.reduce((total, reading) => total + reading[key], 0)
  return { cpuS: sum('cpuS'), rssBytes: sum('rssBytes') }
}

/** The number of ticks per second, the unit in which the kernel counts CPU time. */
export async function readTicksPerSecond(): Promise<number> {
  const result = await runCommand('getconf', ['CLK_TCK'], { timeoutMs: 2000 }).catch(() => {})
  return Number(result?.stdout) || DEFAULT_TICKS_PER_SECOND
}

/** Undefined when the process is gone, or there is no /proc. */
function readProcess(pid: number, ticksPerSecond: number, isExact: boolean): Reading | undefined {
  try {
    const fields = statFields(`/proc/${pid}/stat`)
    if (fields.length === 1) return undefined
    const ticks = Number(fields[11]) + Number(fields[12])
    const kibibytes = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
    // Without the clock there are two underestimates: ticks omit fractions, and the threads omit those that have exited.
    const cpuS = Math.max(
      ticks / ticksPerSecond,
      isExact ? (readCpuClockS(pid) ?? readThreadTimes(pid)?.usedS ?? 0) : 0,
    )
    const childrenS = (Number(fields[13]) + Number(fields[14])) / ticksPerSecond
    return {
      parentPid: Number(fields[1]),
      cpuS: cpuS + childrenS,
      rssBytes: Number(kibibytes ?? 0) * 1024,
      threads: Number(fields[17]),
      descriptors: fields[0] === 'Z' ? 0 : countDescriptors(pid),
    }
  } catch {
    return undefined
  }
}

function countDescriptors(pid: number): number {
  try {
    return readdirSync(`/proc/${pid}/fd`).length
  } catch (error) {
    if (systemCode(error) === 'EACCES') return Number.NaN
    throw error
  }
}
