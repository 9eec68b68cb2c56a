/**
 * Gives the steps of round trips their stacks. A profiler is asked for its samples in certain periods, and returns each period
 * as one thread of its profiles. Work weighs as much as its samples. A wait weighs as much as its step, whose length is exact.
 */
import { lengthOf, type Period, STALL_NS_MIN } from '../metrics/latency/cause-observations.ts'
import { getOrInsert } from '../records/get-or-insert.ts'
import type { Role } from '../records/round-trip-steps.ts'
import { type Frame, type Profile, stackOf } from '../stacks/profile.ts'
import { callsOwnWait } from '../stacks/waiting.ts'
import { mayLackCpu, type Step } from './divider.ts'
import { handingStack, UNSEEN_THREADS } from './handing-stack.ts'
import type { Leg, RoundTrip } from './legs.ts'
import { GO_WAIT, isOwn } from './sites.ts'
import { purposeOfCall, purposeOfWait, systemCallIn } from './wait-purpose.ts'

/** Time that a member spent in one stack during a round trip. */
export type StackTime = {
  readonly role: Role
  /** `rival` is the work of another thread while the probe waited, and is no part of the round trip's time. */
  readonly activity: 'works' | 'waits' | 'wakes' | 'preempted' | 'rival'
  /** Outermost frame first. Empty if it is unknown. */
  readonly stack: readonly Frame[]
  readonly timeS: number
  readonly samples: number
  /** Set for the work of a thread that another waits for: the stack in which that one handed it over, or none if that is unknown. */
  readonly handedBy?: readonly Frame[]
}

export type TracedTrip = RoundTrip & {
  /** Empty if it could not be divided. `times` then has all threads of its members, also the idle ones. */
  readonly steps: readonly Step[]
  readonly times: readonly StackTime[]
}

/** The kernel's frames of the longest wait that a thread was seen in during a period. Empty if there was none. */
export type BlockedIn = (tid: number, period: Period) => readonly Frame[]

export type ThreadsPeriod = {
  readonly tids: readonly number[]
  readonly fromS: number
  readonly toS: number
  /** Its one thread ran all that time. */
  readonly isWork?: boolean
}
type Sample = Pick<StackTime, 'stack' | 'timeS' | 'samples'> & Pick<Profile, 'kind'>
/** A result that can be read once the profiles have been taken. */
type Later<Result> = () => Result

/** A shorter wait is a handover between threads, and its stack shows only where a thread is idle. */
const WAIT_NS_MIN = 150_000
/** A profiler's signal wakes a sleeping thread for at most this long. */
const SIGNAL_NS_MAX = 100_000
/** A call that waits for the disk runs for about this long before and after that. */
const DISK_CALL_NS = 200_000
/** A thread that has handed work over goes to sleep within this time. */
const HANDING_NS = 500_000
/** So many threads of a member are checked for having no samples. */
const BUSY_THREADS = 12
/** The calls that a packet ends. `futex` is among them because the thread that it woke may have been missed. */
const RECEIVING = /poll|select|recv|^read|accept|futex|io_uring/
/** So many of the waits in one call must have the same caller for it to stand for all. */
const AGREEING = { count: 3, share: 0.8 }
const LIBC_PREFIX = /^_*(?:GI_+)?(?:libc_)?/
const MAPPING = /^(?:mmap|munmap|mremap|mprotect|brk)$/
/** Several goroutines may park in one leg. One that waits in a select or on a socket is usually idle, and never counts. */
const GO_WAITS_BY_RANK = [/^(?:time\.Sleep|sync\.)/, /^runtime\.chanrecv/, /^runtime\.gc/]
/** Go's own threads sleep in short steps all the time, which says nothing about a probe. */
const GO_SCHEDULER = /^runtime\.(?:sysmon|schedule|usleep|mstart)/

export class TripStacks {
  /** The periods to ask the profiler for. */
  readonly periods: ThreadsPeriod[] = []
  readonly #threadsOf: (member: string) => readonly number[]
  readonly #blockedIn: BlockedIn
  /** By the number of their period. */
  readonly #samples = new Map<number | undefined, Sample[]>()

  /** `blockedIn` adds the system call to the stacks of a profiler that does not see the kernel. */
  constructor(threadsOf: (member: string) => readonly number[], blockedIn: BlockedIn = () => []) {
    this.#threadsOf = threadsOf
    this.#blockedIn = blockedIn
  }

