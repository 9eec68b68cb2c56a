/**
 * Measures a process over a time window: its CPU time and, if swimbench started it, its RTTs. One window
 * without a tool and one with it give the tool's overhead.
 */

import { summarizeLatency } from '../../analysis/metrics/latency/summarize-latency.ts'
import type { CaptureCost } from '../../analysis/records/capture-record.ts'
import type { RttAssumption } from '../../analysis/records/round-trip.ts'
import { nowNs } from '../machine/now-ns.ts'
import { ProcessSampler, readTicksPerSecond } from '../machine/process-sampler.ts'
import type { Target } from './target/target.ts'

export type WindowUsage = {
  readonly durationS: number
  /** CPU use, where 1 is one fully busy core. Undefined if the process had exited. */
  readonly cpuCores: number | undefined
  /** Undefined if there is no source of RTTs, or if they would measure scripted peers. */
  readonly rttS: readonly number[] | undefined
}

type MeasuredProcess = Pick<Target, 'pid' | 'address' | 'probes' | 'peers'>

/** A measurement of one process. It starts when it is created, and ends at the latest when it is disposed of. */
export class UsageWindow implements Disposable {
  readonly #target: MeasuredProcess
  readonly #sampler: ProcessSampler
  readonly #startedNs = nowNs()
  #endedNs: number | undefined

  static async begin(target: MeasuredProcess): Promise<UsageWindow> {
    const usageWindow = new UsageWindow(target, await readTicksPerSecond())
    await usageWindow.#sampler.start()
    return usageWindow
  }

  private constructor(target: MeasuredProcess, ticksPerSecond: number) {
    this.#target = target
    this.#sampler = new ProcessSampler(() => [target.pid], ticksPerSecond)
  }

  /** Closes the window, unless that was done before, and collects the probe cycles that are still unreported. */
  async end(): Promise<WindowUsage> {
    const endedNs = this.close()
    const { pid, address, probes, peers } = this.#target
    await this.#sampler.stop()
    const usage = this.#sampler.usageOf({ pid })
    await probes?.flush()
    const cycles = probes?.between(this.#startedNs, endedNs, address) ?? []
    return {
      durationS: (endedNs - this.#startedNs) / 1e9,
      cpuCores: usage !== undefined && usage.wallS > 0 ? usage.cpuS / usage.wallS : undefined,
      rttS:
        cycles.length === 0 || peers !== undefined
          ? undefined
          : cycles.flatMap(({ rttS }) => rttS ?? []),
    }
  }

  /** Returns when the window ended. */
  close(): number {
    void this.#sampler.stop()
    this.#endedNs ??= nowNs()
    return this.#endedNs
  }

  [Symbol.dispose](): void {
    this.close()
  }
}

/** The overhead of a tool: the CPU use and RTT of the inspected process, with and without the tool. */
export function captureCost(
  control: WindowUsage | undefined,
  watched: WindowUsage,
  rttSource: string,
  rttAssumptions: RttAssumption[] = [],
): CaptureCost {
  const withAndWithout = (measure: (usage: WindowUsage) => number | null | undefined) => ({
    control: control === undefined ? null : (measure(control) ?? null),
    watched: measure(watched) ?? null,
  })
  return {
    durationS: withAndWithout(({ durationS }) => durationS),
    cpuCores: withAndWithout(({ cpuCores }) => cpuCores),
    rttP50S: withAndWithout(({ rttS }) =>
      rttS?.length ? summarizeLatency([Float64Array.from(rttS)]).p50 : null,
    ),
    rttSamples: withAndWithout(({ rttS }) => rttS?.length),
    rttSource: watched.rttS === undefined ? null : rttSource,
    ...(watched.rttS !== undefined && rttAssumptions.length > 0 && { rttAssumptions }),
  }
}
