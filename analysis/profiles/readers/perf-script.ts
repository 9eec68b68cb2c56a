/**
 * A streaming parser for `perf script` output. Samples are weighted by their period, as in `perf report`. Context switches (`sched:sched_switch`
 * with stacks, and `--switch-events` if recorded) become off-CPU time. It never throws, and counts unrecognized lines.
 */

import {
  hasPerfFrame,
  type PerfFrame,
  type PerfHead,
  partialPerfHead,
  perfFrame,
  perfHead,
} from '../../readers/perf-line.ts'
import { TextLines } from '../../records/text-lines.ts'
import { KERNEL_FILE } from '../../stacks/layers.ts'
import { countSamples, type Profile, type WeightUnit } from '../../stacks/profile.ts'
import { ProfileBuilder, TOO_LARGE } from '../../stacks/profile-builder.ts'
import { locateSymbol, type SourceLocator } from '../../stacks/source-position.ts'
import { IDLE_FRAME, isInInterrupt } from './idle-task.ts'
import { isKernel, nameStack } from './perf-frames.ts'

export type PerfScriptOptions = {
  readonly title: string
  /** The frequency given to `perf record -F`. It determines the weight of samples of events other than clocks. */
  readonly frequencyHz?: number
  readonly locate?: SourceLocator
  /** Keeps only the samples and waits in these periods. Each period becomes one thread of the profiles, numbered from 1. */
  readonly periods?: readonly Period[] | undefined
}

/** A stretch of time in some threads, on the recording's clock. */
export type Period = {
  readonly tids: readonly number[]
  readonly fromS: number
  readonly toS: number
}

/** Samples of these events state their period in nanoseconds. */
const CLOCK = /^(?:cpu|task)-clock\b/
const CYCLES = /^(?:\w+\/)?(?:cpu-)?cycles\b/
export const UNRECOGNIZED = 'unrecognized lines'
const SWITCH = 'sched:sched_switch'
/** A breakpoint. Our recordings set it where a runtime begins a wait that the kernel does not see. */
const BREAKPOINT = /^mem:/
const PREEMPTED = { name: '(preempted)', file: KERNEL_FILE, line: 0 }

/** Innermost frame first. */
type Frames = readonly PerfFrame[]
/** `key` is equal for equal frames. */
type Stack = { readonly frames: Frames; readonly key: string; readonly isPreempted: boolean }
type Tally = {
  readonly tid: number
  readonly stack: Stack
  weight: number
  squares: number
  count: number
}

/** The samples of one event. Different events measure different things and are never added up. */
type EventSamples = {
  readonly builder: ProfileBuilder
  readonly tallies: Map<string, Tally>
  count: number
  /** The units of its samples' weights. If they differ, the samples are only counted. */
  readonly units: Set<WeightUnit>
}

/** perf records 127 frames by default. */
const DEPTH_MAX = 65_536

export class PerfScriptParser {
  readonly #options: PerfScriptOptions
  readonly #lines = new TextLines()
  readonly #events = new Map<string, EventSamples>()
  readonly #offCpu = new ProfileBuilder('off-cpu')
  readonly #waits = new Map<string, Tally>()
  readonly #knownFrames = new Map<string, { readonly id: number; readonly frame: PerfFrame }>()
  /** By thread. A wait lasts from being switched out until the thread is next seen running, and counts for that stack. */
  readonly #openWaits = new Map<number, { readonly stack: Stack; readonly sinceS: number }>()
  readonly #comms = new Map<number, string>()
  readonly #periodsByThread: Map<number, (Period & { readonly number: number })[]> | undefined
  #head: PerfHead | undefined
  /** Whether a header had all of the default fields. Until then, headers may lack some. */
  #hasFullHeads = false
  #frames: PerfFrame[] = []
  #frameIds: number[] = []
  #firstS = Number.POSITIVE_INFINITY
  #lastS = Number.NEGATIVE_INFINITY
  #gaps = 0
  #isTooDeep = false
  #unrecognized = 0

