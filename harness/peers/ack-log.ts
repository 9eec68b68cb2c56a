/** The time from a ping's arrival at a real member to its ack, for the pings that the peers send anyway. */
import { summarizeLatency } from '../../analysis/metrics/latency/summarize-latency.ts'
import type { Acks, SlowAck } from '../../analysis/records/peers.ts'
import type { Exchanges, Span } from './process/control.ts'

/** A member's CPU time and its waits for a CPU since the previous step. */
export type Activity = { readonly usedMs: number; readonly waitedMs: number }

type Step = Pick<Exchanges, 'pings' | 'acks' | 'syncs' | 'stalls' | 'atMs'> & {
  /** By member. */
  readonly activity: ReadonlyMap<string, Activity>
}

type Ping = {
  readonly member: string
  readonly atMs: number
  /** The part of its wait in which the peers stalled. */
  stalledMs: number
  /** In all steps that its wait touched. */
  usedMs: number
  waitedMs: number
}

type Timed = { readonly atMs: number; readonly waitMs: number }

const SLOWEST_MAX = 5
const POINTS_MAX = 600
/** Beyond this, only every second ack is kept for the percentiles, then every fourth, and so on. */
const KEPT_MAX = 20_000
/** A ping that has waited this long is no longer followed. */
const OPEN_MS_MAX = 60_000
/** A member merges the state after the connection has ended, for about as long again. */
const MERGE_MS_MIN = 50
/** The activity of whole steps says nothing about a shorter wait. */
const EXPLAINED_MS_MIN = 10

export class AckLog {
  readonly #fromMs: number
  readonly #timeoutMs: number
  readonly #open = new Map<number, Ping>()
  #nowMs = 0
  #count = 0
  #lateAcks = 0
  #givenUp = 0
  #discarded = 0
  #kept: Timed[] = []
  #stride = 1
  #slowest: (Ping & Timed)[] = []
  #syncs: Span[] = []

  /** It takes the pings from `fromMs` on. An ack is late after `timeoutMs`. */
  constructor(fromMs: number, timeoutMs: number) {
    this.#fromMs = fromMs
    this.#timeoutMs = timeoutMs
  }

  take({ pings, acks, syncs, stalls, activity, atMs: nowMs }: Step): void {
    this.#nowMs = nowMs
    for (const { sequence, member, atMs } of pings) {
      if (atMs >= this.#fromMs)
        this.#open.set(sequence, { member, atMs, stalledMs: 0, usedMs: 0, waitedMs: 0 })
    }
    // Of a duplicate, the first counts.
    const ackedAtMs = new Map(acks.toReversed().map(({ sequence, atMs }) => [sequence, atMs]))
    for (const [sequence, ping] of this.#open) {
      const endMs = ackedAtMs.get(sequence)
      const wait = { fromMs: ping.atMs, toMs: endMs ?? nowMs }
      for (const stall of stalls) ping.stalledMs += overlapMs(stall, wait)
      ping.usedMs += activity.get(ping.member)?.usedMs ?? 0
      ping.waitedMs += activity.get(ping.member)?.waitedMs ?? 0
      if (endMs === undefined && nowMs - ping.atMs < OPEN_MS_MAX) continue
      this.#open.delete(sequence)
      const isLate = this.#isLate(ping, wait.toMs)
      if (endMs === undefined) {
        if (isLate) this.#givenUp++
        else this.#discarded++
        continue
      }
      if (isLate) this.#lateAcks++
      this.#keep({ ...ping, waitMs: Math.max(0, endMs - ping.atMs) })
    }
    this.#syncs = [...this.#syncs, ...syncs].filter(
      (sync) => sync.toMs > nowMs - OPEN_MS_MAX || this.#slowest.some((one) => isDuring(sync, one)),
    )
  }

  /** Times are in seconds since `fromMs`. */
  summary(): Acks {
    const { p50, p99 } = summarizeLatency([
      Float64Array.from(this.#kept, ({ waitMs }) => waitMs / 1000),
    ])
    const overdue = [...this.#open.values()].filter((ping) => this.#isLate(ping, this.#nowMs))
    const unanswered = this.#givenUp + overdue.length
    const slowest = this.#slowest.map((ack) => ({ ...this.#point(ack), cause: this.#causeOf(ack) }))
    return {
      count: this.#count,
      p50,
      p99,
      max: slowest[0]?.durationS ?? null,
      late: this.#lateAcks + unanswered,
      unanswered,
      discarded: this.#discarded,
      timeoutS: this.#timeoutMs / 1000,
      slowest,
      overTime: this.#overTime(),
    }
  }

  #isLate({ atMs, stalledMs }: Ping, endMs: number): boolean {
    return endMs - atMs - stalledMs > this.#timeoutMs
  }

  #keep(ack: Ping & Timed): void {
    // If the whole machine stood still for most of the wait, that time is not the member's.
    if (ack.stalledMs > ack.waitMs / 2) {
      this.#discarded++
      return
    }
    this.#slowest = [...this.#slowest, ack].sort(bySlowness).slice(0, SLOWEST_MAX)
    if (this.#count++ % this.#stride === 0) this.#kept.push({ atMs: ack.atMs, waitMs: ack.waitMs })
    if (this.#kept.length < KEPT_MAX) return
    this.#kept = this.#kept.filter((_, index) => index % 2 === 0)
    this.#stride *= 2
  }

  /** The slowest ack of each stretch of time. */
  #overTime(): Acks['overTime'] {
    const stretchMs = (this.#nowMs - this.#fromMs) / POINTS_MAX
    const stretches = Map.groupBy([...this.#kept, ...this.#slowest], ({ atMs }) =>
      Math.floor((atMs - this.#fromMs) / stretchMs),
    )
    return [...stretches.values()]
      .flatMap((acks) => acks.sort(bySlowness).slice(0, 1))
      .sort((a, b) => a.atMs - b.atMs)
      .map((ack) => this.#point(ack))
  }

  #point({ atMs, waitMs }: Timed): Acks['overTime'][number] {
    return { atS: (atMs - this.#fromMs) / 1000, durationS: waitMs / 1000 }
  }

  /** The member's activity is known for whole steps, so it can only rule a cause out. One is named if no other is left. */
  #causeOf(ack: Ping & Timed): SlowAck['cause'] {
    const { waitMs, usedMs, waitedMs } = ack
    const [mayHaveRun, mayHaveQueued] = [usedMs > waitMs / 2, waitedMs > waitMs / 2]
    if (!mayHaveQueued && this.#syncs.some((sync) => isDuring(sync, ack))) return 'state-sync'
    if (waitMs < EXPLAINED_MS_MIN || (mayHaveRun && mayHaveQueued)) return null
    if (mayHaveRun) return 'busy'
    if (mayHaveQueued) return 'cpu-wait'
    return usedMs + waitedMs < waitMs / 2 ? 'blocked' : null
  }
}

function bySlowness(a: Timed, b: Timed): number {
  return b.waitMs - a.waitMs
}

function overlapMs(one: Span, other: Span): number {
  return Math.max(0, Math.min(one.toMs, other.toMs) - Math.max(one.fromMs, other.fromMs))
}

/** Whether most of the wait fell into the state sync. */
function isDuring({ fromMs, toMs }: Span, { atMs, waitMs }: Timed): boolean {
  const merged = { fromMs, toMs: toMs + Math.max(MERGE_MS_MIN, toMs - fromMs) }
  return overlapMs(merged, { fromMs: atMs, toMs: atMs + waitMs }) > waitMs / 2
}
