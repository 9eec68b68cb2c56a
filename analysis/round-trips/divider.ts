/**
 * Divides each leg of a round trip into steps, by the state of the thread that had the probe.
 *
 * A packet is stamped inside its send call, so the thread that runs at the end of a leg is the one that finished it. Its states
 * are followed back to the start. Where it slept, another thread may have had the probe, such as one that reads the socket, or a
 * worker. That is assumed only of a thread that usually takes part. Any other thread that runs meanwhile is a *rival*: it may hold
 * a lock or the CPU, and the probe is still waiting.
 */
import {
  lengthOf,
  overlapOf,
  type Period,
  timeWithin,
} from '../metrics/latency/cause-observations.ts'
import { getOrInsert } from '../records/get-or-insert.ts'
import type { StepState } from '../records/round-trip-steps.ts'
import type { Leg, RoundTrip } from './legs.ts'
import type { StretchLog } from './stretch-log.ts'
import type { Stretch } from './thread-states.ts'

export type Step = Leg & {
  readonly state: StepState
  readonly tid: number
  /** The most of the step that can have been a hidden wait for a CPU. Infinite if that is unknown. */
  readonly withoutCpuNsMax: number
  /** How long the thread had already been in this state. */
  readonly earlierNs: number
  /** Another thread of the member that ran for most of the step, and whether on this thread's CPU. */
  readonly rival: { readonly tid: number; readonly hasCpu: boolean } | undefined
}

/** The prober's legs have no steps if its threads do not fit the reported times. */
export type DividedTrip = RoundTrip & { readonly steps: readonly Step[] }

/** A part of a leg, and the stretch that explains it. */
type Piece = Period & { readonly stretch: Stretch }
type Threads = ReadonlyMap<number, readonly Stretch[]>

/** A thread usually takes part if it is woken in this share of its member's legs. That admits a pool of a few workers. */
const USUAL_SHARE_MIN = 0.15
/** In the first few legs, a single time would reach that share. */
const USUAL_TIMES_MIN = 3
/** The kernel's counters and its context switches are not taken at the same instants, so a smaller difference means nothing. */
const HIDDEN_WAIT_NS_MIN = 75_000
/** The counts are halved at this number of legs, which forgets the threads that have ended. */
const LEGS_MAX = 1024

/** Whether most of the step can have been a wait for a CPU, although its state says otherwise. */
export function mayLackCpu(step: Step): boolean {
  return step.withoutCpuNsMax >= Math.max(HIDDEN_WAIT_NS_MIN, lengthOf(step) / 2)
}

export class Divider {
  readonly #log: Pick<StretchLog, 'within'>
  readonly #habits = new Map<string, Habits>()

  constructor(log: Pick<StretchLog, 'within'>) {
    this.#log = log
  }

  /** Undefined unless the peer's leg was recorded. Every call also teaches which threads usually take part. */
  divide(trip: RoundTrip): DividedTrip | undefined {
    if (!trip.isCut) return undefined
    const steps = trip.legs.flatMap((leg) => this.#stepsOf(leg))
    return steps.some(({ role }) => role === 'peer') ? { ...trip, steps } : undefined
  }

  #stepsOf(leg: Leg): Step[] {
    const stretches = this.#log.within(leg.member, leg) ?? []
    const habits = getOrInsert(this.#habits, `${leg.role} ${leg.member}`, () => new Habits())
    const running = stretches.filter(({ state }) => state === 'running')
    const woken = new Set(stretches.filter((one) => endsSleepIn(one, leg)).map(({ tid }) => tid))
    // Of two threads that run at the end, one that was busy all along is less likely to be the one.
    const [last] = running
      .filter(({ toNs }) => toNs >= leg.toNs)
      .sort(
        (a, b) =>
          Number(woken.has(b.tid)) - Number(woken.has(a.tid)) ||
          Number(habits.isUsual(b.tid)) - Number(habits.isUsual(a.tid)) ||
          a.fromNs - b.fromNs,
      )
    if (last === undefined) return []
    habits.count(woken)
    const threads = Map.groupBy(stretches, ({ tid }) => tid)
    const helpers = [...threads.keys()].filter((tid) => habits.isUsual(tid))
    return follow(last.tid, leg, { leg, threads, helpers }).map((piece) =>
      stepOf(piece, leg, running),
    )
  }
}

/** How often each thread of a member was woken during a leg. */
class Habits {
  #legs = 0
  readonly #woken = new Map<number, number>()