  constructor(options: PerfScriptOptions) {
    this.#options = options
    const numbered = options.periods?.flatMap((period, index) =>
      period.tids.map((tid) => ({ ...period, tid, number: index + 1 })),
    )
    this.#periodsByThread = numbered && Map.groupBy(numbered, ({ tid }) => tid)
  }

  push(text: string): void {
    for (const line of this.#lines.push(text)) this.#line(line)
  }

  /** Ends the input and returns the distinct stacks, so that their addresses can be looked up at once. */
  stacks(): Frames[] {
    for (const line of this.#lines.end()) this.#line(line)
    this.#finishSample()
    // Waits that are still open are cut off at the end of the capture.
    for (const tid of this.#openWaits.keys()) this.#onRunning(tid, this.#lastS)
    const tallies = [this.#waits, ...[...this.#events.values()].map((event) => event.tallies)]
    return tallies.flatMap((byStack) => [...byStack.values()].map(({ stack }) => stack.frames))
  }

  /**
   * Returns one profile per kind that has samples, or one empty profile. `complete` may add what perf did not
   * print to a stack.
   */
  end(complete: (frames: Frames) => Frames = (frames) => frames): Profile[] {
    this.stacks()
    const { builder, tallies, units } = this.#mainEvent()
    for (const tally of tallies.values()) this.#add(builder, tally, complete)
    for (const tally of this.#waits.values()) this.#add(this.#offCpu, tally, complete)
    tallies.clear()
    this.#waits.clear()
    const { title } = this.#options
    const durationS = this.#lastS > this.#firstS ? this.#lastS - this.#firstS : undefined
    builder.problem('gaps where perf lost samples', this.#gaps)
    builder.problem(UNRECOGNIZED, this.#unrecognized)
    if (this.#isTooDeep) for (const one of [builder, this.#offCpu]) one.problem(TOO_LARGE)
    const off = this.#offCpu.build({ title, unit: 'seconds', counts: 'samples', durationS })
    const [unit = 'seconds'] = units
    const on = builder.build({ title, unit, counts: 'samples', durationS })
    const hasOff = off.threads.length > 0
    const onCpu =
      on.threads.length === 0 && hasOff
        ? []
        : [units.size > 1 ? countSamples({ ...on, unit: 'unknown' }) : on]
    return [...onCpu, ...(hasOff ? [off] : [])]
  }

  /** Prefers an event that measures CPU time, and reports the others as problems. */
  #mainEvent(): EventSamples {
    const cpu = ['cpu-clock', 'task-clock', 'cycles'].find((event) => this.#events.has(event))
    const main = this.#samplesOf(cpu ?? this.#events.keys().next().value ?? '')
    for (const [event, samples] of this.#events) {
      if (samples !== main)
        main.builder.problem(`samples of another event (${event}) omitted`, samples.count)
      else if (cpu === undefined && event !== '')
        main.builder.problem(`samples measure ${event}, not CPU time`, samples.count)
    }
    return main
  }

  #samplesOf(event: string): EventSamples {
    const name = CLOCK.exec(event)?.[0] ?? (CYCLES.test(event) ? 'cycles' : event)
    const samples = this.#events.get(name) ?? {
      builder: new ProfileBuilder('on-cpu'),
      tallies: new Map(),
      count: 0,
      units: new Set(),
    }
    this.#events.set(name, samples)
    return samples
  }

  /** Whether the text was a frame. */
  #addFrame(text: string): boolean {
    if (this.#frames.length >= DEPTH_MAX) {
      this.#isTooDeep = true
      return true
    }
    let cached = this.#knownFrames.get(text)
    if (cached === undefined) {
      // The copy keeps the map from holding on to the whole chunk that the text was cut from.
      const copy = structuredClone(text)
      const frame = perfFrame(copy)
      if (frame === undefined) return false
      const symbol = locateSymbol(frame.symbol, this.#options.locate)
      cached = { id: this.#knownFrames.size, frame: { ...frame, symbol } }
      this.#knownFrames.set(copy, cached)
    }
    this.#frames.push(cached.frame)
    this.#frameIds.push(cached.id)
    return true
  }

  #line(line: string): void {
    if (/^\s*$/.test(line)) {
      this.#finishSample()
      return
    }
    // Tried first, because a command name such as `dd` or `cc1` also reads as a frame's address.
    const head = line.includes(': ') ? perfHead(line) : undefined
    if (head === undefined) {
      // With --header, perf starts with comment lines about the machine.
      if (!line.startsWith('#')) this.#otherLine(line)
      return
    }
    this.#finishSample()
    if (!this.#hasFullHeads) this.#requireFullHeads()
    this.#note(head)
    if (!head.event.startsWith('PERF_RECORD_')) this.#head = head
    else if (head.event.endsWith(' IN')) this.#onRunning(head.tid, head.timeS)
    else if (head.event === 'PERF_RECORD_LOST') this.#gaps += 1
  }

  #otherLine(line: string): void {
    if (!this.#hasFullHeads) this.#partialLine(line)
    else if (this.#head === undefined || !this.#addFrame(line)) this.#unrecognized += 1
  }

  /** A line of output with chosen fields. Without any header field, a sample starts with its first frame. */
  #partialLine(line: string): void {
    const { event, detail } = this.#head ?? {}
    const isFrame = !detail && /^\s+[0-9a-f]+ /.test(line) && (!!event || hasPerfFrame(line))
    if (isFrame && line.startsWith('\t')) this.#head ??= partialPerfHead('')
    if (isFrame && this.#head !== undefined && this.#addFrame(line)) return
    this.#finishSample()
    this.#head = partialPerfHead(line)
    if (this.#head === undefined) this.#unrecognized += 1
  }

  /** What came before the first full header was the rest of a sample whose start was cut off. */
  #requireFullHeads(): void {
    this.#hasFullHeads = true
    for (const { tallies } of this.#events.values())
      for (const { stack, count } of tallies.values())
        this.#unrecognized += count * stack.frames.length
    this.#events.clear()
  }

  #note({ timeS, tid, comm }: PerfHead): void {
    this.#firstS = Math.min(this.#firstS, timeS || this.#firstS)
    this.#lastS = Math.max(this.#lastS, timeS)
    if (comm !== '') this.#comms.set(tid, comm)
  }

  #finishSample(): void {
    const head = this.#head
    if (head === undefined) return
    // Without call graphs (perf record -g), the only frame is on the sample's own line.
    if (this.#frames.length === 0 && head.event !== SWITCH) this.#addFrame(head.detail)
    const stack = { frames: this.#frames, key: this.#frameIds.join(), isPreempted: false }
    this.#head = undefined
    this.#frames = []
    this.#frameIds = []
    if (this.#hasFullHeads) {
      if (head.event === SWITCH) this.#onSwitch(head, stack)
      else if (this.#periodsByThread && BREAKPOINT.test(head.event))
        this.#countWait(head.tid, stack, head.timeS, head.timeS)
      else this.#onSample(head, stack)
    } else if (stack.frames.length === 0) this.#unrecognized += 1
    else {
      this.#note(head)
      this.#onSample(head, stack)
    }
  }

  #onSample(head: PerfHead, stack: Stack): void {
    this.#onRunning(head.tid, head.timeS)
    const samples = this.#samplesOf(head.event)
    samples.count += 1
    const [weight, unit] = weightOf(head, this.#options.frequencyHz)
    samples.units.add(unit)
    for (const { thread } of this.#placesOf(head.tid, head.timeS, head.timeS))
      count(samples.tallies, thread, stack, weight)
  }

  /** The event is recorded for the thread that leaves the CPU, and names the thread that runs next. */
  #onSwitch({ tid, timeS, detail }: PerfHead, stack: Stack): void {
    const [, previous, next] = /\bprev_pid=(\d+).*\bnext_pid=(\d+)/.exec(detail) ?? []
    // In a container these ids are the host's, and mean other threads.
    if (Number(previous) === tid) this.#onRunning(Number(next), timeS)
    if (tid === 0) return
    if (this.#openWaits.has(tid)) {
      this.#onRunning(tid, timeS)
      this.#offCpu.problem('waits with no recorded end, which include the CPU time that followed')
    }
    const isPreempted = /\bprev_state=R/.test(detail)
    this.#openWaits.set(tid, { stack: { ...stack, isPreempted }, sinceS: timeS })
  }

  #onRunning(tid: number, timeS: number): void {
    const wait = this.#openWaits.get(tid)
    if (wait === undefined) return
    this.#openWaits.delete(tid)
    this.#countWait(tid, wait.stack, wait.sinceS, timeS)
  }

  #countWait(tid: number, stack: Stack, fromS: number, toS: number): void {
    for (const { thread, durationS } of this.#placesOf(tid, fromS, toS))
      count(this.#waits, thread, stack, durationS)
  }

  /** The threads of the profile that a stretch of a real thread counts for, each with its part of the time. */
  #placesOf(tid: number, fromS: number, toS: number): { thread: number; durationS: number }[] {
    if (this.#periodsByThread === undefined)
      return [{ thread: tid, durationS: Math.max(0, toS - fromS) }]
    return (this.#periodsByThread.get(tid) ?? [])
      .filter((period) => period.fromS <= toS && fromS <= period.toS)
      .map((period) => ({
        thread: period.number,
        durationS: Math.min(toS, period.toS) - Math.max(fromS, period.fromS),
      }))
  }

  #add(builder: ProfileBuilder, tally: Tally, complete: (frames: Frames) => Frames): void {
    const { tid, stack, weight, squares, count } = tally
    const thread = builder.thread(this.#comms.get(tid) ?? '', tid < 0 ? undefined : tid)
    const frames = nameStack(complete(stack.frames))
    const ids = frames.map((frame) => builder.sampledFrame(frame, count))
    let node = thread.stack(isIdle(tally) ? [builder.frame(IDLE_FRAME), ...ids] : ids)
    if (stack.isPreempted) node = thread.child(node, builder.frame(PREEMPTED))
    if (node === 0) node = thread.child(0, builder.frame({ name: '[unknown]', file: '', line: 0 }))
    thread.hit(node, weight, count, squares)
  }
}

/** perf varies the period of a counter to keep its frequency, so one sample can stand for a million times another. */
function weightOf(
  { event, period }: PerfHead,
  frequencyHz: number | undefined,
): [number, WeightUnit] {
  if (CLOCK.test(event) && period !== undefined) return [period / 1e9, 'seconds']
  if (frequencyHz !== undefined) return [1 / frequencyHz, 'seconds']
  if (!period) return [1, 'samples']
  return [period, CYCLES.test(event) ? 'cycles' : 'events']
}

/** The idle task is thread 0. In a container, so is every process outside it, which has frames in user space. */
function isIdle({ tid, stack: { frames } }: Tally): boolean {
  const isInProgram = (frame: PerfFrame): boolean =>
    frame.object.startsWith('/') && !frame.isHigh && !isKernel(frame)
  if (tid !== 0 || frames.some(isInProgram)) return false
  return !isInInterrupt(frames.map(({ symbol }) => symbol))
}

function count(tallies: Map<string, Tally>, tid: number, stack: Stack, weight: number): void {
  const key = `${tid} ${stack.isPreempted} ${stack.key}`
  const tally = tallies.get(key) ?? { tid, stack, weight: 0, squares: 0, count: 0 }
  tally.weight += weight
  tally.squares += weight ** 2
  tally.count += 1
  tallies.set(key, tally)
}

export function parsePerfScript(text: string, options: PerfScriptOptions): Profile[] {
  const parser = new PerfScriptParser(options)
  parser.push(text)
  return parser.end()
}