  ask(trip: RoundTrip, dividedSteps: readonly Step[]): Later<TracedTrip> {
    const steps = withWholeSleeps(dividedSteps).map(
      (step): Step =>
        step.state === 'running' && lengthOf(step) >= STALL_NS_MIN && mayLackCpu(step)
          ? { ...step, state: 'preempted' }
          : step,
    )
    const parts =
      steps.length === 0
        ? trip.legs.map((leg) => this.#askUndivided(leg))
        : steps.map((step) => this.#askWithRival(step, this.#askStep(step, trip)))
    return () => ({ ...trip, steps, times: parts.flatMap((part) => part()) })
  }

  /** The work of all of a member's threads, inside round trips or not. `cores` has the CPU use of each thread. */
  askWork(member: string, period: Period, cores: ReadonlyMap<number, number>): Later<StackTime[]> {
    const busy = [...cores].sort(([, one], [, other]) => other - one).slice(0, BUSY_THREADS)
    const others = this.#threadsOf(member).filter((tid) => !busy.some(([one]) => one === tid))
    const ofOthers = this.#samplesIn(others, period)
    const ofBusy = busy.map(([tid, share]) => {
      const timeS = (share * lengthOf(period)) / 1e9
      const samples = this.#samplesIn([tid], period)
      const unseen: Sample = { kind: 'on-cpu', stack: [UNSEEN_THREADS], timeS, samples: 0 }
      return () => (samples().length > 0 ? samples() : [unseen])
    })
    return () =>
      workIn(
        [ofOthers, ...ofBusy].flatMap((read) => read()),
        'peer',
        'works',
      )
  }

  take({ kind, frames, threads }: Profile): void {
    for (const { tid, tree } of threads) {
      for (const [node, samples] of tree.samples.entries()) {
        if (samples === 0) continue
        const all = stackOf(tree, node).flatMap((frame) => frames[frame] ?? [])
        // An event loop's own wait says nothing about the probe.
        const isIdle =
          kind === 'wall' && all.some((one, at) => one.isWaiting || (at === 0 && callsOwnWait(one)))
        const stack = isIdle ? [] : all.reverse()
        const sample = { kind, stack, samples, timeS: tree.self[node] ?? 0 }
        getOrInsert(this.#samples, tid, () => []).push(sample)
      }
    }
  }

  #samplesIn(tids: readonly number[], { fromNs, toNs }: Period, isWork = false): Later<Sample[]> {
    const number = this.periods.push({ tids, fromS: fromNs / 1e9, toS: toNs / 1e9, isWork })
    return () => this.#samples.get(number) ?? []
  }

  #askStep(step: Step, trip: RoundTrip): Later<StackTime[]> {
    const { role, state, tid } = step
    const whole = (activity: StackTime['activity'], stack: readonly Frame[] = []): StackTime[] => [
      { role, activity, stack, timeS: lengthOf(step) / 1e9, samples: 1 },
    ]
    if (state === 'preempted') return () => whole('preempted')
    if (state !== 'running' && lengthOf(step) < WAIT_NS_MIN) return () => whole('wakes')
    const own = this.#samplesIn([tid], step, state === 'running')
    if (state === 'running') {
      const lockWait = this.#askLockWait(step)
      const handing = this.#askHanding(step)
      return () => {
        const stack = lockWait()
        if (stack !== undefined) return [...whole('waits', stack), ...workIn(own(), role, 'rival')]
        const [work, handedBy] = [workIn(own(), role, 'works'), handing()]
        if (handedBy === undefined) return work
        const times = own().length > 0 ? work : whole('works', [UNSEEN_THREADS])
        return times.map((time) => ({ ...time, handedBy }))
      }
    }
    if (state === 'waking') {
      return () => {
        const stack = this.#withCall(waitingStack(own()), tid, step)
        const call = systemCallIn(stack)
        return call === undefined || RECEIVING.test(call) ? whole('wakes') : whole('waits', stack)
      }
    }
    const untilMiddle = { fromNs: trip.fromNs, toNs: (step.fromNs + step.toNs) / 2 }
    const earlier = this.#samplesIn(this.#threadsOf(step.member), untilMiddle)
    const call = { fromNs: step.fromNs - DISK_CALL_NS, toNs: step.toNs + DISK_CALL_NS }
    const nearby = this.#samplesIn([tid], call)
    return () => {
      const stack = this.#withCall(waitingStack(own()), tid, step)
      // A thread that was asleep before the step has only been handed the probe.
      const isHandover = step.earlierNs > 0
      const disk = isHandover ? undefined : this.#unsampledDiskWait(step, stack, nearby())
      if (disk !== undefined) return whole('waits', disk)
      if (!isHandover && stack.some(isOwn)) return whole('waits', stack)
      const entered = isHandover ? undefined : sampledEntry(stack, nearby())
      if (entered !== undefined) return whole('waits', entered)
      const mayBeQueued = step.rival === undefined && mayLackCpu(step)
      const mayBeWaking = isHandover || mayBeQueued
      const parked = parkedStack(earlier(), mayBeWaking)
      if (parked !== undefined) return whole('waits', parked)
      // A thread that only waits for a CPU is in no call.
      const wasSeenBlocked = !isHandover && this.#blockedIn(tid, step).length > 0
      return mayBeWaking && !wasSeenBlocked ? whole('wakes') : whole('waits', stack)
    }
  }

  /** By its context switches, the holder of a lock can look like a worker. The stack of the thread that waits for it tells them apart. */
  #askLockWait({ waiter }: Step): Later<readonly Frame[] | undefined> {
    if (waiter === undefined || lengthOf(waiter) < WAIT_NS_MIN) return () => undefined
    const samples = this.#samplesIn([waiter.tid], waiter)
    return () => {
      const stack = this.#withCall(waitingStack(samples()), waiter.tid, waiter)
      return isLockWait(stack) ? stack : undefined
    }
  }

