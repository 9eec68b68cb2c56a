/** The phases of a cost run among scripted peers. Each ends with the member at rest, and checks that it did the work. */

import { isLeak, LEAK_MEASURES } from '../../analysis/cost/metrics/measures.ts'
import { formatCount } from '../../analysis/formatting/format.ts'
import type { CostPhaseName } from '../../analysis/records/cost.ts'
import type { Peers } from '../cluster/members/peers.ts'
import { waitFor } from '../machine/wait.ts'
import { IdlePhase } from './idle-phase.ts'
import { LockStep } from './lock-step.ts'
import { aboveRest, type MeasuredPhase, WorkUndone } from './measured-phase.ts'
import type { Meter } from './meter.ts'
import type { MeteredCluster } from './metered-cluster.ts'
import type { PeerWork } from './peer-work.ts'
import { LINGER_MS, type Repeatable, type Soak } from './soak.ts'

type Performed = Pick<MeasuredPhase, 'work' | 'done'>

/** A busy member skips timers, so it spends less on them than at rest. */
const RESTING_SHARE_MAX = 0.5
/** Longer than the deadline of the probe that nobody answers, in `lock-step.go`. */
const TIME_OUT_MS = 350
const LINGER_POLL_MS = 500
/** The updates or peers in one round of a soak. They fit into memberlist's queue of handlers. */
const SOAK_BATCH = 100
/** memberlist often sends no probe in the cycle in which it forgets members, so that probe is awaited only briefly. */
const SKIPPED_PROBE_MS = 100

export class PeerPhases implements Repeatable {
  readonly #metered: MeteredCluster
  readonly #peers: Peers
  readonly #work: PeerWork
  readonly #meter: Meter
  readonly #step: LockStep
  readonly #idle: IdlePhase
  #hasBegun = false

  constructor(metered: MeteredCluster, peers: Peers, work: PeerWork) {
    this.#metered = metered
    this.#peers = peers
    this.#work = work
    this.#meter = metered.meterOf(metered.measured)
    this.#step = new LockStep(peers, this.#meter, metered.signal)
    this.#idle = new IdlePhase(metered, this.#step)
  }

