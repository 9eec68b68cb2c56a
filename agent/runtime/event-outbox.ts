/**
 * Batches the agents' events from the protocol thread to the telemetry thread. Every batch wakes that thread, so
 * batches are rare. Membership events are urgent and posted at once, but with a gap between batches unless there are hundreds.
 * Other events are posted once per report interval, or sooner if many accumulate.
 *
 * While the telemetry thread is too far behind, events needed only for traces are dropped and counted. Events that are
 * written to stdout are never dropped.
 */
import type { ProtocolEvent } from '../protocol/event.ts'
import type { Driver } from './driver.ts'
import { MemberLog } from './member-log.ts'
import type { AgentReport, EventBatch } from './thread-messages.ts'

/**
 * A report goes out with the first event after this share of the interval, when the thread is awake anyway.
 * Less than 1, because an event that comes once per interval may come a little early.
 */
const INTERVAL_SHARE = 0.99
/** After this many intervals the thread wakes up just to report. More than 1, so that it seldom has to. */
const WAIT_SHARE_MAX = 1.5
/** Counters are reported this often even when nothing happens. */
const IDLE_INTERVAL_MS = 10_000
/** The minimum time between two urgent batches. While a cluster forms, urgent events occur every millisecond. */
const URGENT_GAP_MS = 100
/**
 * A rollout of a large cluster changes some member in every gap, for minutes, and waking the telemetry thread for each
 * took a fifth of the CPU time. Events keep their own timestamps, so a longer gap changes no timing.
 */
const LARGE_CLUSTER = { membersMin: 2000, urgentGapMs: 500 }
/** Once this many events are waiting, they are posted before the interval ends. */
const EVENTS_WAITING_MAX = 64
/** So long an interval asks for a telemetry thread that sleeps through a short measurement. */
const RARE_REPORTS = { intervalMsMin: 60_000, eventsWaitingMax: 1024 }
/** A join reports every member at once. As one batch, that would grow the heaps of both threads for good. */
const MEMBER_CHANGES_MAX = 512
/** Trace-only events are dropped while the telemetry thread has this many left to process. */
const UNPROCESSED_MAX = 65_536

/** These events only become spans and metrics, and no line on stdout. */
const TRACE_ONLY: readonly ProtocolEvent['kind'][] = [
  'answered',
  'relayed',
  'late-ack',
  'suspicion-stage',
  'local-health',
  'skipped',
]

type EventOutboxOptions = {
  readonly driver: Pick<Driver, 'alarm' | 'clock' | 'defer'>
  /** How many events the telemetry thread has processed so far, modulo 2³². */
  readonly taken: () => number
  readonly totals: () => EventBatch['totals']
  readonly answers: () => EventBatch['answers']
  readonly gc: () => EventBatch['gc']
  readonly stalls: (isStopping: boolean) => EventBatch['stalls']
  readonly post: (batch: EventBatch) => void
  /** The report interval. */
  readonly intervalMs: number
}

export class EventOutbox {
  readonly #options: EventOutboxOptions
  readonly #intervalMs: number
  readonly #waitMsMax: number
  readonly #eventsWaitingMax: number
  #urgentEvents: AgentReport[] = []
  /** Member events, which are also urgent but have a compact encoding. */
  readonly #memberLog = new MemberLog()
  /** Until then, the telemetry thread has nothing to forget about a reaped member. */
  #hasSeenMetadata = false
  /** Urgent events are waiting, and their batch is scheduled. */
  #isUrgentPending = false
  #urgentGapMs = URGENT_GAP_MS
  /** When urgent events were last posted. */
  #lastUrgentPostMs = Number.NEGATIVE_INFINITY
  /** Events that wait for the next report. */
  readonly #routineEvents: AgentReport[] = []
  readonly #alarm: ReturnType<Driver['alarm']>
  #alarmMs = Number.POSITIVE_INFINITY
  #isDeferred = false
  #isClosed = false
  /** When counters were reported last. */
  #lastReportMs: number
  #postedCount = 0
  #eventsDropped = 0

  constructor(options: EventOutboxOptions) {
    this.#options = options
    this.#intervalMs = INTERVAL_SHARE * options.intervalMs
    this.#waitMsMax = WAIT_SHARE_MAX * options.intervalMs
    const isRare = options.intervalMs >= RARE_REPORTS.intervalMsMin
    this.#eventsWaitingMax = isRare ? RARE_REPORTS.eventsWaitingMax : EVENTS_WAITING_MAX
    this.#lastReportMs = options.driver.clock.nowMs()
    this.#alarm = options.driver.alarm(() => this.#onAlarm())
    this.#wakeAt(this.#lastReportMs + IDLE_INTERVAL_MS)
  }