  /** Undefined unless a thread waits for this step. The last samples of that thread, or its wait, show what it handed over. */
  #askHanding({ waiter }: Step): Later<readonly Frame[] | undefined> {
    if (waiter === undefined || lengthOf(waiter) < WAIT_NS_MIN) return () => undefined
    const period = { fromNs: waiter.fromNs - HANDING_NS, toNs: waiter.toNs }
    const samples = this.#samplesIn([waiter.tid], period)
    return () =>
      samples()
        .map(({ stack }) => handingStack(stack))
        .find(Boolean) ?? []
  }

  #withCall(stack: readonly Frame[], tid: number, period: Period): readonly Frame[] {
    return systemCallIn(stack) === undefined ? [...stack, ...this.#blockedIn(tid, period)] : stack
  }

  /**
   * A signal cannot interrupt a wait for the disk, so a profiler inside the process samples only the work around it. An event
   * loop leaves its files to a pool, and is idle until that has finished.
   */
  #unsampledDiskWait(
    step: Step,
    stack: readonly Frame[],
    nearby: readonly Sample[],
  ): readonly Frame[] | undefined {
    if (stack.some(isOwn)) return undefined
    const isDisk = (frames: readonly Frame[]): boolean => purposeOfWait(frames) === 'disk'
    const sampled = nearby.find((one) => one.stack.some(isOwn) && isDisk(one.stack))
    if (sampled !== undefined && (stack.length === 0 || isDisk(stack)))
      return this.#withCall(sampled.stack, step.tid, step)
    if (purposeOfWait(stack) !== undefined) return undefined
    return this.#threadsOf(step.member)
      .map((tid) => this.#blockedIn(tid, step))
      .find(isDisk)
  }

  /** The holder of a lock may itself wait, for the disk or a timer, and run only to release it. */
  #askWithRival(step: Step, ofStep: Later<StackTime[]>): Later<StackTime[]> {
    const { role, rival, waker, state } = step
    const tid = rival?.tid ?? (state === 'asleep' ? waker : undefined)
    if (tid === undefined || lengthOf(step) < WAIT_NS_MIN) return ofStep
    const samples = this.#samplesIn([tid], step)
    return () => {
      const times = ofStep()
      if (rival !== undefined) return [...times, ...workIn(samples(), role, 'rival')]
      const [longest] = samples().toSorted((one, other) => other.timeS - one.timeS)
      const held = times.flatMap((time): StackTime | [] =>
        longest && (isLockWait(time.stack) || systemCallIn(time.stack.slice(0, 1)) === 'futex')
          ? { ...time, activity: 'rival', stack: longest.stack }
          : [],
      )
      return [...times, ...held]
    }
  }

  #askUndivided(leg: Leg): Later<StackTime[]> {
    const samples = this.#samplesIn(this.#threadsOf(leg.member), leg)
    return () =>
      samples().map(({ kind, ...sample }) => ({
        ...sample,
        role: leg.role,
        activity: kind === 'off-cpu' ? 'waits' : 'works',
      }))
  }
}

/**
 * py-spy locks a process's memory map while it reads the stacks. A call that changes the map, as asyncio makes for each
 * message, then waits for the profiler, which is no fault of the program.
 */
export function withoutWaitsForReader(trip: TracedTrip): TracedTrip {
  const times = trip.times.map((time): StackTime => {
    const isForReader = time.activity === 'waits' && MAPPING.test(systemCallIn(time.stack) ?? '')
    return isForReader ? { ...time, activity: 'wakes', stack: [] } : time
  })
  return { ...trip, times }
}

/**
 * Without the right to trace context switches, a wait has only its system call, from /proc. The call also runs for some microseconds,
 * so a few in a hundred get a sample of CPU time, which has their callers.
 */
