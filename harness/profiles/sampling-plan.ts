/**
 * Chooses the number of members, the load, the frequency and the duration of a CPU profile so that it has enough samples.
 * A member that probes once a second runs for well under a millisecond in that second.
 */

import { availableParallelism, freemem } from 'node:os'
import { basename } from 'node:path'
import { formatCount, formatDurationShort, plural } from '../../analysis/formatting/format.ts'
import { JIT_SHARE_MAX } from '../../analysis/profiles/metrics/report-profiles.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { isAgentCommand } from '../capture/target/probe-rate.ts'
import { readTreeRssBytes } from '../machine/process-sampler.ts'
import { readSchedules, type Schedule } from '../machine/thread-times.ts'
import { KNOWN } from '../subjects/registry.ts'

/** With this many samples, a function's share of the time is accurate to about three percentage points. */
const SAMPLES_MIN = 1000
/**
 * The plan aims above the minimum, because the scheduler counts more CPU time than a profiler can sample, and load
 * varies.
 */
const SAMPLES_PLANNED = 3000
/** Frequencies are prime numbers, so that sampling does not run in lockstep with timers. */
export const DEFAULT_HZ = 997
const HIGH_HZ = 19_997
/** A last resort, because the interrupts then take a noticeable part of the time. */
const HIGHEST_HZ = 49_999
const FREQUENCIES_HZ = [DEFAULT_HZ, 1999, 4999, 9973, HIGH_HZ]
/** V8's sampler sleeps between two samples, and rarely gets beyond this rate. */
const RELIABLE_WALL_HZ = 9973
const WALL_SAMPLES_MAX = 500_000
const DURATION_S_MAX = 600
/** The fraction of free memory that added members may use. */
const MEMORY_SHARE = 0.25
/** The fraction of the machine's cores that members may use, if they are added only for their round trips. */
const CPU_SHARE = 0.25
/** With the minimum, the slowest 4 % are a dozen round trips. */
const ROUND_TRIPS = { min: 300, planned: 500 } as const
/** A user who asks for a shorter capture expects less of it, and not a heavier load. */
const PLANNED_S_MIN = 10
/** Receiving and answering a datagram takes at least this CPU time, so a lower reading is noise. */
const PING_S_MIN = 10e-6
/** How long CPU use is measured. It covers at least one probe interval, even of a member that probes slowly. */
export const CPU_READING_MS = 1000

/** `cores` is the CPU use of all profiled members, where 1 is one busy core. */
export type Demand = {
  readonly cores: number
  readonly durationS: number
  readonly frequencyHzMax: number
}

export function chooseFrequency({ cores, durationS, frequencyHzMax }: Demand): number {
  const samplesAt = (hz: number) => hz * cores * durationS
  const sufficientHz = FREQUENCIES_HZ.find((hz) => samplesAt(hz) >= SAMPLES_PLANNED)
  return Math.min(
    frequencyHzMax,
    sufficientHz ?? (samplesAt(HIGH_HZ) < 2 * SAMPLES_MIN ? HIGHEST_HZ : HIGH_HZ),
  )
}

/**
 * For a profiler of wall-clock time, whose every sample costs the process CPU time, busy or not. So it aims only at the
 * minimum, and limits the samples of all `members` together, which they keep in their memory.
 */
export function chooseWallFrequency(
  { cores, durationS, frequencyHzMax }: Demand,
  members = 1,
): number {
  const rates = [...FREQUENCIES_HZ, HIGHEST_HZ].filter(
    (hz) => hz <= frequencyHzMax && hz * durationS * members <= WALL_SAMPLES_MAX,
  )
  return rates.find((hz) => hz * cores * durationS >= SAMPLES_MIN) ?? rates.at(-1) ?? DEFAULT_HZ
}

/** The rate that a wall-clock profiler can be relied on to reach in each of so many members. */
export function plannedWallHz(members: number, durationS: number): number {
  return chooseWallFrequency({ cores: 0, durationS, frequencyHzMax: RELIABLE_WALL_HZ }, members)
}

/** What one member does without added load. The round trips are undefined if its packets show none. */
export type MemberWork = { readonly cores: number; readonly roundTripsPerS: number | undefined }

/** What a capture of this frequency and duration is expected to collect. */
export type Yield = {
  readonly frequencyHz: number
  readonly durationS: number
  readonly samples: number
  readonly roundTrips: number | undefined
}

export function yieldOf(
  { cores, roundTripsPerS }: MemberWork,
  capture: Pick<Yield, 'frequencyHz' | 'durationS'> & { readonly members: number },
): Yield {
  const frequencyHz = Math.min(capture.frequencyHz, HIGH_HZ)
  const durationS = Math.max(capture.durationS, PLANNED_S_MIN)
  const memberSeconds = capture.members * durationS
  const roundTrips = roundTripsPerS && roundTripsPerS * memberSeconds
  return { frequencyHz, durationS, samples: frequencyHz * cores * memberSeconds, roundTrips }
}

export function isEnough({ samples, roundTrips = ROUND_TRIPS.min }: Yield): boolean {
  return samples >= SAMPLES_MIN && roundTrips >= ROUND_TRIPS.min
}

