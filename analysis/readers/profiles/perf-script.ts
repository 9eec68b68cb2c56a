/**
 * Reads what `perf script` prints, piece by piece: samples of the clock as time on the CPU, context
 * switches (`sched:sched_switch` with stacks, and `--switch-events` where recorded) as time off it.
 * Never throws; lines that are neither are counted.
 */
import { TextLines } from '../../records/text-lines.ts'
import { KERNEL_FILE } from './layers.ts'
import { OffCpuClock, type Wait } from './off-cpu.ts'
import { nameStack } from './perf-frames.ts'
import { type PerfFrame, type PerfHead, perfFrame, perfHead } from './perf-line.ts'
import { countSamples, type Profile } from './profile.ts'
import { ProfileBuilder } from './profile-builder.ts'
import { locateSymbol, type SourceLocator } from './source-position.ts'

export type PerfScriptOptions = {
  readonly title: string
  /** What `perf record -F` was told: the weight of samples of events that are no clocks. */
  readonly frequencyHz?: number
  readonly locate?: SourceLocator
}

/** Samples of these come with their period in nanoseconds. */
const CLOCK = /^(?:cpu|task)-clock\b/
const CYCLES = /^(?:\w+\/)?(?:cpu-)?cycles\b/
const SWITCH = 'sched:sched_switch'
const PREEMPTED = { name: '(preempted)', file: KERNEL_FILE, line: 0 }

type OffStack = { readonly frames: readonly PerfFrame[]; readonly isPreempted: boolean }

/** The samples of one event. Different events measure different things and are never added up. */
type EventSamples = { readonly builder: ProfileBuilder; count: number; isTimed: boolean }

export class PerfScriptParser {
  readonly #options: PerfScriptOptions
  readonly #lines = new TextLines()
  readonly #events = new Map<string, EventSamples>()
  readonly #offCpu = new ProfileBuilder('off-cpu')
  readonly #clock = new OffCpuClock<OffStack>()
  readonly #comms = new Map<number, string>()
  #head: PerfHead | undefined
  #frames: PerfFrame[] = []
  #firstS = Number.POSITIVE_INFINITY
  #lastS = Number.NEGATIVE_INFINITY
  #gaps = 0
  #unrecognized = 0

  constructor(options: PerfScriptOptions) {
    this.#options = options
  }