  /** Undefined if the phase does not apply to the member, or could not be measured. */
  async perform(phase: CostPhaseName): Promise<MeasuredPhase | undefined> {
    if (!this.#hasBegun) await this.#step.begin()
    this.#hasBegun = true
    const phases: Record<CostPhaseName, () => Promise<MeasuredPhase | undefined>> = {
      join: () => this.#join(),
      idle: () => this.#rest(),
      sync: () => this.#sync(),
      updates: () => this.#updates(),
      suspicion: () => this.#suspicion(),
      turnover: () => this.#turnover(),
      retained: () => this.#retained(),
    }
    return await phases[phase]()
  }

  async repeat(phase: CostPhaseName, work: number, { hasCrashes = false }: Soak): Promise<number> {
    if (!this.#hasBegun) {
      await this.#step.begin()
      await this.#idle.nextProbe()
    }
    this.#hasBegun = true
    let done = 0
    while (done < work)
      done += await this.#round(phase, Math.min(SOAK_BATCH, work - done), hasCrashes)
    await this.#step.settle()
    return done
  }

  /** Returns its units of work. */
  async #round(phase: CostPhaseName, size: number, hasCrashes: boolean): Promise<number> {
    const { measured, publish, nextPayload } = this.#metered
    if (phase === 'idle') {
      await this.#idle.repeat(size, this.#work.cyclesAtOnce)
    } else if (phase === 'updates') {
      for (let count = 0; count < this.#work.sideCalls; count++) this.#meter.tell('side-call')
      for (let count = 0; count < size; count++)
        if (count % 2 === 0) publish(measured)
        else this.#peers.publish(nextPayload())
      await this.#step.settle()
    } else if (phase === 'turnover') {
      const joined = Array.from({ length: size }, () => this.#peers.join())
      await this.#step.settle()
      for (const [index, peer] of joined.entries())
        this.#peers.stop(hasCrashes && index % 2 === 1 ? 'crash' : 'leave', peer)
      await this.#step.settle()
      // memberlist forgets them when its probes have gone round the list.
      if (this.#meter.tell('expire'))
        await this.#idle.repeat(
          this.#peers.running.length + 1,
          this.#work.cyclesAtOnce,
          SKIPPED_PROBE_MS,
        )
    } else return (await this.perform(phase))?.work ?? size
    return size
  }

  /** Stopped timers add nothing to the other phases. */
  withoutRest(phase: MeasuredPhase, idle: MeasuredPhase): MeasuredPhase {
    if (phase === idle || this.#meter.hasStoppedTimers) return phase
    return aboveRest(phase, idle, RESTING_SHARE_MAX)
  }

  /**
   * What looks like a leak may be a pool that fills once, or may end with a timeout. So the phase is performed again, and
   * only the growth that outlasts the timeouts is worth a soak.
   */
  async confirmLeaks(phase: MeasuredPhase): Promise<MeasuredPhase> {
    const seen = LEAK_MEASURES.filter((measure) => isLeak(phase.totals[measure], phase.work))
    if (seen.length === 0) return phase
    const before = await this.#meter.holdings()
    await this.perform(phase.name)
    const totals = { ...phase.totals }
    for (let waitedMs = 0; ; waitedMs += LINGER_POLL_MS) {
      const now = await this.#meter.holdings()
      for (const measure of seen)
        totals[measure] = Math.min(
          phase.totals[measure] ?? 0,
          (now[measure] ?? 0) - (before[measure] ?? 0),
        )
      const isLeaking = seen.some((measure) => isLeak(totals[measure], phase.work))
      if (!isLeaking || waitedMs >= LINGER_MS) return { ...phase, totals }
      await waitFor(LINGER_POLL_MS, this.#metered.signal)
      this.#metered.signal.throwIfAborted()
    }
  }

  async #join(): Promise<MeasuredPhase | undefined> {
    const { joins } = this.#work
    const measured = await this.#measure('join', async () => {
      await this.#inBatches(joins, () => this.#peers.join())
      return { work: joins }
    })
    await this.#requireView([])
    return measured
  }

  async #rest(): Promise<MeasuredPhase | undefined> {
    if (!this.#meter.hasStoppedTimers) return await this.#idle.measureByClock()
    await this.#idle.nextProbe()
    return await this.#measure('idle', () => this.#idle.runCycles())
  }

  async #sync(): Promise<MeasuredPhase | undefined> {
    const { syncs } = this.#work
    return await this.#measure('sync', async () => {
      for (let count = 0; count < syncs; count++) {
        const before = (await this.#step.status()).counts.syncs
        this.#peers.sync()
        const symptom = 'did not answer a state sync'
        await this.#step.require(({ counts }) => counts.syncs === before, symptom)
      }
      return { work: syncs }
    })
  }

  /** Half of the updates come from peers, and the member publishes the others. */
  async #updates(): Promise<MeasuredPhase | undefined> {
    const { measured: member, canPublish, publish, nextPayload, receipts } = this.#metered
    if (!canPublish) return undefined
    const { steadyUpdates, burstUpdates } = this.#work
    const pairs = steadyUpdates + burstUpdates
    const earlier = receipts(member)
    const measured = await this.#measure('updates', async () => {
      for (let count = 0; count < this.#work.sideCalls; count++)
        if (this.#meter.tell('side-call')) await this.#step.wait()
      for (const size of [...Array<number>(steadyUpdates).fill(1), burstUpdates].filter(Boolean)) {
        for (let count = 0; count < size; count++) publish(member)
        await this.#step.wait()
        for (let count = 0; count < size; count++) this.#peers.publish(nextPayload())
        await this.#step.settle()
      }
      return { work: 2 * pairs }
    })
    await this.#require(
      () => earlier + pairs - receipts(member),
      'did not receive every update',
      (missing) => `it missed ${formatCount(missing)} of ${formatCount(pairs)}`,
    )
    return measured
  }

  /**
   * Peers suspect each other and refute that, ask the member to relay probes, and suspect the member itself. `done` is the
   * share of the relays and refutations that it has made.
   */
  async #suspicion(): Promise<MeasuredPhase | undefined> {
    const { suspectedPeers, relays, refutations } = this.#work
    const suspected = this.#peers.running.slice(0, suspectedPeers)
    const measured = await this.#measure('suspicion', async () => {
      await this.#ignoreProbe()
      this.#peers.pace({ kind: 'suspect', members: suspected })
      await this.#step.settle()
      const relayed = await this.#relay(relays)
      let refuted = 0
      while (refuted < refutations && (await this.#suspectMember())) refuted++
      const done = (relayed + refuted) / (relays + refutations)
      return { work: suspected.length + refutations, done }
    })
    await this.#requireView([])
    return measured
  }

  /** A running timer would put the failed probe at a different place in each run. */
  async #ignoreProbe(): Promise<void> {
    if (!this.#meter.hasStoppedTimers) return
    // The member is meant to wait for this probe.
    const { blockedS } = this.#step
    this.#peers.pace({ kind: 'ignore-probe' })
    await this.#step.status()
    this.#meter.tell('time-out')
    await this.#step.wait({
      isPending: ({ outstanding }) => outstanding?.isProbeDue === true,
      quietMs: TIME_OUT_MS,
    })
    this.#step.blockedS = blockedS
    await this.#step.settle()
    this.#peers.pace({ kind: 'give-up' })
  }

  /** Returns the number of probes that the member has relayed. */
  async #relay(count: number): Promise<number> {
    this.#peers.pace({ kind: 'relay', count })
    await this.#step.wait({ isPending: ({ outstanding }) => (outstanding?.relays ?? 0) > 0 })
    const { outstanding } = await this.#step.status()
    this.#peers.pace({ kind: 'give-up' })
    return count - (outstanding?.relays ?? 0)
  }

  /** Returns whether the member has refuted the suspicion. */
  async #suspectMember(): Promise<boolean> {
    this.#peers.pace({ kind: 'suspect', members: [this.#metered.measured] })
    await this.#step.deliver()
    return await this.#step.drain()
  }

  async #turnover(): Promise<MeasuredPhase | undefined> {
    const { replaced } = this.#work
    const gone = this.#peers.running.slice(-replaced)
    const measured = await this.#measure('turnover', async () => {
      await this.#inBatches(replaced, (index) =>
        this.#peers.stop(index % 2 === 0 ? 'leave' : 'crash', gone[index] ?? ''),
      )
      await this.#inBatches(replaced, () => this.#peers.join())
      return { work: replaced }
    })
    await this.#requireView(gone)
    return measured
  }

  /**
   * memberlist forgets members when its probes have gone round the list, which takes a cycle for each member that is
   * alive. So all peers but one usually leave, and two probes of that one enclose a whole round.
   */
  async #retained(): Promise<MeasuredPhase> {
    const { running } = this.#peers
    const gone = running.slice(this.#work.leaving === 'all but one' ? 1 : -this.#work.leaving)
    for (const peer of gone) this.#peers.stop('leave', peer)
    await this.#step.settle()
    await this.#requireView(gone)
    if (this.#peers.running.length === 1 && this.#meter.tell('expire')) {
      await this.#step.wait()
      await this.#idle.nextProbe()
      await this.#idle.nextProbe()
    }
    const totals = await this.#meter.levels()
    const stopProfiler = await this.#metered.profile('retained')
    return { name: 'retained', work: 1, totals, profile: await stopProfiler() }
  }

  /** Undefined if the member started a state sync of its own, which costs as much as hundreds of other messages. */
  async #measure(
    name: CostPhaseName,
    perform: () => Promise<Performed>,
  ): Promise<MeasuredPhase | undefined> {
    const stopProfiler = await this.#metered.profile(name)
    const before = (await this.#step.status()).counts
    await this.#meter.begin()
    this.#step.blockedS = 0
    const performed = await perform()
    const { totals, durationMs, functions } = await this.#meter.end()
    const profile = await stopProfiler()
    const syncs = (await this.#step.status()).counts.syncs - before.syncs
    if (syncs > (name === 'sync' ? performed.work : 0)) return undefined
    // Valgrind's threads take turns, and sleep while they wait for theirs.
    const blocked = functions === undefined && { blockedS: this.#step.blockedS }
    return { name, ...performed, totals: { ...totals, ...blocked }, durationMs, functions, profile }
  }

  async #inBatches(count: number, change: (index: number) => void): Promise<void> {
    for (let index = 0; index < count; index++) {
      change(index)
      if ((index + 1) % this.#work.batch === 0 || index + 1 === count) await this.#step.settle()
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
    for (let missing = countMissing(); missing > 0; missing = countMissing()) {
      const hasProgressed = await this.#step.wait({ isPending: () => countMissing() >= missing })
      if (!hasProgressed) throw new WorkUndone(symptom, describe(missing))
    }
  }
}