function sampledEntry(
  stack: readonly Frame[],
  nearby: readonly Sample[],
): readonly Frame[] | undefined {
  const call = systemCallIn(stack.slice(0, 1))
  if (call === undefined) return undefined
  // The kernel's functions may have no names for this user, so those of libc and the runtime count too.
  const purposes = call === 'futex' ? ['lock', 'thread'] : [purposeOfCall(call)]
  const isInCall = (frames: readonly Frame[]): boolean => {
    const callees = frames.slice(frames.findLastIndex(isOwn) + 1)
    const purpose = purposeOfWait(callees)
    const hasWrapper = callees.some(({ name }) => name.replace(LIBC_PREFIX, '') === call)
    const hasPurpose = purpose !== undefined && purposes.includes(purpose)
    return systemCallIn(frames) === call || hasWrapper || hasPurpose
  }
  const sampled = nearby.find((one) => one.stack.some(isOwn) && isInCall(one.stack))
  return sampled && [...sampled.stack.filter(({ layer }) => layer !== 'kernel'), ...stack]
}

/** Gives the waits that have only a system call the callers of the other waits in that call, if those agree. */
export function withCallersShared(trips: readonly TracedTrip[]): TracedTrip[] {
  const keyOf = ({ role, stack }: StackTime): string => `${role} ${systemCallIn(stack)}`
  const named = trips
    .flatMap(({ times }) => times)
    .filter(
      ({ activity, stack }) => activity === 'waits' && stack.some(isOwn) && systemCallIn(stack),
    )
  const shared = new Map<string, readonly Frame[]>()
  for (const [key, waits] of Map.groupBy(named, keyOf)) {
    const byCaller = Map.groupBy(waits, ({ stack }) => stack.findLast(isOwn)?.name)
    const leastCount = Math.max(AGREEING.count, AGREEING.share * waits.length)
    const agreeing = [...byCaller.values()].find(({ length }) => length >= leastCount) ?? []
    // A flush blocks in several of the kernel's functions, and only some show that it waits for the disk.
    const wait = agreeing.find(({ stack }) => purposeOfWait(stack)) ?? agreeing[0]
    if (wait !== undefined) shared.set(key, wait.stack)
  }
  const completed = (time: StackTime): StackTime => {
    const isBare = time.activity === 'waits' && systemCallIn(time.stack.slice(0, 1)) !== undefined
    return isBare ? { ...time, stack: shared.get(keyOf(time)) ?? time.stack } : time
  }
  return trips.map((trip) => ({ ...trip, times: trip.times.map(completed) }))
}

/** Joins the parts of a sleep that signals have interrupted. */
function withWholeSleeps(steps: readonly Step[]): Step[] {
  const joined: Step[] = []
  for (const step of steps) {
    const before = joined.findLastIndex(({ state }) => state === 'asleep')
    const sleep = joined[before]
    const continues =
      step.state === 'asleep' &&
      sleep?.tid === step.tid &&
      sleep.earlierNs === 0 &&
      step.fromNs - sleep.toNs <= Math.min(SIGNAL_NS_MAX, (step.toNs - sleep.fromNs) / 3)
    if (continues)
      joined.splice(before, joined.length, {
        ...sleep,
        toNs: step.toNs,
        rival: sleep.rival ?? step.rival,
      })
    else joined.push(step)
  }
  return joined
}

function isLockWait(stack: readonly Frame[]): boolean {
  const below = stack.slice(stack.findLastIndex(isOwn) + 1)
  // Python's and JavaScript's locks have no frame of their own.
  const isBareFutex = systemCallIn(below.slice(0, 1)) === 'futex' && stack.some(isOwn)
  return isBareFutex || purposeOfWait(below) === 'lock'
}

function workIn(samples: readonly Sample[], role: Role, activity: 'works' | 'rival'): StackTime[] {
  return samples.flatMap(({ kind, ...sample }) =>
    kind === 'off-cpu' || sample.stack.length === 0 ? [] : { ...sample, role, activity },
  )
}

function waitingStack(samples: readonly Sample[]): readonly Frame[] {
  const waits = samples.filter(({ kind, timeS }) => kind !== 'on-cpu' && timeS > 0)
  const stack = waits.sort((one, other) => other.timeS - one.timeS)[0]?.stack ?? []
  return stack.some(({ name }) => GO_SCHEDULER.test(name)) ? [] : stack
}

/** Idle goroutines park all the time. If the thread may only have been waking, just a sleep or a lock counts. */
function parkedStack(
  samples: readonly Sample[],
  mayBeWaking: boolean,
): readonly Frame[] | undefined {
  const parked = samples.filter(
    ({ kind, stack }) => kind === 'off-cpu' && stack.at(-1)?.name === GO_WAIT,
  )
  return GO_WAITS_BY_RANK.slice(0, mayBeWaking ? 1 : undefined).flatMap((wait) =>
    parked.filter(({ stack }) => stack.some(({ name }) => wait.test(name))),
  )[0]?.stack
}
