/** The phases of a cost run among scripted peers. Each ends with the member at rest, and checks that it did the work. */
import { formatCount } from '../../../analysis/formatting/format.ts'
import type { CostPhaseName } from '../../../analysis/records/cost.ts'
import type { Peers, ScriptStatus } from '../../cluster/members/peers.ts'
import { UserError } from '../../machine/errors.ts'
import { waitFor } from '../../machine/wait.ts'
import { aboveRest, type MeasuredPhase, WorkUndone } from './measured-phase.ts'
import type { Meter } from './meter.ts'
import type { MeteredCluster } from './metered-cluster.ts'
import type { PeerWork } from './peer-work.ts'

const IDLE = { cyclesMin: 2, attempts: 3 }
/** A member whose probes are this close to the configured interval is taken to keep it. */
const PACE_TOLERANCE = 0.15
/** A busy member skips timers, so it spends less on them than at rest. */
const RESTING_SHARE_MAX = 0.5
const POLL_MS = 25
/** A member that sleeps for this long will not do what is still missing. */
const PATIENCE_MS = 3000

export class PeerPhases {
  readonly #metered: MeteredCluster
  readonly #peers: Peers
  readonly #work: PeerWork
  readonly #meter: Meter
  readonly #patienceMs: number

  constructor(metered: MeteredCluster, peers: Peers, work: PeerWork, patienceMs = PATIENCE_MS) {
    this.#patienceMs = patienceMs
    this.#metered = metered
    this.#peers = peers
    this.#work = work
    this.#meter = metered.meterOf(metered.measured)
  }

  /** Undefined if the phase does not apply to the member, or could not be measured. */
  perform(phase: CostPhaseName): Promise<MeasuredPhase | undefined> {
    const phases: Record<CostPhaseName, () => Promise<MeasuredPhase | undefined>> = {
      join: () => this.#join(),
      idle: () => this.#idle(),
      sync: () => this.#sync(),
      updates: () => this.#updates(),
      turnover: () => this.#turnover(),
      retained: () => this.#retained(),
    }
    return phases[phase]()
  }

  withoutRest(phase: MeasuredPhase, idle: MeasuredPhase): MeasuredPhase {
    return phase === idle ? idle : aboveRest(phase, idle, RESTING_SHARE_MAX)
  }