/** How many members it takes to reach the planned round trips, without making them compete for the CPUs. */
export function chooseNodesForRoundTrips(
  { cores }: MemberWork,
  { roundTrips = ROUND_TRIPS.min }: Yield,
  nodes: number,
  cpus = availableParallelism(),
): number {
  if (roundTrips >= ROUND_TRIPS.min) return nodes
  const wanted = Math.ceil((nodes * ROUND_TRIPS.planned) / roundTrips)
  return Math.max(nodes, Math.min(wanted, Math.floor((CPU_SHARE * cpus) / cores)))
}

/** The fewest pings a second that make up for what is missing, if each takes `pingS` of CPU time. */
export function chooseReplayRate(
  { frequencyHz, durationS, samples, roundTrips = 0 }: Yield,
  pingS: number,
): number {
  const missingSamples = samples >= SAMPLES_MIN ? 0 : SAMPLES_PLANNED - samples
  const forSamples = missingSamples / (frequencyHz * Math.max(pingS, PING_S_MIN))
  return Math.max(forSamples, ROUND_TRIPS.planned - roundTrips) / durationS
}

/** How many members it takes to reach the planned samples without the highest frequency. */
export function chooseNodes(demand: Demand, nodes: number, nodesMax: number): number {
  const samples = Math.min(demand.frequencyHzMax, HIGH_HZ) * demand.cores * demand.durationS
  if (samples >= 2 * SAMPLES_MIN) return nodes
  return Math.max(nodes, Math.min(nodesMax, Math.ceil((nodes * SAMPLES_PLANNED) / samples)))
}

/** How many more members like this one fit in memory. */
export function membersThatFit(pids: readonly number[]): number {
  return Math.floor((freemem() * MEMORY_SHARE) / Math.max(1, readTreeRssBytes(pids)))
}

/** Measures the CPU time of processes with nanosecond resolution. The usual counters advance in steps of 10 ms. */
export class CpuMeter {
  readonly #pids: readonly number[]
  readonly #atStart: ReadonlyMap<number, Schedule>
  readonly #startMs = performance.now()

  constructor(pids: readonly number[]) {
    this.#pids = pids
    this.#atStart = new Map(pids.flatMap(readSchedules))
  }

  get usedS(): number {
    return this.#increaseOf('usedNs') / 1e9
  }

  /** How often a thread was given a CPU. In a mostly idle process, that is how often one woke. */
  get slicesPerS(): number {
    return (1000 * this.#increaseOf('slices')) / (performance.now() - this.#startMs)
  }

  /** Undefined on a kernel without scheduler statistics. */
  get cores(): number | undefined {
    if (this.#atStart.size === 0) return undefined
    return (1000 * this.usedS) / (performance.now() - this.#startMs)
  }

  /**
   * Whether sampling at `frequencyHz` since this meter was created has safely produced the minimum number of samples.
   */
  hasEnough(frequencyHz: number): boolean {
    // At the highest frequency, one sample can take longer than the period.
    const samples = this.usedS * Math.min(frequencyHz, HIGH_HZ)
    return this.cores === undefined || samples >= 2 * SAMPLES_MIN
  }

  #increaseOf(counter: keyof Schedule): number {
    let total = 0
    for (const [tid, schedule] of new Map(this.#pids.flatMap(readSchedules)))
      total += schedule[counter] - (this.#atStart.get(tid)?.[counter] ?? 0)
    return total
  }
}

/** How to make a member busy. `commandLine` is given for a process that swimbench did not start. */
export function loadAdvice(commandLine: readonly string[] | undefined): string {
  if (commandLine === undefined)
    return 'Start more --nodes, publish --updates, or shorten the probe interval (a command takes it as {probeIntervalMs})'
  const program = basename(commandLine[0] ?? '').replace(/-server$/, '')
  const subject = isAgentCommand(commandLine)
    ? 'swimbench'
    : KNOWN.find(({ name }) => name === program)?.name
  // Only the author knows which of its arguments are addresses.
  if (subject === undefined) return 'Send the process more traffic while it is profiled'
  return `To profile a busy cluster of this program, run: swimbench flamegraph ${subject}`
}

export function fewSamplesWarning(
  samples: number,
  durationS: number,
  load: string,
): Finding | undefined {
  if (samples >= SAMPLES_MIN) return undefined
  const neededS = Math.ceil((1.2 * durationS * SAMPLES_MIN) / samples / 10) * 10
  return {
    code: 'few-samples',
    message: `${plural(samples, 'busy sample')} in ${formatDurationShort(Number(durationS.toPrecision(2)))}; reliable shares need ${formatCount(SAMPLES_MIN)}`,
    advice: neededS <= DURATION_S_MAX ? `Use --duration ${neededS}s, or add load. ${load}` : load,
  }
}

export function jitWarning(share: number, isOurs: boolean): Finding | undefined {
  if (share < JIT_SHARE_MAX) return undefined
  const remedy = isOurs
    ? 'shorten the probe interval or publish --updates, and raise --duration and warmupMs in the adapter'
    : 'profile the process again after it has been under load'
  return {
    code: 'jit-compiling',
    message: `the JIT compiler used ${Math.round(100 * share)} % of the CPU time, so some code looks slower than it will be`,
    advice: `It needs load as well as time: ${remedy}.`,
  }
}