  push(agent: number, event: ProtocolEvent): void {
    if (TRACE_ONLY.includes(event.kind) && this.#unprocessedCount() >= UNPROCESSED_MAX) {
      this.#eventsDropped++
      return
    }
    if (event.kind === 'member') {
      if (this.#memberLog.size >= MEMBER_CHANGES_MAX) this.#postMemberChanges()
      this.#memberLog.add(agent, event)
      const hasMetadata = event.metadata !== undefined
      this.#hasSeenMetadata ||= hasMetadata
      if (hasMetadata || (event.status === 'reaped' && this.#hasSeenMetadata))
        this.#urgentEvents.push([agent, event])
      this.#scheduleUrgent()
      return
    }
    if (event.kind === 'joined' || event.kind === 'suspicion') {
      this.#urgentEvents.push([agent, event])
      this.#scheduleUrgent()
      return
    }
    this.#routineEvents.push([agent, event])
    const ageMs = this.#options.driver.clock.nowMs() - this.#lastReportMs
    if (this.#routineEvents.length >= this.#eventsWaitingMax || ageMs >= this.#intervalMs) {
      this.#defer()
    } else {
      this.#wakeAt(this.#lastReportMs + this.#waitMsMax)
    }
  }

  /** Posts all waiting events, with the agents' counters. */
  report(): void {
    const nowMs = this.#options.driver.clock.nowMs()
    this.#lastReportMs = nowMs
    const totals = this.#options.totals()
    const isLarge = (totals?.[0]?.[1].members.alive ?? 0) >= LARGE_CLUSTER.membersMin
    this.#urgentGapMs = isLarge ? LARGE_CLUSTER.urgentGapMs : URGENT_GAP_MS
    this.#post(this.#takeAll(), totals, nowMs)
  }

  /** Posts all waiting events and stalls, without counters, because an agent is stopping. */
  postWaiting(): void {
    this.#post(this.#takeAll(), undefined, this.#options.driver.clock.nowMs(), true)
  }

  close(): void {
    this.#isClosed = true
    this.#alarm.set(Number.POSITIVE_INFINITY)
    this.report()
  }

  #scheduleUrgent(): void {
    if (this.#isUrgentPending) return
    this.#isUrgentPending = true
    const dueMs = this.#lastUrgentPostMs + this.#urgentGapMs
    if (this.#options.driver.clock.nowMs() < dueMs) this.#wakeAt(dueMs)
    else this.#defer()
  }

  #defer(): void {
    if (this.#isDeferred) return
    this.#isDeferred = true
    this.#options.driver.defer(this.#flush)
  }

  readonly #flush = (): void => {
    this.#isDeferred = false
    if (this.#isClosed) return
    const nowMs = this.#options.driver.clock.nowMs()
    if (nowMs - this.#lastReportMs >= this.#intervalMs) {
      this.report()
      return
    }
    const isFull = this.#routineEvents.length >= this.#eventsWaitingMax
    const reports = isFull ? this.#takeAll() : this.#urgentEvents
    if (reports.length > 0 || !this.#memberLog.isEmpty) this.#post(reports, undefined, nowMs)
  }

  #takeAll(): AgentReport[] {
    return [...this.#urgentEvents, ...this.#routineEvents.splice(0)]
  }

  #post(
    reports: readonly AgentReport[],
    totals: EventBatch['totals'],
    atMs: number,
    isStopping = false,
  ): void {
    this.#urgentEvents = []
    if (this.#isUrgentPending) this.#lastUrgentPostMs = atMs
    this.#isUrgentPending = false
    this.#postedCount = (this.#postedCount + reports.length) | 0
    const eventsDropped = this.#eventsDropped
    this.#eventsDropped = 0
    const { answers, gc, stalls, post } = this.#options
    post({
      kind: 'batch',
      reports,
      members: this.#memberLog.take(),
      answers: answers(),
      totals,
      atMs,
      gc: gc(),
      stalls: stalls(isStopping),
      eventsDropped,
    })
  }

  /** Posts nothing else, because an agent is in the middle of its effects and must not be called. */
  #postMemberChanges(): void {
    this.#options.post({
      kind: 'batch',
      reports: [],
      members: this.#memberLog.take(),
      answers: [],
      totals: undefined,
      atMs: this.#options.driver.clock.nowMs(),
      gc: [],
      stalls: undefined,
      eventsDropped: 0,
    })
  }

  /** Events that the telemetry thread has not processed yet. */
  #unprocessedCount(): number {
    return ((this.#postedCount - this.#options.taken()) | 0) + this.#routineEvents.length
  }

  /** Ensures that the alarm fires by `dueMs`. If it fires sooner for another reason, it is set again. */
  #wakeAt(dueMs: number): void {
    if (this.#alarmMs <= dueMs) return
    this.#alarmMs = dueMs
    this.#alarm.set(dueMs)
  }

  #onAlarm(): void {
    this.#alarmMs = Number.POSITIVE_INFINITY
    const nowMs = this.#options.driver.clock.nowMs()
    const urgentDueMs = this.#lastUrgentPostMs + this.#urgentGapMs
    if (this.#isUrgentPending && urgentDueMs <= nowMs) this.#flush()
    else if (this.#isUrgentPending) this.#wakeAt(urgentDueMs)
    const hasRoutineEvents = this.#routineEvents.length > 0
    const dueMs = this.#lastReportMs + (hasRoutineEvents ? this.#waitMsMax : IDLE_INTERVAL_MS)
    if (dueMs <= nowMs) {
      this.report()
      this.#wakeAt(this.#lastReportMs + IDLE_INTERVAL_MS)
    } else {
      this.#wakeAt(dueMs)
    }
  }
}