  count(tids: Iterable<number>): void {
    this.#legs += 1
    for (const tid of tids) this.#woken.set(tid, (this.#woken.get(tid) ?? 0) + 1)
    if (this.#legs < LEGS_MAX) return
    this.#legs /= 2
    for (const [tid, times] of this.#woken) {
      if (times < 2) this.#woken.delete(tid)
      else this.#woken.set(tid, times / 2)
    }
  }

  isUsual(tid: number): boolean {
    return (this.#woken.get(tid) ?? 0) >= Math.max(USUAL_TIMES_MIN, USUAL_SHARE_MIN * this.#legs)
  }
}

/** `helpers` are the threads that may have had the probe, and are not being followed already. */
type Scene = { readonly leg: Leg; readonly threads: Threads; readonly helpers: readonly number[] }

/** The pieces of `period` up to the thread's last sleep, if it does not wake again in that time. */
function follow(tid: number, period: Period, scene: Scene): Piece[] {
  const rest = { ...scene, helpers: scene.helpers.filter((one) => one !== tid) }
  return (scene.threads.get(tid) ?? []).flatMap((stretch) => {
    const fromNs = Math.max(stretch.fromNs, period.fromNs)
    const piece = { fromNs, toNs: Math.min(stretch.toNs, period.toNs), stretch }
    if (lengthOf(piece) <= 0) return []
    if (stretch.state !== 'asleep') return [piece]
    if (!endsSleepIn(stretch, period)) return []
    const helper = helperDuring(piece, rest)
    const handled = helper === undefined ? [] : follow(helper, piece, rest)
    // After the helper has gone to sleep, the probe waits for this thread again.
    const handover = { ...piece, fromNs: handled.at(-1)?.toNs ?? fromNs }
    return lengthOf(handover) > 0 ? [...handled, handover] : handled
  })
}

/** At the start of a leg, the packet may have woken any helper. Later, one must have run for most of the sleep. */
function helperDuring(sleep: Period, { leg, threads, helpers }: Scene): number | undefined {
  const leastNs = sleep.fromNs === leg.fromNs ? 0 : lengthOf(sleep) / 2
  const running = helpers
    .flatMap((tid) => threads.get(tid) ?? [])
    .filter(({ state }) => state === 'running')
  return busiestThread(running, sleep, leastNs)
}

function busiestThread(
  running: readonly Stretch[],
  period: Period,
  leastNs: number,
): number | undefined {
  return [...Map.groupBy(running, ({ tid }) => tid)]
    .map(([tid, own]) => ({ tid, ranNs: timeWithin(own, period) }))
    .filter(({ ranNs }) => ranNs > leastNs)
    .sort((one, other) => other.ranNs - one.ranNs)[0]?.tid
}

function endsSleepIn({ state, toNs }: Stretch, period: Period): boolean {
  return state === 'asleep' && toNs <= period.toNs
}

function stepOf({ stretch, ...period }: Piece, leg: Leg, running: readonly Stretch[]): Step {
  const { tid, state, cpu, withoutCpuNsMax } = stretch
  const others = state === 'running' ? [] : running.filter((one) => overlapOf(one, period) > 0)
  const rival = busiestThread(others, period, lengthOf(period) / 2)
  const hasCpu = others.some((one) => one.tid === rival && one.cpu === cpu)
  return {
    ...leg,
    ...period,
    tid,
    state: state === 'asleep' && period.fromNs === leg.fromNs ? 'waking' : state,
    withoutCpuNsMax,
    earlierNs: period.fromNs - stretch.fromNs,
    rival: rival === undefined ? undefined : { tid: rival, hasCpu },
  }
}
