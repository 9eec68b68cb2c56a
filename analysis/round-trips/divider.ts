/**
 * Divides each leg of a round trip into steps, by the state of the thread that had the probe.
 *
 * A packet is stamped inside its send call, so the thread that runs at the end of a leg is the one that finished it. Its states
 * are followed back to the start. Where it slept, another thread may have had the probe, such as one that reads the socket, or a
 * worker. That is assumed only of a thread that usually takes part, or that belongs to a pool that does. Any other thread that runs
 * meanwhile is a *rival*: it may hold a lock or the CPU, and the probe is still waiting.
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

type Waiter = Period & { readonly tid: number }

export type Step = Leg & {
  readonly state: StepState
  readonly tid: number
  /** The most of the step that can have been a hidden wait for a CPU. Infinite if that is unknown. */
  readonly withoutCpuNsMax: number
  /** An estimate of that wait. It is 0 unless it is clearly more than a wake-up takes on an idle machine. */
  readonly queuedNs: number
  /** No other thread of the member ran during the step, so none can have ended it. */
  readonly isAlone: boolean
  /** How long the thread had already been in this state. */
  readonly earlierNs: number
  /** The sleep of the thread that handed the probe to this one, and takes it back afterwards. */
  readonly waiter: Waiter | undefined
  /** Another thread of the member that ran for most of the step, and whether on this thread's CPU. */
  readonly rival: { readonly tid: number; readonly hasCpu: boolean } | undefined
  /** The other thread that ran last before the step ended. After a wait for a lock, that is its holder. */
  readonly waker?: number | undefined
}

/** The prober's legs have no steps if its threads do not fit the reported times. */
export type DividedTrip = RoundTrip & { readonly steps: readonly Step[] }

/** A part of a leg, and the stretch that explains it. */
type Piece = Period & { readonly stretch: Stretch; readonly waiter?: Waiter }
type Threads = ReadonlyMap<number, readonly Stretch[]>

/** A thread usually takes part if it is woken in this share of its member's legs. That admits a pool of a few workers. */
const USUAL_SHARE_MIN = 0.15
/** In the first few legs, a single time would reach that share. */
const USUAL_TIMES_MIN = 3
/** A member has a pool, or a thread for each message, if most legs wake a thread that most legs do not. */
const POOL = { legsShareMin: 0.7, threadShareMax: 0.5 }
/** The kernel also counts the time in which an idle CPU wakes up, which is usually under 100 µs in a virtual machine. */
const QUEUED_NS_MIN = 200_000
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
  readonly #habits: Map<string, Habits>

  /** With `earlier`, it knows from the start which threads usually take part. */
  constructor(log: Pick<StretchLog, 'within'>, earlier?: Divider) {
    this.#log = log
    this.#habits = earlier === undefined ? new Map() : earlier.#habits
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
    const helpers = [...threads.keys()].filter(
      (tid) => habits.isUsual(tid) || (habits.hasPool && woken.has(tid)),
    )
    return follow(last.tid, leg, { leg, threads, helpers }).map((piece) =>
      stepOf(piece, leg, running),
    )
  }
}

/** How often each thread of a member was woken during a leg. */
class Habits {
  #legs = 0
  #pooledLegs = 0
  readonly #woken = new Map<number, number>()

  count(tids: ReadonlySet<number>): void {
    this.#legs += 1
    for (const tid of tids) this.#woken.set(tid, (this.#woken.get(tid) ?? 0) + 1)
    const timesMax = POOL.threadShareMax * this.#legs
    if ([...tids].some((tid) => (this.#woken.get(tid) ?? 0) <= timesMax)) this.#pooledLegs += 1
    if (this.#legs < LEGS_MAX) return
    this.#legs /= 2
    this.#pooledLegs /= 2
    for (const [tid, times] of this.#woken) {
      if (times < 2) this.#woken.delete(tid)
      else this.#woken.set(tid, times / 2)
    }
  }

  get hasPool(): boolean {
    return this.#pooledLegs >= Math.max(USUAL_TIMES_MIN, POOL.legsShareMin * this.#legs)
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
    const waiter = fromNs > scene.leg.fromNs && { waiter: { tid, fromNs, toNs: piece.toNs } }
    const ofHelper = helper === undefined ? [] : follow(helper, piece, rest)
    const handled = ofHelper.map((one) => ({ ...waiter, ...one }))
    // After the helper has gone to sleep, the probe waits for this thread again.
    const handover = { ...piece, fromNs: handled.at(-1)?.toNs ?? fromNs }
    return lengthOf(handover) > 0 ? [...handled, handover] : handled
  })
}

/**
 * At the start of a leg, the packet may have woken any helper. Later, one must have been idle when the packet came, which the
 * holder of a lock was not. It must also have run, or waited for a CPU, for most of the sleep.
 */
function helperDuring(sleep: Piece, { leg, threads, helpers }: Scene): number | undefined {
  const stretchesOf = (tid: number): readonly Stretch[] => threads.get(tid) ?? []
  if (sleep.fromNs === leg.fromNs) {
    const running = helpers.flatMap(stretchesOf).filter(({ state }) => state === 'running')
    return busiestThread(running, sleep, 0)
  }
  const runnable = helpers
    .filter((tid) => stretchesOf(tid)[0]?.state === 'asleep')
    .flatMap(stretchesOf)
    .map((one) =>
      one.state === 'asleep' ? { ...one, fromNs: one.toNs - queuedIn(one, one) } : one,
    )
  return busiestThread(runnable, sleep, (lengthOf(sleep) - queuedIn(sleep, sleep.stretch)) / 2)
}

/** The wait for a CPU comes at the end of a sleep, and `period` is a part of it that has that end. */
function queuedIn(period: Period, { queuedNs }: Stretch): number {
  return queuedNs < QUEUED_NS_MIN ? 0 : Math.min(queuedNs, lengthOf(period))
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

function stepOf(
  { stretch, waiter, ...period }: Piece,
  leg: Leg,
  running: readonly Stretch[],
): Step {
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
    queuedNs: queuedIn(period, stretch),
    isAlone: others.length === 0,
    waker: others.toSorted((one, other) => one.toNs - other.toNs).at(-1)?.tid,
    waiter,
    earlierNs: period.fromNs - stretch.fromNs,
    rival: rival === undefined ? undefined : { tid: rival, hasCpu },
  }
}