  async #join(): Promise<MeasuredPhase | undefined> {
    const { joins } = this.#work
    await this.#settle()
    const measured = await this.#measure('join', joins, () =>
      this.#inBatches(joins, () => this.#peers.join()),
    )
    await this.#requireView([])
    return measured
  }

  /**
   * The window starts and ends just after a probe. If the next probe may have come before Valgrind took its counts, it is
   * unknown on which side of the boundary that cycle is, so the window is measured again.
   */
  async #idle(): Promise<MeasuredPhase | undefined> {
    const { protocol, signal } = this.#metered
    const intervalMs = protocol.probeIntervalMs
    const cyclesWanted = Math.max(IDLE.cyclesMin, Math.round(this.#work.idleMs / intervalMs))
    for (let attempt = 0; attempt < IDLE.attempts; attempt++) {
      const stopProfiler = await this.#metered.profile('idle')
      const first = await this.#nextProbe()
      const begun = await this.#whileWatchingProbes(first.probes, () => this.#meter.begin())
      const before = await this.#status()
      let isExact = begun.result < begun.noProbeUntilMs
      if (isExact) {
        await waitFor(first.atMs + (cyclesWanted - 0.3) * intervalMs - performance.now(), signal)
      }
      const last = isExact ? await this.#nextProbe() : first
      let reportedProbes = last.probes
      const ended = await this.#whileWatchingProbes(last.probes, () =>
        this.#meter.end(async () => {
          const { counts } = await this.#status()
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

  async #sync(): Promise<MeasuredPhase | undefined> {
    const { syncs } = this.#work
    return await this.#measure('sync', syncs, async () => {
      for (let count = 0; count < syncs; count++) {
        const before = (await this.#status()).counts.syncs
        this.#peers.sync()
        await this.#until(({ counts }) => counts.syncs > before, 'did not answer a state sync')
        await this.#meter.untilAsleep()
      }
    })
  }

  /** Half of the updates come from peers, and the member publishes the others. */
  async #updates(): Promise<MeasuredPhase | undefined> {
    const { measured: member, canPublish, publish, nextPayload, receipts } = this.#metered
    if (!canPublish) return undefined
    const { steadyUpdates, burstUpdates } = this.#work
    const pairs = steadyUpdates + burstUpdates
    const measured = await this.#measure('updates', 2 * pairs, async () => {
      for (const size of [...Array<number>(steadyUpdates).fill(1), burstUpdates]) {
        for (let count = 0; count < size; count++) {
          publish(member)
          this.#peers.publish(nextPayload())
        }
        await this.#meter.untilAsleep()
        await this.#settle()
      }
    })
    await this.#require(
      () => pairs - receipts(member),
      'did not receive every update',
      (missing) => `it missed ${formatCount(missing)} of ${formatCount(pairs)}`,
    )
    return measured
  }

  async #turnover(): Promise<MeasuredPhase | undefined> {
    const { replaced } = this.#work
    const gone = this.#peers.running.slice(-replaced)
    const measured = await this.#measure('turnover', replaced, async () => {
      await this.#inBatches(replaced, (index) =>
        this.#peers.stop(index % 2 === 0 ? 'leave' : 'crash', gone[index] ?? ''),
      )
      await this.#inBatches(replaced, () => this.#peers.join())
    })
    await this.#requireView(gone)
    return measured
  }

  /**
   * memberlist forgets members when its probes have gone round the list, which takes a cycle for each member that is
   * alive. So all peers but one usually leave, and two probes of that one enclose a whole round.
   */
  async #retained(): Promise<MeasuredPhase> {
    const gone = this.#peers.running.slice(-this.#work.leaving)
    await this.#meter.setCounting(false)
    for (const peer of gone) this.#peers.stop('leave', peer)
    await this.#settle()
    await this.#requireView(gone)
    if (this.#peers.running.length === 1 && this.#meter.tell('expire')) {
      await this.#meter.untilAsleep()
      await this.#nextProbe()
      await this.#nextProbe()
      await this.#meter.untilAsleep()
    }
    return { name: 'retained', work: 1, totals: await this.#meter.levels() }
  }

  /** Undefined if the member started a state sync of its own, which costs as much as hundreds of other messages. */
  async #measure(
    name: CostPhaseName,
    work: number,
    perform: () => Promise<void>,
  ): Promise<MeasuredPhase | undefined> {
    const stopProfiler = await this.#metered.profile(name)
    const before = (await this.#status()).counts
    await this.#meter.begin()
    await perform()
    const { totals, durationMs, functions } = await this.#meter.end()
    const profile = await stopProfiler()
    const syncs = (await this.#status()).counts.syncs - before.syncs
    if (syncs > (name === 'sync' ? work : 0)) return undefined
    return { name, work, totals, durationMs, functions, profile }
  }

  async #inBatches(count: number, change: (index: number) => void): Promise<void> {
    for (let index = 0; index < count; index++) {
      change(index)
      if ((index + 1) % this.#work.batch === 0 || index + 1 === count) await this.#settle()
    }
  }

  /** A member may ack a ping before it has handled the broadcasts on it, so it is at rest only if one more ping finds nothing. */
  async #settle(): Promise<void> {
    for (let isFirst = true; ; isFirst = false) {
      const before = (await this.#status()).counts
      this.#peers.drain(true)
      const { counts } = await this.#until((now) => !now.isDraining, 'did not answer every probe')
      await this.#meter.untilAsleep()
      // Each of the member's own probes may have caused one more ping.
      const drainingPings =
        counts.pings - before.pings - (counts.pingsAnswered - before.pingsAnswered)
      if (!isFirst && drainingPings <= 1) return
    }
  }

  /** Waits for the member's next probe, and for the ping that goes with it. */
  async #nextProbe(): Promise<{ readonly probes: number; readonly atMs: number }> {
    const before = (await this.#status()).counts.pingsAnswered
    const { counts } = await this.#until(
      (now) => now.counts.pingsAnswered > before,
      'stopped probing',
      3 * this.#metered.protocol.probeIntervalMs,
    )
    const atMs = performance.now()
    await this.#meter.untilAsleep()
    return { probes: counts.pingsAnswered, atMs }
  }

  /** `noProbeUntilMs` is the last time on the wall clock at which the member was seen to have sent only `probes` probes. */
  async #whileWatchingProbes<T>(
    probes: number,
    action: () => Promise<T>,
  ): Promise<{ readonly result: T; readonly noProbeUntilMs: number }> {
    let noProbeUntilMs = 0
    const look = async (atMs: number): Promise<void> => {
      const { counts } = await this.#peers.status()
      if (counts.pingsAnswered === probes) noProbeUntilMs = Math.max(noProbeUntilMs, atMs)
    }
    // If the peers have failed, the last look reports it.
    using _watching = setInterval(() => look(Date.now()).catch(() => {}), POLL_MS)
    const result = await action()
    await look(Number.POSITIVE_INFINITY)
    return { result, noProbeUntilMs }
  }

  /** Throws if the condition stays false although the member has nothing to do and the peers get no further. */
  async #until(
    isDone: (status: ScriptStatus) => boolean,
    symptom: string,
    extraMs = 0,
  ): Promise<ScriptStatus> {
    let progress = { pings: -1, atMs: 0 }
    for (;;) {
      const status = await this.#status()
      if (isDone(status)) return status
      // Only a drain can make progress without reaching its goal.
      const pings = status.isDraining ? status.counts.pings : 0
      if (pings !== progress.pings) progress = { pings, atMs: performance.now() }
      if (performance.now() > progress.atMs + this.#patienceMs + extraMs) {
        await this.#meter.untilAsleep()
        await waitFor(this.#patienceMs / 3, this.#metered.signal)
        const last = await this.#status()
        if (!isDone(last) && (!last.isDraining || last.counts.pings === pings)) {
          throw new WorkUndone(symptom, 'it was idle, and the peers were still waiting')
        }
      }
      await waitFor(POLL_MS, this.#metered.signal)
    }
  }

  async #requireView(gone: readonly string[]): Promise<void> {
    const peers = this.#peers
    await this.#require(
      () => peers.missing,
      'did not learn every peer',
      (missing) => `it lacked ${formatCount(missing)} of ${formatCount(peers.running.length)}`,
    )
    await this.#require(
      () => gone.filter((peer) => !peers.isGone(peer)).length,
      'did not remove every peer that had gone',
      (missing) => `it still listed ${formatCount(missing)} of ${formatCount(gone.length)}`,
    )
  }

  /** Waits for the member's reports until nothing is missing, or until they have stopped coming. */
  async #require(
    countMissing: () => number,
    symptom: string,
    describe: (missing: number) => string,
  ): Promise<void> {
    const { signal } = this.#metered
    for (let missing = countMissing(), sinceMs = performance.now(); missing > 0; ) {
      await waitFor(POLL_MS, signal)
      await this.#meter.untilAsleep()
      signal.throwIfAborted()
      if (countMissing() < missing) sinceMs = performance.now()
      missing = countMissing()
      if (missing > 0 && performance.now() > sinceMs + this.#patienceMs) {
        throw new WorkUndone(symptom, describe(missing))
      }
    }
  }

  /** Throws if the peers have failed, which is never the member's fault. */
  async #status(): Promise<ScriptStatus> {
    this.#metered.signal.throwIfAborted()
    const status = await this.#peers.status()
    if (status.unreadable !== null) {
      throw new UserError(
        `the scripted peers could not read a message (${status.unreadable.reason})`,
      )
    }
    if (status.dropped > 0) throw new UserError('the scripted peers dropped a datagram')
    return status
  }
}
