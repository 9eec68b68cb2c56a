/**
 * Summarizes a system call capture as a stream. Memory depends on the number of distinct call names, threads,
 * descriptors and peers, each of which is capped, and not on the number of calls.
 */

import type { SyscallReport } from '../../records/syscall-report.ts'
import type { ParseOutcome, Syscall, SyscallSink } from '../readers/syscall.ts'
import { BusiestWindow } from './busiest-moment.ts'
import { CallTally, NAMES_MAX, OTHERS, ThreadTally } from './call-tally.ts'
import { CappedMap } from './capped-map.ts'
import { DataCalls } from './data-calls.ts'
import { withProbeCycles } from './per-cycle.ts'
import type { DecodeDatagram, ReportedRtt } from './protocol-view.ts'
import { TimerWakeUps } from './timer-wake-ups.ts'
import { ROWS_MAX } from './traffic.ts'
import { isWaiting, Waits } from './waits.ts'

const THREADS_MAX = 1024
/** Tracers write calls slightly out of order. A larger jump back in time marks the capture as unordered. */
const DISORDER_NS = 10e6
/** `strace -t` prints whole seconds. A shorter span of them may be off by more than 5 %, and gives no rate. */
const WHOLE_SECONDS_MIN = 20

export type SummaryOptions = {
  /** Decodes protocol datagrams. Without it, probe cycles can only be inferred from the traffic. */
  readonly decode?: DecodeDatagram
  readonly reportedRtt?: ReportedRtt
}

export type SummaryContext = {
  /** The parser's summary at the end of the capture. */
  readonly outcome?: ParseOutcome
  readonly threadNames?: ReadonlyMap<number, string>
}

export class SyscallSummary implements SyscallSink {
  readonly #tallies = new CappedMap(NAMES_MAX, OTHERS, (name) => new CallTally(name))
  readonly #threads = new CappedMap(THREADS_MAX, -1, (tid) => new ThreadTally(tid, this.#tallies))
  readonly #waits = new Waits()
  readonly #timer = new TimerWakeUps()
  readonly #data: DataCalls
  readonly #busiest = new BusiestWindow()
  #thread = this.#threads.rest
  #firstNs = Number.POSITIVE_INFINITY
  #lastNs = Number.NEGATIVE_INFINITY
  #inOrder = true
  #hasFractions = false

  constructor({ decode = () => undefined, reportedRtt = () => undefined }: SummaryOptions = {}) {
    this.#data = new DataCalls(decode, reportedRtt)
  }

  call(call: Syscall): void {
    const { tid, name, startNs, durationNs, errno } = call
    // The thread is usually that of the previous call, which saves a lookup.
    const thread = tid === this.#thread.tid ? this.#thread : this.#threads.at(tid)
    this.#thread = thread
    const cell = thread.cells.at(name)
    const { tally } = cell
    const isTimed = durationNs >= 0
    const isWait = isTimed && isWaiting(tally, call, cell)
    const workNs = isTimed && !isWait ? durationNs : 0
    const waitNs = isWait ? durationNs : 0

    cell.calls += 1
    thread.calls += 1
    thread.workNs += workNs
    thread.waitNs += waitNs
    if (isWait) thread.wakeUps += 1
    tally.calls += 1
    tally.workNs += workNs
    tally.waitNs += waitNs
    if (isTimed) tally.durations.record(durationNs)
    if (isWait) tally.noteWait(call)
    if (errno !== '') {
      tally.errors.at(errno).count += 1
      thread.errors += 1
    }
    if (isTimed && (isWait || tally.nature.kind === 'wait')) {
      this.#waits.add(durationNs, tally.nature.isPoll && call.result === 0)
    }

    const text = this.#data.take(call, thread, tally, workNs, waitNs)
    if (isWait) thread.waits.add({ name: tally.name, startNs, endNs: startNs + durationNs })
    if (startNs >= 0) this.#span(call, isTimed ? startNs + durationNs : startNs)
    if (startNs >= 0 && isTimed) {
      this.#busiest.add(call, tally.name, tally.nature.kind, isWait, text)
      this.#timer.add(call, tally.nature, isWait, thread)
    }
  }

