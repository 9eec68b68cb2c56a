/**
 * Finds the ten milliseconds of a capture in which the most calls ended, not counting waits. A window slides over a ring
 * buffer of the most recent calls. Only the position of the best window so far is stored. Its calls are copied when the
 * ring is about to overwrite them, which happens at most once per lap.
 */
import type { CallKind } from '../../records/call-kinds.ts'
import type { BusiestMoment } from '../../records/syscall-report.ts'

const LENGTH_NS = 10e6
const RING = 8192
/** The empty margin before the first call in the chart, as a fraction of the calls' time span. */
const MARGIN = 0.05
/** More calls than this could not be distinguished in the chart. */
const BARS_MAX = 400

export type MomentCall = {
  tid: number
  name: string
  kind: CallKind
  startNs: number
  durationNs: number
  isWait: boolean
  /** A description of the messages that it carried. Most calls carry none. */
  text: string
}

type Timed = Readonly<Pick<MomentCall, 'tid' | 'startNs' | 'durationNs'>>

/** A range [from, to) of calls by sequence number. `work` is the number of them that are not waits. */
type Window = { readonly from: number; readonly to: number; readonly work: number }

export class BusiestWindow {
  /** The objects are reused, so that a million calls do not allocate a million objects. */
  readonly #ring = Array.from({ length: RING }, emptyCall)
  #from = 0
  #next = 0
  #activeCalls = 0
  #newestNs = Number.NEGATIVE_INFINITY
  #best: Window = { from: 0, to: 0, work: 0 }
  #bestCallsCopy: readonly MomentCall[] | undefined

  /** Takes calls roughly in the order in which they ended; their times must be known. */
  add(call: Timed, name: string, kind: CallKind, isWait: boolean, text: string): void {
    const endNs = call.startNs + call.durationNs
    // A jump back in time by more than one window marks the start of the next file in a multi-file capture.
    if (endNs < this.#newestNs - LENGTH_NS) {
      this.#from = this.#next
      this.#activeCalls = 0
    }
    this.#newestNs = endNs
    while (this.#from < this.#next && this.#firstEndsBefore(endNs - LENGTH_NS)) this.#dropFirst()
    if (this.#next - this.#from === RING) this.#dropFirst()
    if (this.#bestCallsCopy === undefined && this.#next - this.#best.from === RING) {
      this.#bestCallsCopy = this.#copyOf(this.#best)
    }
    // Field by field, because this runs for every call and Object.assign takes ten times as long.
    const slot = this.#at(this.#next)
    slot.tid = call.tid
    slot.name = name
    slot.kind = kind
    slot.startNs = call.startNs
    slot.durationNs = call.durationNs
    slot.isWait = isWait
    slot.text = text
    this.#next += 1
    if (isWait) return
    this.#activeCalls += 1
    if (this.#activeCalls > this.#best.work) {
      this.#best = { from: this.#from, to: this.#next, work: this.#activeCalls }
      this.#bestCallsCopy = undefined
    }
  }

  /** Returns null if no call had times. `firstNs` is the start of the capture, and `firstTid` replaces thread 0. */
  moment(
    firstNs: number,
    nameOf: (tid: number) => string | null,
    firstTid = 0,
  ): BusiestMoment | null {
    const calls = (this.#bestCallsCopy ?? this.#copyOf(this.#best)).map((call) => ({
      ...call,
      tid: call.tid || firstTid,
    }))
    if (calls.length === 0) return null
    const endNs = Math.max(...calls.map(({ startNs, durationNs }) => startNs + durationNs))
    // The chart begins with the first call that is not a wait.
    const activeCalls = calls.filter(({ isWait }) => !isWait)
    const workNs = Math.min(...activeCalls.map((call) => call.startNs))
    const startNs = Math.max(firstNs, endNs - LENGTH_NS, workNs - MARGIN * (endNs - workNs))
    calls.sort((a, b) => a.startNs - b.startNs)
    const chartedCalls = calls.slice(0, BARS_MAX)
    const tids = [...new Set(chartedCalls.map(({ tid }) => tid))].sort((a, b) => a - b)
    return {
      atS: (startNs - firstNs) / 1e9,
      lengthS: Math.max(1, endNs - startNs) / 1e9,
      calls: this.#best.work,
      left: calls.length - chartedCalls.length,
      threads: tids.map((tid) => ({ tid, name: nameOf(tid) })),
      bars: chartedCalls.map((call) => ({
        thread: tids.indexOf(call.tid),
        name: call.name,
        kind: call.kind,
        startS: (call.startNs - startNs) / 1e9,
        durationS: call.durationNs / 1e9,
        isWait: call.isWait,
        text: call.text,
      })),
    }
  }

  #at(number: number): MomentCall {
    return this.#ring[number % RING] as MomentCall
  }

  #firstEndsBefore(ns: number): boolean {
    const { startNs, durationNs } = this.#at(this.#from)
    return startNs + durationNs < ns
  }

  #dropFirst(): void {
    if (!this.#at(this.#from).isWait) this.#activeCalls -= 1
    this.#from += 1
  }

  #copyOf({ from, to }: Window): MomentCall[] {
    return Array.from({ length: to - from }, (_, index) => ({ ...this.#at(from + index) }))
  }
}

/** A call object whose fields are filled in later. */
function emptyCall(): MomentCall {
  return { tid: 0, name: '', kind: 'other', startNs: 0, durationNs: 0, isWait: false, text: '' }
}
