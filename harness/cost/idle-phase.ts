/** The `idle` phase among scripted peers: whole probe cycles, by command if the member's timers are stopped, and else by the clock. */
import { PACE_TOLERANCE } from '../../analysis/cost/judgement/probe-cycles.ts'
import { waitFor } from '../machine/wait.ts'
import type { LockStep, PendingWork } from './lock-step.ts'
import { type MeasuredPhase, WorkUndone } from './measured-phase.ts'
import type { Meter } from './meter.ts'
import type { MeteredCluster } from './metered-cluster.ts'

/** The member's other timers run for `ms`, so that a commit which adds one pays for it. */
const BY_COMMAND = { cycles: 16, ms: 4000 }
const BY_CLOCK = { ms: 8000, cyclesMin: 2, attempts: 3 }
const POLL_MS = 25
/** A member may leave a cycle without a probe. */
const PROBE_MS_MAX = 1000

type Probe = { readonly probes: number; readonly atMs: number }

export class IdlePhase {
  readonly #metered: MeteredCluster
  readonly #step: LockStep
  readonly #meter: Meter

  constructor(metered: MeteredCluster, step: LockStep) {
    this.#metered = metered
    this.#step = step
    this.#meter = metered.meterOf(metered.measured)
  }

  /** Waits for the member's next probe, and for the ping that goes with it. */
  async nextProbe(): Promise<Probe> {
    const { probeIntervalMs } = this.#metered.protocol
    const before = await this.#probes()
    const isByCommand = this.#meter.tell('cycle')
    let atMs: number | undefined
    const isDue = (probes: number): boolean => {
      if (probes > before) atMs ??= performance.now()
      return atMs === undefined
    }
    // A member may skip a cycle, and memberlist ignores its timers for up to an interval after its start.
    for (let cycle = 0; cycle < 3; cycle++) {
      if (isByCommand && cycle > 0) this.#meter.tell('cycle')
      const patienceMs = probeIntervalMs + PROBE_MS_MAX
      if (
        await this.#step.wait({
          isPending: ({ counts }) => isDue(counts.pingsAnswered),
          patienceMs,
        })
      )
        return { probes: await this.#probes(), atMs: atMs ?? performance.now() }
    }
    throw new WorkUndone('stopped probing', 'it was idle, and the peers were still waiting')
  }

  /** Fires the cycles. `work` counts them in configured intervals, so that a build which probes twice as often is dearer. */
  async runCycles(): Promise<Pick<MeasuredPhase, 'work' | 'done'>> {
    const { cluster, protocol, signal } = this.#metered
    const { cycles, ms } = BY_COMMAND
    const [startMs, first] = [performance.now(), await this.#probes()]
    for (let cycle = 1; cycle <= cycles; cycle++) {
      const before = await this.#probes()
      this.#meter.tell('cycle')
      await this.#step.wait({
        isPending: ({ counts }) => counts.pingsAnswered === before,
        patienceMs: PROBE_MS_MAX,
      })
      await waitFor(startMs + (ms * cycle) / cycles - performance.now(), signal)
    }
    const intervalMs = cluster.peers?.probeIntervalMs ?? protocol.probeIntervalMs
    const work = (cycles * intervalMs) / protocol.probeIntervalMs
    return { work, done: ((await this.#probes()) - first) / work }
  }

  /**
   * Lets this many cycles pass. A peer pings the member after each probe, and the ack shows that the cycle is over. A cycle
   * without a probe ends when the member has been idle for `patienceMs`.
   */
  async repeat(cycles: number, atOnce: number, patienceMs?: number): Promise<void> {
    const { protocol, signal } = this.#metered
    if (!this.#meter.hasStoppedTimers)
      return await waitFor(cycles * protocol.probeIntervalMs, signal)
    for (let done = 0; done < cycles; done += atOnce) {
      const size = Math.min(atOnce, cycles - done)
      const { acks } = (await this.#step.status()).counts
      for (let cycle = 0; cycle < size; cycle++) this.#meter.tell('cycle')
      const isPending: PendingWork = ({ counts }) => counts.acks < acks + size
      if (atOnce === 1) await this.#step.hurry(isPending)
      else await this.#step.wait({ isPending, quietMs: 0, patienceMs })
    }
  }

  /**
   * The window starts and ends just after a probe. If the next probe may have come before Valgrind took its counts, it is
   * unknown on which side of the boundary that cycle is, so the window is measured again.
   */
  async measureByClock(): Promise<MeasuredPhase | undefined> {
    const { protocol, signal } = this.#metered
    const intervalMs = protocol.probeIntervalMs
    const cyclesWanted = Math.max(BY_CLOCK.cyclesMin, Math.round(BY_CLOCK.ms / intervalMs))
    for (let attempt = 0; attempt < BY_CLOCK.attempts; attempt++) {
      const stopProfiler = await this.#metered.profile('idle')
      const first = await this.nextProbe()
      const begun = await this.#whileWatchingProbes(first.probes, () => this.#meter.begin())
      const before = await this.#step.status()
      let isExact = begun.result < begun.noProbeUntilMs
      if (isExact) {
        await waitFor(first.atMs + (cyclesWanted - 0.3) * intervalMs - performance.now(), signal)
      }
      const last = isExact ? await this.nextProbe() : first
      let reportedProbes = last.probes
      const ended = await this.#whileWatchingProbes(last.probes, () =>
        this.#meter.end(async () => {
          const { counts } = await this.#step.status()
          reportedProbes = counts.pingsAnswered
          isExact &&= counts.syncs === before.counts.syncs
        }),
      )
      const profile = await stopProfiler()
      const { functions, endedEpochMs } = ended.result
      if (!isExact || !(reportedProbes === last.probes || endedEpochMs < ended.noProbeUntilMs))
        continue
      const cycles = last.probes - first.probes
      // The member's own counters stop later than Valgrind's, and on a busy machine they cover more cycles.
      const totals = { ...ended.result.totals }
      for (const counter of ['allocations', 'allocatedBytes'] as const)
        totals[counter] &&= (totals[counter] * cycles) / (reportedProbes - first.probes)
      // A build that probes twice as often does two cycles in the time of one, and must count as dearer.
      const intervals = (last.atMs - first.atMs) / intervalMs
      const work = Math.abs(intervals / cycles - 1) < PACE_TOLERANCE ? cycles : intervals
      const durationMs = work * intervalMs
      return { name: 'idle', work, totals, durationMs, done: cycles / work, functions, profile }
    }
    return undefined
  }

  /** `noProbeUntilMs` is the last time on the wall clock at which the member was seen to have sent only `probes` probes. */
  async #whileWatchingProbes<T>(
    probes: number,
    action: () => Promise<T>,
  ): Promise<{ readonly result: T; readonly noProbeUntilMs: number }> {
    let noProbeUntilMs = 0
    const look = async (atMs: number): Promise<void> => {
      if ((await this.#probes()) === probes) noProbeUntilMs = Math.max(noProbeUntilMs, atMs)
    }
    // If the peers have failed, the last look reports it.
    using _watching = setInterval(() => look(Date.now()).catch(() => {}), POLL_MS)
    const result = await action()
    await look(Number.POSITIVE_INFINITY)
    return { result, noProbeUntilMs }
  }

  async #probes(): Promise<number> {
    return (await this.#step.status()).counts.pingsAnswered
  }
}
