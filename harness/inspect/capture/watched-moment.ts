/**
 * How a process does for a while: its CPU time from /proc and, if it is an agent of ours, the round trips
 * that it reports. One such moment without a tool and one with it tell what the tool costs the process.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { ProcessSampler, readTicksPerSecond } from '../../machine/process-sampler.ts'
import type { OwnAgent } from '../target/own-agent.ts'
import type { Target } from '../target/target.ts'

export type Moment = {
  readonly durationS: number
  /** 1 is one core kept busy; undefined when the process was gone. */
  readonly cpuCores: number | undefined
  /** Undefined for processes that do not report any. */
  readonly rttS: readonly number[] | undefined
}

/** It begins when it is made, and stops measuring when it is disposed of. */
export class WatchedMoment implements Disposable {
  readonly #pid: number
  readonly #agent: OwnAgent | undefined
  readonly #sampler: ProcessSampler
  readonly #rttS: number[] = []
  readonly #startedNs = nowNs()
  readonly #forget: (() => void) | undefined

  static async begin({ agent, pid }: Pick<Target, 'agent' | 'pid'>): Promise<WatchedMoment> {
    const ticksPerSecond = await readTicksPerSecond()
    return new WatchedMoment(agent, pid, ticksPerSecond)
  }

  private constructor(agent: OwnAgent | undefined, pid: number, ticksPerSecond: number) {
    this.#agent = agent
    this.#pid = pid
    this.#forget = agent?.listen({ event: (event) => this.#hear(event) })
    this.#sampler = new ProcessSampler(() => [pid], ticksPerSecond)
    this.#sampler.start()
  }

  /**
   * Ends the measurement. An agent of ours is first asked for the round trips that it has not reported yet.
   */
  async end(): Promise<Moment> {
    this.#sampler.stop()
    const usage = this.#sampler.usageOf({ pid: this.#pid })
    const durationS = (nowNs() - this.#startedNs) / 1e9
    await this.#agent?.report()
    this.#forget?.()
    const isKnown = usage !== undefined && usage.wallS > 0
    return {
      durationS,
      cpuCores: isKnown ? usage.cpuS / usage.wallS : undefined,
      rttS: this.#agent === undefined ? undefined : this.#rttS,
    }
  }

  [Symbol.dispose](): void {
    this.#sampler.stop()
    this.#forget?.()
  }

  #hear(event: AgentEvent): void {
    if (event.event !== 'probes') return
    for (const [, , , sentNs, ackNs, outcome] of event.rows) {
      if (ackNs === null || outcome !== 'acked' || sentNs < this.#startedNs) continue
      this.#rttS.push((ackNs - sentNs) / 1e9)
    }
  }
}

function nowNs(): number {
  return Number(process.hrtime.bigint())
}
