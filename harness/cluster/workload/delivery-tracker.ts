/**
 * Matches deliveries with publications as they arrive. An update is forgotten once every member has it, or after
 * `FOLLOW_S`, so memory does not grow with the run. Times are seconds since the load began. Updates of the warm-up
 * count only as evidence of a backlog.
 */
import type { UpdateDelivery } from '../../../agent/contract.ts'
import { samplesNeeded } from '../../../analysis/metrics/latency/quantile-interval.ts'
import { type Ranked, rank } from '../../../analysis/metrics/latency/ranked.ts'
import type { Samples } from '../../../analysis/metrics/latency/samples.ts'
import type { UpdatePercentiles, Updates } from '../../../analysis/records/updates.ts'
import { noSamples } from '../packets/packet-statistics.ts'
import { judgeSaturation } from './saturation.ts'
import { type Missing, TimeSlices } from './time-slices.ts'

/** A delivery that takes longer than this counts as missing. */
export const FOLLOW_S = 60
/** A member that goes down this soon after a publication may not have had its turn, and is not expected to receive it. */
const SPREADING = { minS: 2, meanLatencies: 5 }
/** Fewer updates than this, outstanding when the load ends, are stragglers and not a backlog. */
const BACKLOG_UPDATES_MIN = 10
/** Keeps the traces of `FOLLOW_S` within the exporter's default queue. */
const TRACED_DELIVERIES_PER_SECOND = 30
/** One member stands out if it is involved in this share of the missed deliveries, in at least this many updates. */
const OUTSTANDING = { share: 0.9, updatesMin: 10 }
const REACH_SHARES = [...Array.from({ length: 50 }, (_, index) => index / 50), 0.99, 0.999, 1]

/** A member's state for one update. `IMPLIED` means that it has reported a newer update from the same publisher. */
const [PENDING, REPORTED, IMPLIED] = [0, 1, 2]
const ANY_MEMBER = -1

/** One period in which a member was up. `slot` is the same for all periods at an address. */
type Uptime = {
  readonly member: string
  readonly slot: number
  readonly firstId: number
  downAtS: number
}

type OpenUpdate = {
  readonly id: number
  readonly atS: number
  readonly publisher: Uptime
  /** The members that were up at its publication, including the publisher. */
  readonly audience: readonly Uptime[]
  /** By slot. */
  readonly states: Uint8Array
  /** With `latest`, the id of the publisher's previous update. */
  readonly previousId: number | undefined
  /** The time of each delivery, if the update is traced. */
  readonly arrivals: Map<string, number> | undefined
  delivered: number
  slowestS: number
}

/** An update and its deliveries. `atS` is undefined for a delivery that never happened. */
export type UpdateTrace = {
  readonly id: number
  readonly publisher: string
  readonly atS: number
  readonly deliveries: readonly { readonly member: string; readonly atS: number | undefined }[]
}

type Tally = { missing: number; excused: number; incomplete: number; unreceived: number }
export type TrackerOptions = {
  readonly delivery: UpdateDelivery
  readonly rate: number
  readonly repairS?: number | undefined
  readonly trace?: ((trace: UpdateTrace) => void) | undefined
}

export class DeliveryTracker {
  /** Includes the warm-up: the backlog that builds up there would hide the growth during the measurement. */
  readonly wholeLoad = new TimeSlices()
  readonly latency = noSamples()
  /** When the publications ended. */
  endedAtS = Number.POSITIVE_INFINITY
  lastArrivalS = 0
  /** Replicated state may be announced again once a member has been suspected, removed or restarted. */
  hasMembershipChanged = false
  readonly #options: TrackerOptions
  readonly #slices = new TimeSlices()
  readonly #full = noSamples()
  readonly #tally: Tally = { missing: 0, excused: 0, incomplete: 0, unreceived: 0 }
  readonly #open = new Map<number, OpenUpdate>()
  readonly #uptimes = new Map<string, Uptime>()
  readonly #newestIds = new Map<string, number>()
  /** For recent ids, the slot of the member that may report the update without repeating a delivery. */
  readonly #exempt: Int32Array
  readonly #missesBy = { receiver: new Map<string, number>(), publisher: new Map<string, number>() }
  readonly #backlog = new Set<number>()
  #audience: readonly Uptime[] | undefined
  #began = { id: Number.POSITIVE_INFINITY, atS: 0 }
  #nextId = 0
  #firstOpenId = 0
  /** Reports of lower ids are overdue. */
  #oldestId = 0
  #nextTraceS = 0
  #repeated = 0
  #overdue = 0

