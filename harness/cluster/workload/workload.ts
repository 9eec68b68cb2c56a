/**
 * Publishes updates on a started cluster of any backend, at seeded Poisson times that do not depend on the members.
 * Give it all events from the members' start on, and call `start`, `begin`, `end`, `drain` and `result` in this order.
 */
import type { UpdateDelivery, UpdateEvent } from '../../../agent/contract.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import type { Updates } from '../../../analysis/records/updates.ts'
import { refuse } from '../../machine/option.ts'
import type { Cluster } from '../members/cluster.ts'
import type { ReceivedEvent } from '../members/member-rows.ts'
import { Audience, type AudienceCluster } from './audience.ts'
import { DeliveryTracker, FOLLOW_S, type UpdateTrace } from './delivery-tracker.ts'
import { Integrity } from './integrity.ts'
import { Payloads } from './payloads.ts'
import { ASSUMED_REPAIR_S } from './saturation.ts'
import { HOW_TO_PUBLISH, type UpdateLoad } from './update-options.ts'

export type LoadedCluster = AudienceCluster & Pick<Cluster, 'nowNs' | 'wait' | 'report' | 'publish'>

/** How soon a pause or an exit is noticed between publications. */
const REFRESH_MS = 100
const QUEUE_READING_MS = 2000
const LATE_S = 0.01
/** A receipt may precede its publication by this much because of a coarse clock, or that of another host. */
const CLOCK_ERROR_S = 0.02
/** The wait for late deliveries ends early after this long without one, or after twice the longest latency. */
const QUIET_S = { each: 5, latest: ASSUMED_REPAIR_S }
/** Keeps the workload's random numbers apart from those of the scenario and the members. */
const RANDOM_STREAM = 2 ** 30

type Running = {
  readonly cluster: LoadedCluster
  readonly audience: Audience
  readonly tracker: DeliveryTracker
}

export class Workload implements Disposable {
  readonly #load: UpdateLoad
  readonly #wasCut: () => boolean
  readonly #repairS: number | undefined
  readonly #random: () => number
  readonly #payloads: Payloads
  readonly #stopped = new AbortController()
  /** The latest `broadcastQueue` gauge of each member. */
  readonly #queues = new Map<string, number>()
  /** The members whose timestamps are from another clock. Their deliveries are timed when swimbench reads them. */
  readonly #membersWithOtherClock = new Set<string>()
  readonly #late = { count: 0, maxS: 0 }
  readonly #counts = { untaken: 0, unknown: 0 }
  readonly #integrity = new Integrity()
  #running: Running | undefined
  #delivery: UpdateDelivery | undefined
  #memberWithoutUpdates: string | undefined
  #startedAtNs = 0
  #dueNs = 0
  #nextId = 0
  #wait: Updates['wait'] = null
  #failure: unknown

  /** `wasCut` tells whether an injected fault has cut members off. `repairS` is the result of `repairTimeS`. */
  constructor(load: UpdateLoad, seed: number, wasCut = () => false, repairS?: number) {
    this.#repairS = repairS
    this.#wasCut = wasCut
    this.#load = load
    this.#random = seededRandom(seed, RANDOM_STREAM)
    this.#payloads = new Payloads(load.bytes, seededRandom(seed, RANDOM_STREAM + 1))
  }

  /** The number of updates since `begin`. */
  get published(): number {
    return this.#running?.tracker.published ?? 0
  }