  push(text: string): void {
    for (const line of this.#lines.push(text)) this.#line(line)
  }

  /** Returns one profile per kind that has samples, or one empty profile. */
  end(): Profile[] {
    for (const line of this.#lines.end()) this.#line(line)
    this.#finishSample()
    for (const [tid, wait] of this.#clock.cut(this.#lastS)) this.#waited(tid, wait)
    const { title } = this.#options
    const durationS = this.#lastS > this.#firstS ? this.#lastS - this.#firstS : undefined
    const off = this.#offCpu.build({ title, unit: 'seconds', durationS })
    const { builder, isTimed } = this.#mainEvent()
    builder.problem('gaps where perf lost samples', this.#gaps)
    builder.problem('unrecognized lines', this.#unrecognized)
    const on = builder.build({ title, unit: 'seconds', durationS })
    const hasOff = off.threads.length > 0
    const onCpu = on.threads.length === 0 && hasOff ? [] : [isTimed ? on : countSamples(on)]
    return [...onCpu, ...(hasOff ? [off] : [])]
  }

  /** Prefers an event that measures CPU time, and reports the others as problems. */
  #mainEvent(): EventSamples {
    const cpu = ['cpu-clock', 'task-clock', 'cycles'].find((event) => this.#events.has(event))
    const main = this.#samplesOf(cpu ?? this.#events.keys().next().value ?? '')
    for (const [event, samples] of this.#events) {
      if (samples !== main)
        main.builder.problem(`samples of another event (${event}) omitted`, samples.count)
      else if (cpu === undefined)
        main.builder.problem(`samples measure ${event}, not CPU time`, samples.count)
    }
    return main
  }

  #samplesOf(event: string): EventSamples {
    const name = CLOCK.exec(event)?.[0] ?? (CYCLES.test(event) ? 'cycles' : event)
    const samples = this.#events.get(name) ?? {
      builder: new ProfileBuilder('on-cpu'),
      count: 0,
      isTimed: true,
    }
    this.#events.set(name, samples)
    return samples
  }

  #frame(text: string): PerfFrame | undefined {
    const frame = perfFrame(text)
    return frame && { ...frame, symbol: locateSymbol(frame.symbol, this.#options.locate) }
  }

  #line(line: string): void {
    if (/^\s*$/.test(line)) {
      this.#finishSample()
      return
    }
    // Tried first, because a command name such as `dd` or `cc1` also reads as a frame's address.
    const head = line.includes(': ') ? perfHead(line) : undefined
    if (head === undefined) {
      const frame = this.#head && this.#frame(line)
      if (frame !== undefined) this.#frames.push(frame)
      // perf opens with comments about the machine when it is asked to.
      else if (!line.startsWith('#')) this.#unrecognized += 1
      return
    }
    this.#finishSample()
    this.#firstS = Math.min(this.#firstS, head.timeS || this.#firstS)
    this.#lastS = Math.max(this.#lastS, head.timeS)
    if (head.comm !== '') this.#comms.set(head.tid, head.comm)
    if (!head.event.startsWith('PERF_RECORD_')) this.#head = head
    else if (head.event.endsWith(' IN')) this.#running(head.tid, head.timeS)
    else if (head.event === 'PERF_RECORD_LOST') this.#gaps += 1
  }

  #finishSample(): void {
    const head = this.#head
    if (head === undefined) return
    const frames = this.#frames
    this.#head = undefined
    this.#frames = []
    if (head.event === SWITCH) this.#switched(head, frames)
    else this.#sampled(head, frames)
  }

  #sampled(head: PerfHead, frames: readonly PerfFrame[]): void {
    this.#running(head.tid, head.timeS)
    const { frequencyHz } = this.#options
    const isClock = CLOCK.test(head.event) && head.period !== undefined
    const samples = this.#samplesOf(head.event)
    samples.count += 1
    if (!isClock && frequencyHz === undefined) samples.isTimed = false
    // Without call graphs (perf record -g), the only frame is on the sample's own line.
    const leaf = frames.length === 0 ? this.#frame(head.detail) : undefined
    const weightS = isClock ? (head.period ?? 0) / 1e9 : 1 / (frequencyHz ?? 1)
    add(
      samples.builder,
      this.#name(head.tid),
      head.tid,
      { frames: leaf ? [leaf] : frames, isPreempted: false },
      weightS,
    )
  }

  /** The event is told by the thread that leaves the CPU, and names the one that gets it. */
  #switched({ tid, timeS, detail }: PerfHead, frames: readonly PerfFrame[]): void {
    const next = /\bnext_pid=(\d+)/.exec(detail)?.[1]
    if (next !== undefined) this.#running(Number(next), timeS)
    if (tid === 0) return
    const early = this.#clock.running(tid, timeS)
    if (early !== undefined) {
      this.#waited(tid, early)
      this.#offCpu.problem('waits with no recorded end, which include the CPU time that followed')
    }
    const isPreempted = /\bprev_state=R/.test(detail)
    this.#clock.switchedOut(tid, timeS, { frames, isPreempted })
  }

  #running(tid: number, timeS: number): void {
    const wait = this.#clock.running(tid, timeS)
    if (wait !== undefined) this.#waited(tid, wait)
  }

  #waited(tid: number, { stack, sinceS, untilS }: Wait<OffStack>): void {
    add(this.#offCpu, this.#name(tid), tid, stack, untilS - sinceS)
  }

  #name(tid: number): string {
    return this.#comms.get(tid) ?? ''
  }
}

function add(
  builder: ProfileBuilder,
  name: string,
  tid: number,
  { frames, isPreempted }: OffStack,
  weight: number,
): void {
  // Threads get their names late, and keep their number.
  const thread = builder.thread('', tid)
  thread.name = name
  const named = nameStack(frames)
  let node = 0
  for (const frame of named) {
    const id = builder.frame(frame)
    if (frame.tier !== undefined) builder.ran(id, frame.tier)
    node = thread.child(node, id)
  }
  if (isPreempted) node = thread.child(node, builder.frame(PREEMPTED))
  if (node === 0) node = thread.child(0, builder.frame({ name: '[unknown]', file: '', line: 0 }))
  thread.hit(node, weight, 1)
}

export function parsePerfScript(text: string, options: PerfScriptOptions): Profile[] {
  const parser = new PerfScriptParser(options)
  parser.push(text)
  return parser.end()
}