  summary({ outcome, threadNames }: SummaryContext = {}): SyscallReport {
    const tallies = [...this.#tallies.values(), this.#tallies.rest].filter(({ calls }) => calls > 0)
    const firstTid = outcome?.firstTid
    if (firstTid !== undefined) this.#threads.at(firstTid).absorb(this.#threads.at(0))
    const threads = this.#threads
      .values()
      .filter((thread) => thread.calls > 0)
      .sort((a, b) => b.calls - a.calls || a.tid - b.tid)
    const sum = <T>(items: readonly T[], of: (item: T) => number) =>
      items.reduce((total, item) => total + of(item), 0)
    const calls = sum(tallies, (tally) => tally.calls)
    const workNs = sum(tallies, (tally) => tally.workNs)
    const spanS = this.#lastNs > this.#firstNs ? (this.#lastNs - this.#firstNs) / 1e9 : null
    const isSpanRough =
      !this.#hasFractions && calls > (spanS ?? 0) + 1 && (spanS ?? 0) < WHOLE_SECONDS_MIN
    const receiving = threads.filter(({ datagramsReceived }) => datagramsReceived !== 0)
    const datagrams = sum(receiving, (thread) => thread.datagramsReceived)
    // Only its duration shows whether a call blocked.
    const seesWakeUps = datagrams > 0 && receiving.every((one) => one.workNs + one.waitNs > 0)
    const nameOf = (tid: number) => threadNames?.get(tid) ?? null
    const { probeCycles, ...data } = this.#data.report(this.#lastNs, nameOf)
    const everyThread = [...threads, this.#threads.rest]
    const lines = outcome?.counts ?? null
    const report: SyscallReport = {
      calls,
      errors: sum(everyThread, (thread) => thread.errors),
      spanS,
      callsPerSecond: spanS === null || isSpanRough ? null : calls / spanS,
      workS: workNs / 1e9,
      waitS: sum(tallies, (tally) => tally.waitNs) / 1e9,
      inOrder: this.#inOrder,
      lines,
      unrecognized: [...(outcome?.unrecognized ?? [])],
      unfinished: outcome?.unfinished ?? 0,
      lost: outcome?.lost ?? 0,
      bySyscall: tallies
        .sort((a, b) => b.workNs - a.workNs || b.calls - a.calls || (a.name < b.name ? -1 : 1))
        .map((tally) => tally.row(workNs)),
      threads: threads.slice(0, ROWS_MAX).map((thread) => thread.row(nameOf(thread.tid))),
      waits: this.#waits.rows(),
      wakeUps: sum(everyThread, (thread) => thread.wakeUps),
      wakeUpsPerDatagram: seesWakeUps
        ? sum(receiving, (thread) => thread.wakeUps) / datagrams
        : null,
      ...(this.#inOrder && this.#hasFractions && this.#timer.report(spanS ?? 0)),
      ...data,
      busiest: this.#busiest.moment(this.#firstNs, nameOf, firstTid),
      rest: {
        syscalls: this.#tallies.rest.calls,
        threads: sum([...threads.slice(ROWS_MAX), this.#threads.rest], (one) => one.calls),
        ...data.rest,
      },
    }
    return withProbeCycles(report, probeCycles)
  }

  /** From the start of the first call to the end of the last, on the capture's clock. Empty without times. */
  get span(): { readonly firstNs: number; readonly lastNs: number } {
    return { firstNs: this.#firstNs, lastNs: this.#lastNs }
  }

  /** Extends the capture's time span by a call, and checks the time order. Without its duration, a resumed call would seem to be early. */
  #span({ startNs, isResumed }: Syscall, endNs: number) {
    this.#hasFractions ||= startNs % 1e9 !== 0
    if (startNs < this.#firstNs) this.#firstNs = startNs
    if (endNs > this.#lastNs) this.#lastNs = endNs
    else if (!isResumed && endNs < this.#lastNs - DISORDER_NS) this.#inOrder = false
  }
}