  get membersWithOtherClock(): readonly string[] {
    return [...this.#membersWithOtherClock]
  }

  take(event: ReceivedEvent): void {
    if (event.event === 'update') this.#takeUpdate(event)
    else if (event.event === 'member') {
      if (event.state !== 'alive' && this.#running)
        this.#running.tracker.hasMembershipChanged = true
    } else if (event.event === 'counters') {
      const length = event.gauges?.['broadcastQueue']
      if (length !== undefined) this.#queues.set(event.agent, length)
    } else if (event.event === 'ready') {
      // A restarted member may receive updates again that its previous process has reported.
      if (this.#running !== undefined) this.#refresh(this.#running)
      this.#delivery ??= event.updates
      if (event.updates === undefined) this.#memberWithoutUpdates ??= event.agent
    }
  }

  /** Publishes in the background until `end`. `trace` gets a sample of the measured updates, with the time of this call. */
  start(cluster: LoadedCluster, trace?: (trace: UpdateTrace, startedAtNs: number) => void): void {
    const [delivery, member] = [this.#delivery, this.#memberWithoutUpdates]
    if (delivery === undefined || member !== undefined || cluster.publish === undefined) {
      refuse(
        `member ${member ?? cluster.running[0]} cannot publish updates: its ready event has no "updates"`,
        HOW_TO_PUBLISH,
      )
    }
    const tracker = new DeliveryTracker({
      delivery,
      rate: this.#load.rate,
      repairS: this.#repairS,
      trace: trace && ((one) => trace(one, this.#startedAtNs)),
    })
    this.#running = { cluster, tracker, audience: new Audience(cluster) }
    this.#startedAtNs = cluster.nowNs()
    this.#dueNs = this.#startedAtNs + this.#gapNs()
    for (const loop of [
      this.#keepPublishing(this.#running),
      this.#keepReadingQueues(this.#running),
    ]) {
      loop.catch((error) => {
        this.#failure ??= error
      })
    }
  }

  /** The updates from now on are measured. */
  begin(): void {
    this.#running?.tracker.begin(this.#secondsAt(this.#publishDue(this.#running)))
  }

  end(): void {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#running === undefined || this.#stopped.signal.aborted) return
    this.#running.tracker.endedAtS = this.#secondsAt(this.#publishDue(this.#running))
    this.#stopped.abort()
  }

  [Symbol.dispose](): void {
    this.#stopped.abort()
  }

  /** Waits for late deliveries, until at most `FOLLOW_S` after `end`. `note` is called if that takes a while. */
  async drain(signal: AbortSignal, note?: (text: string) => void): Promise<void> {
    if (this.#running === undefined) return
    const { cluster, tracker } = this.#running
    const { endedAtS, latency } = tracker
    const nowS = (): number => this.#secondsAt(cluster.nowNs())
    const isQuiet = (): boolean => {
      const hasHeardNothing = latency.count + this.#counts.unknown === 0
      const quietS = hasHeardNothing ? QUIET_S.latest : QUIET_S[this.#delivery ?? 'each']
      const silenceS = nowS() - Math.max(endedAtS, tracker.lastArrivalS)
      return (
        !this.#meanQueue() && silenceS >= Math.max(quietS, Math.min(2 * latency.maxS, FOLLOW_S / 2))
      )
    }
    const repairS = this.#repairS ?? ASSUMED_REPAIR_S
    const isWaiting = (): boolean => {
      const waitS = tracker.longestWaitS(nowS())
      // An update that arrived altered is not sent again.
      return (
        waitS !== undefined && (!isQuiet() || (waitS < repairS && !this.#integrity.counts.damaged))
      )
    }
    for (let round = 1; isWaiting(); round++) {
      await cluster.wait(REFRESH_MS * Math.min(round, 10), signal)
      if (signal.aborted) return
      if (round === 7) note?.(`Waiting up to ${FOLLOW_S} s for late deliveries.`)
      this.#refresh(this.#running)
      if (this.#queues.size > 0) await cluster.report(QUEUE_READING_MS, signal)
    }
    const durationS = Math.min(FOLLOW_S, nowS() - endedAtS)
    tracker.closeAll()
    const { missed, overdue } = tracker.result(nowS())
    // A short wait ends while the last retransmissions are still queued, which says nothing about older misses.
    const isQueued = overdue > 0 || (durationS >= FOLLOW_S / 2 && !isQuiet())
    const queue = this.#meanQueue()
    // Silence is evidence of loss only if other deliveries did arrive.
    const isLost = repairS <= FOLLOW_S && (latency.count > 0 || queue === 0)
    this.#wait = {
      durationS,
      limitS: FOLLOW_S,
      queue,
      missingAre: missed && (isQueued || isLost) ? (isQueued ? 'queued' : 'lost') : null,
      ...(repairS > FOLLOW_S && { repairS }),
    }
  }

  /** The results so far, without the costs. Undefined before `begin`. */
  result(): Updates | undefined {
    if (!this.#running?.tracker.hasBegun) return undefined
    const { cluster, tracker } = this.#running
    const facts = {
      ...this.#load,
      delivery: this.#delivery ?? 'each',
      cpuPerUpdate: null,
      bytesPerUpdate: null,
      wait: this.#wait,
      ...this.#counts,
      ...this.#integrity.counts,
      late: { ...this.#late },
      ...tracker.result(
        Math.min(tracker.endedAtS, this.#secondsAt(cluster.nowNs())),
        this.#wasCut(),
      ),
    }
    return { verdict: deliveryVerdict(facts), ...facts }
  }

  #takeUpdate({ agent, payload, timeNs }: UpdateEvent): void {
    const read = this.#payloads.read(payload)
    if (read === undefined || read.id >= this.#nextId) {
      this.#counts.unknown += 1
      return
    }
    const { id, condition } = read
    this.#integrity.take(condition, payload.length)
    if (condition === 'altered') this.#counts.unknown += 1
    if (condition === 'altered' || this.#running === undefined || this.#wait !== null) return
    const { cluster, tracker } = this.#running
    // A timestamp from another clock would make deliveries too fast, or overdue.
    const earlyS = (tracker.publishedAtS(id) ?? -Infinity) - this.#secondsAt(timeNs)
    if (earlyS > CLOCK_ERROR_S || Math.abs(cluster.nowNs() - timeNs) > FOLLOW_S * 1e9)
      this.#membersWithOtherClock.add(agent)
    const atNs = this.#membersWithOtherClock.has(agent) ? cluster.nowNs() : timeNs
    tracker.deliver(agent, id, this.#secondsAt(atNs))
  }

  async #keepPublishing(running: Running): Promise<void> {
    const { cluster } = running
    const { signal } = this.#stopped
    while (!signal.aborted) {
      this.#publishDue(running)
      // A virtual clock rounds its time, so a wait of almost zero might not advance it.
      const untilDueMs = Math.max(0.001, (this.#dueNs - cluster.nowNs()) / 1e6)
      await cluster.wait(Math.min(REFRESH_MS, untilDueMs), signal)
    }
  }

  async #keepReadingQueues({ cluster, tracker }: Running): Promise<void> {
    const { signal } = this.#stopped
    while (!signal.aborted) {
      await cluster.wait(QUEUE_READING_MS, signal)
      if (signal.aborted || this.#queues.size === 0) continue
      await cluster.report(QUEUE_READING_MS, signal)
      const length = this.#meanQueue()
      if (length !== null) tracker.wholeLoad.add('queue', this.#secondsAt(cluster.nowNs()), length)
    }
  }

  /** Sends every publication that is due, and returns the time up to which that is done. */
  #publishDue(running: Running): number {
    const { cluster, audience, tracker } = running
    const nowNs = cluster.nowNs()
    this.#refresh(running)
    for (; this.#dueNs <= nowNs; this.#dueNs += this.#gapNs()) {
      const member = audience.members[Math.floor(this.#random() * audience.members.length)]
      if (member === undefined) continue
      const payload = this.#payloads.make(this.#nextId++)
      tracker.publish(member, this.#secondsAt(this.#dueNs))
      const lateS = (cluster.nowNs() - this.#dueNs) / 1e9
      const isTaken = cluster.publish?.(member, payload)
      if (!tracker.hasBegun) continue
      if (!isTaken) this.#counts.untaken += 1
      if (lateS > LATE_S) this.#late.count += 1
      this.#late.maxS = Math.max(this.#late.maxS, lateS)
    }
    return nowNs
  }

  #refresh({ cluster, audience, tracker }: Running): void {
    audience.refresh((member, isUp) => {
      if (isUp) tracker.up(member)
      else tracker.down(member, this.#secondsAt(cluster.nowNs()))
    })
  }

  /** Null if no member that is up reports its queue. */
  #meanQueue(): number | null {
    const lengths =
      this.#running?.audience.members.flatMap((member) => this.#queues.get(member) ?? []) ?? []
    return lengths.length === 0
      ? null
      : lengths.reduce((sum, length) => sum + length) / lengths.length
  }

  #gapNs(): number {
    return (-Math.log(1 - this.#random()) / this.#load.rate) * 1e9
  }

  #secondsAt(atNs: number): number {
    return (atNs - this.#startedAtNs) / 1e9
  }
}

function deliveryVerdict(facts: Omit<Updates, 'verdict'>): Updates['verdict'] {
  if (facts.growth?.of === 'latency') return 'saturated'
  if (facts.damaged) return 'damaged'
  if (facts.missed) return 'missed'
  if (facts.unknown > 0) return 'damaged'
  if (facts.repeated > 0) return 'repeated'
  if (facts.missed === null) return 'unmeasured'
  if (facts.growth) return 'queueing'
  return facts.tooShort ? 'unjudged' : 'delivered'
}
