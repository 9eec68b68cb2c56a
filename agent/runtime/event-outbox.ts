/**
 * The agents' events on their way from the protocol thread to the telemetry thread. Every handover wakes that
 * thread, so there are few: news of the cluster is handed over at once, but at most every 100 ms; the rest
 * once per report interval, or sooner when there is much of it.
 *
 * While the telemetry thread is too far behind, events that are only for traces are dropped and counted.
 * Events that are written to stdout never are.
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
/** The least time between two handovers of urgent news: while a cluster forms, there is some every millisecond. */
const URGENT_GAP_MS = 100
/** This many waiting events are handed over before the interval is up. */
const EVENTS_WAITING_MAX = 64
/** Trace-only events are dropped while the telemetry thread has this many left to process. */
const OUTSTANDING_MAX = 65_536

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
  readonly post: (batch: EventBatch) => void
  /** The report interval. */
  readonly intervalMs: number
}

export class EventOutbox {
  readonly #options: EventOutboxOptions
  readonly #intervalMs: number
  readonly #waitMsMax: number
  #urgent: AgentReport[] = []
  /** Urgent too, in a form of their own. */
  readonly #members = new MemberLog()
  /** Urgent news waits, and its handover is arranged. */
  #isUrgentPending = false
  /** When urgent news was handed over last. */
  #urgentMs = Number.NEGATIVE_INFINITY
  /** Events that wait for the next report. */
  #waiting: AgentReport[] = []
  readonly #alarm: ReturnType<Driver['alarm']>
  #alarmMs = Number.POSITIVE_INFINITY
  #isDeferred = false
  #isClosed = false
  /** When counters were reported last. */
  #reportedMs: number
  #posted = 0
  #eventsDropped = 0

  constructor(options: EventOutboxOptions) {
    this.#options = options
    this.#intervalMs = INTERVAL_SHARE * options.intervalMs
    this.#waitMsMax = WAIT_SHARE_MAX * options.intervalMs
    this.#reportedMs = options.driver.clock.nowMs()
    this.#alarm = options.driver.alarm(() => this.#ring())
    this.#wakeAt(this.#reportedMs + IDLE_INTERVAL_MS)
  }

  push(agent: number, event: ProtocolEvent): void {
    if (isTraceOnly(event) && this.#outstanding() >= OUTSTANDING_MAX) {
      this.#eventsDropped++
      return
    }
    if (event.kind === 'member') {
      this.#members.add(agent, event)
      this.#scheduleUrgent()
      return
    }
    if (isUrgent(event)) {
      this.#urgent.push([agent, event])
      this.#scheduleUrgent()
      return
    }
    this.#waiting.push([agent, event])
    const ageMs = this.#options.driver.clock.nowMs() - this.#reportedMs
    if (this.#waiting.length >= EVENTS_WAITING_MAX || ageMs >= this.#intervalMs) {
      this.#defer()
    } else {
      this.#wakeAt(this.#reportedMs + this.#waitMsMax)
    }
  }

  /** Hands over everything that waits, and the agents' counters with it. */
  report(): void {
    const nowMs = this.#options.driver.clock.nowMs()
    this.#reportedMs = nowMs
    this.#post([...this.#urgent, ...this.#takeWaiting()], this.#options.totals(), nowMs)
  }

  /** Hands over everything that waits, without counters. */
  handOver(): void {
    this.#post(
      [...this.#urgent, ...this.#takeWaiting()],
      undefined,
      this.#options.driver.clock.nowMs(),
    )
  }

  close(): void {
    this.#isClosed = true
    this.#alarm.set(Number.POSITIVE_INFINITY)
    this.report()
  }

  #scheduleUrgent(): void {
    if (this.#isUrgentPending) return
    this.#isUrgentPending = true
    const dueMs = this.#urgentMs + URGENT_GAP_MS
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
    if (nowMs - this.#reportedMs >= this.#intervalMs) {
      this.report()
      return
    }
    const isMuch = this.#waiting.length >= EVENTS_WAITING_MAX
    const reports = isMuch ? [...this.#urgent, ...this.#takeWaiting()] : this.#urgent
    if (reports.length > 0 || !this.#members.isEmpty) this.#post(reports, undefined, nowMs)
  }

  #takeWaiting(): AgentReport[] {
    const waiting = this.#waiting
    this.#waiting = []
    return waiting
  }

  #post(reports: readonly AgentReport[], totals: EventBatch['totals'], atMs: number): void {
    this.#urgent = []
    if (this.#isUrgentPending) this.#urgentMs = atMs
    this.#isUrgentPending = false
    this.#posted = (this.#posted + reports.length) | 0
    const eventsDropped = this.#eventsDropped
    this.#eventsDropped = 0
    const { answers, gc, post } = this.#options
    post({
      kind: 'batch',
      reports,
      members: this.#members.take(),
      answers: answers(),
      totals,
      atMs,
      gc: gc(),
      eventsDropped,
    })
  }

  /** Events that the telemetry thread has not processed yet. */
  #outstanding(): number {
    return ((this.#posted - this.#options.taken()) | 0) + this.#waiting.length
  }

  /** Makes sure that the alarm rings by then. It may ring sooner for something else, and is then set again. */
  #wakeAt(dueMs: number): void {
    if (this.#alarmMs <= dueMs) return
    this.#alarmMs = dueMs
    this.#alarm.set(dueMs)
  }

  #ring(): void {
    this.#alarmMs = Number.POSITIVE_INFINITY
    const nowMs = this.#options.driver.clock.nowMs()
    const urgentDueMs = this.#urgentMs + URGENT_GAP_MS
    if (this.#isUrgentPending && urgentDueMs <= nowMs) this.#flush()
    else if (this.#isUrgentPending) this.#wakeAt(urgentDueMs)
    const isWaiting = this.#waiting.length > 0
    const dueMs = this.#reportedMs + (isWaiting ? this.#waitMsMax : IDLE_INTERVAL_MS)
    if (dueMs <= nowMs) {
      this.report()
      this.#wakeAt(this.#reportedMs + IDLE_INTERVAL_MS)
    } else {
      this.#wakeAt(dueMs)
    }
  }
}

function isUrgent({ kind }: ProtocolEvent): boolean {
  return kind === 'joined' || kind === 'suspicion'
}

/** Whether the event only becomes spans and metrics, and no line on stdout. */
function isTraceOnly({ kind }: ProtocolEvent): boolean {
  return TRACE_ONLY.includes(kind)
}