  constructor(options: TrackerOptions) {
    this.#options = options
    this.#exempt = new Int32Array(Math.ceil(2 * options.rate * FOLLOW_S) + 1000)
  }

  /** The number of updates since `begin`. */
  get published(): number {
    return Math.max(0, this.#nextId - this.#began.id)
  }

  get hasBegun(): boolean {
    return Number.isFinite(this.#began.id)
  }

  /** The updates from now on are measured. */
  begin(atS: number): void {
    this.#began = { id: this.#nextId, atS }
  }

  /** The member is expected to receive the updates that are published from now on. */
  up(member: string): void {
    const slot = this.#uptimes.get(member)?.slot ?? this.#uptimes.size
    this.#uptimes.set(member, {
      member,
      slot,
      firstId: this.#nextId,
      downAtS: Number.POSITIVE_INFINITY,
    })
    this.#audience = undefined
  }

  down(member: string, atS: number): void {
    const uptime = this.#uptimes.get(member)
    if (uptime !== undefined) uptime.downAtS = atS
    this.hasMembershipChanged = true
    this.#audience = undefined
  }

  /** Updates are numbered from 0, in the order of these calls. The publisher must be up. */
  publish(member: string, atS: number): void {
    this.#expire(atS)
    const [id, publisher] = [this.#nextId++, this.#uptimes.get(member) as Uptime]
    this.#audience ??= [...this.#uptimes.values()].filter(
      ({ downAtS }) => downAtS === Number.POSITIVE_INFINITY,
    )
    const audience = this.#audience
    const isTraced = this.#options.trace !== undefined && this.hasBegun && atS >= this.#nextTraceS
    if (isTraced)
      this.#nextTraceS = atS + Math.max(1, audience.length / TRACED_DELIVERIES_PER_SECOND)
    const states = new Uint8Array(this.#uptimes.size)
    const [previousId, arrivals] = [this.#newestIds.get(member), isTraced ? new Map() : undefined]
    this.#open.set(id, {
      id,
      atS,
      publisher,
      audience,
      states,
      previousId,
      arrivals,
      delivered: 0,
      slowestS: 0,
    })
    this.#exempt[id % this.#exempt.length] = publisher.slot
    if (this.#options.delivery === 'latest') this.#newestIds.set(member, id)
  }

  /** Undefined if the update is no longer followed. */
  publishedAtS(id: number): number | undefined {
    return this.#open.get(id)?.atS
  }

  deliver(member: string, id: number, atS: number): void {
    const uptime = this.#uptimes.get(member)
    if (uptime === undefined || id < uptime.firstId || atS > uptime.downAtS) return
    const update = this.#open.get(id)
    const { slot } = uptime
    if (update?.publisher.slot === slot) return
    const weight = id < this.#began.id ? 0 : 1
    const mayRepeat = this.#options.delivery === 'latest' && this.hasMembershipChanged
    const repeats = mayRepeat ? 0 : weight
    if (id < this.#oldestId || (update !== undefined && atS - update.atS > FOLLOW_S))
      this.#overdue += weight
    else if (update === undefined) {
      const exempt = this.#exempt[id % this.#exempt.length]
      if (exempt !== slot && exempt !== ANY_MEMBER) this.#repeated += repeats
    } else if (update.states[slot] === PENDING) this.#deliverWithOlder(update, uptime, atS)
    else if (update.states[slot] === REPORTED) this.#repeated += repeats
    else update.states[slot] = REPORTED
  }

  /** The age of the oldest update that is being followed and that a running member lacks. Undefined if there is none. */
  longestWaitS(nowS: number): number | undefined {
    this.#expire(nowS)
    for (const update of this.#open.values()) {
      if (update.id < this.#began.id) continue
      if (this.#missingOf(update).some(({ downAtS }) => downAtS > nowS)) return nowS - update.atS
    }
    return undefined
  }

  /** Stops following all updates. Those that a member lacks now are missing. */
  closeAll(): void {
    for (const update of this.#open.values()) this.#close(update)
  }

  /** The results so far. An update that is still spreading at `nowS` is not held against the members that lack it. */
  result(nowS: number, wasCut = false) {
    const [tally, settled, alsoMissing] = [{ ...this.#tally }, noSamples(), [] as Missing[]]
    for (const update of this.#open.values()) {
      if (update.id < this.#began.id) continue
      const missing = this.#missingOf(update, nowS)
      if (missing.length === 0 && nowS - update.atS < this.#spreadingS) continue
      count(update, missing.length, tally, settled)
      alsoMissing.push({ atS: update.atS - this.#began.atS, count: missing.length })
    }
    const { missing, incomplete, excused, unreceived } = tally
    const deliveries = rank([this.latency])
    const [latency, full] = [
      percentiles(deliveries, missing),
      percentiles(rank([this.#full, settled]), incomplete),
    ]
    const saturation = judgeSaturation(this.wholeLoad, {
      durationS: Math.min(nowS, this.endedAtS),
      rate: this.#options.rate,
      hasBacklog: this.#backlog.size + this.#open.size >= BACKLOG_UPDATES_MIN,
      wasCut,
      repairS: this.#options.repairS,
    })
    return {
      published: this.published,
      latency,
      full,
      incomplete: full.count === 0 ? null : incomplete / full.count,
      missed: latency.count === 0 ? null : missing / latency.count,
      ...saturation,
      ...this.#mostlyMissedAt(),
      unreceived,
      excused,
      repeated: this.#repeated,
      overdue: this.#overdue,
      reach: (deliveries.count === 0 ? [] : REACH_SHARES).map((share) => ({
        afterS: deliveries.quantile(share),
        share: (share * deliveries.count) / latency.count,
      })),
      overTime: this.#slices.recorded(alsoMissing),
    } satisfies Partial<Updates>
  }

  #mostlyMissedAt(): Pick<Updates, 'mostlyMissedAt'> {
    const { missing, incomplete } = this.#tally
    if (incomplete < OUTSTANDING.updatesMin) return {}
    const found = (['receiver', 'publisher'] as const).flatMap((role) =>
      [...this.#missesBy[role]].flatMap(([member, count]) =>
        count >= OUTSTANDING.share * missing ? { member, role, count } : [],
      ),
    )
    // If a receiver and a publisher both stand out, either could be the cause.
    return found[0] && !found[1] ? { mostlyMissedAt: found[0] } : {}
  }

  get #spreadingS(): number {
    return Math.max(SPREADING.minS, SPREADING.meanLatencies * this.latency.meanS)
  }

  #deliverWithOlder(newest: OpenUpdate, { member, slot, firstId }: Uptime, atS: number): void {
    let update: OpenUpdate | undefined = newest
    while (
      update?.states[slot] === PENDING &&
      update.id >= firstId &&
      atS - update.atS <= FOLLOW_S
    ) {
      const latencyS = Math.max(0, atS - update.atS)
      update.states[slot] = update === newest ? REPORTED : IMPLIED
      if (update !== newest) this.#exempt[update.id % this.#exempt.length] = ANY_MEMBER
      update.slowestS = Math.max(update.slowestS, latencyS)
      update.arrivals?.set(member, atS)
      if (update.id >= this.#began.id) {
        this.latency.take(latencyS)
        this.#slices.add('published', update.atS - this.#began.atS, latencyS)
      }
      this.wholeLoad.add('published', update.atS, latencyS)
      this.wholeLoad.add('arrived', Math.min(atS, this.endedAtS), latencyS)
      if (atS > this.endedAtS && this.#backlog.size < BACKLOG_UPDATES_MIN)
        this.#backlog.add(update.id)
      if (++update.delivered === update.audience.length - 1) this.#close(update)
      update = this.#open.get(update.previousId ?? -1)
    }
    this.lastArrivalS = Math.max(this.lastArrivalS, atS)
  }

  #expire(nowS: number): void {
    for (; this.#firstOpenId < this.#nextId; this.#firstOpenId++) {
      const update = this.#open.get(this.#firstOpenId)
      if (update === undefined) continue
      if (nowS - update.atS <= FOLLOW_S) break
      this.#close(update)
      this.#oldestId = update.id + 1
    }
    this.#oldestId = Math.max(this.#oldestId, this.#nextId - this.#exempt.length)
  }

  #close(update: OpenUpdate): void {
    const { id, atS, publisher, arrivals } = update
    this.#open.delete(id)
    if (id < this.#began.id) return
    const missing = this.#missingOf(update)
    count(update, missing.length, this.#tally, this.#full)
    if (missing.length > 0) this.#slices.add('missing', atS - this.#began.atS, missing.length)
    for (const receiver of missing) {
      increment(this.#missesBy.receiver, receiver.member)
      increment(this.#missesBy.publisher, publisher.member)
    }
    if (arrivals === undefined) return
    const members = [...arrivals.keys(), ...missing.map(({ member }) => member)]
    const deliveries = members.map((member) => ({ member, atS: arrivals.get(member) }))
    this.#options.trace?.({ id, atS, publisher: publisher.member, deliveries })
  }

  /** The members that lack the update, although they were up while it spread. Observation ended at `untilS`. */
  #missingOf(update: OpenUpdate, untilS = Number.POSITIVE_INFINITY): Uptime[] {
    const { atS, publisher, audience, states, delivered } = update
    const spreadAtS = atS + this.#spreadingS
    // A publisher takes with it an update that it has not passed on, and with `latest` its whole state.
    const dependsOnPublisher = delivered === 0 || this.#options.delivery === 'latest'
    if (untilS < spreadAtS || (dependsOnPublisher && publisher.downAtS < spreadAtS)) return []
    return audience.filter(
      (one) => one !== publisher && states[one.slot] === PENDING && one.downAtS >= spreadAtS,
    )
  }
}

function count(
  { audience, delivered, slowestS }: OpenUpdate,
  missing: number,
  tally: Tally,
  full: Samples,
): void {
  tally.missing += missing
  tally.excused += audience.length - 1 - delivered - missing
  if (missing > 0) tally.incomplete += 1
  else if (delivered > 0) full.take(slowestS)
  if (missing > 0 && delivered === 0) tally.unreceived += 1
}

function increment(counts: Map<string, number>, member: string): void {
  counts.set(member, (counts.get(member) ?? 0) + 1)
}

function percentiles(samples: Ranked, missing: number): UpdatePercentiles {
  const count = samples.count + missing
  const observed = (q: number): number | null => {
    const position = Math.ceil(q * count - 1e-9)
    return position >= 1 && position <= samples.count ? samples.at(position) : null
  }
  const reliable = (q: number): number | null => (count >= samplesNeeded(q) ? observed(q) : null)
  return {
    count,
    missing,
    p50: reliable(0.5),
    p99: reliable(0.99),
    rough: { p50: observed(0.5), p99: observed(0.99) },
  }
}
