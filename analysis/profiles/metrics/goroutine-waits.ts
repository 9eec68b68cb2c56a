/** Groups the blocked goroutines of a dump by what they wait for, and by the program's code that waits. */
import type { GoroutineWait } from '../../records/profile-report.ts'
import type { Frame } from '../../stacks/profile.ts'

export type Goroutines = {
  readonly count: number
  /** The text in brackets, such as `chan receive, 12 minutes`. Empty in a dump with counts. */
  readonly state: string
  /** Innermost first. */
  readonly frames: readonly Pick<Frame, 'name' | 'layer'>[]
}

type Reason = GoroutineWait['reason']

const CALLS_MAX = 3
/** Before Go 1.20, the state of all of these is `semacquire`, and a dump with counts has none. */
const BY_FUNCTION: Readonly<Record<string, Reason>> = {
  'sync.(*RWMutex).RLock': 'read lock',
  'sync.(*RWMutex).Lock': 'write lock',
  'sync.(*Mutex).Lock': 'mutex',
  'sync.(*WaitGroup).Wait': 'wait group',
  'sync.(*Cond).Wait': 'condition',
}
/** The first that matches applies. Other states are those of running, sleeping, I/O and the runtime's idle workers. */
const BY_STATE: readonly (readonly [RegExp, Reason])[] = [
  [/^sync\.RWMutex\.RLock/, 'read lock'],
  [/^sync\.RWMutex\.Lock/, 'write lock'],
  [/^sync\.Mutex\.Lock/, 'mutex'],
  [/^sync\.WaitGroup\.Wait/, 'wait group'],
  [/^sync\.Cond\.Wait/, 'condition'],
  [/^semacquire/, 'semaphore'],
  [/\(nil chan\)/, 'nil channel'],
  [/^chan send/, 'send'],
  [/^chan receive/, 'receive'],
  [/^select/, 'select'],
]

/** The largest group first. */
export function goroutineWaits(all: readonly Goroutines[]): GoroutineWait[] {
  const waits = all.flatMap(({ count, state, frames }) => {
    const reason = reasonOf(state, frames)
    const calls = frames.filter(({ layer }) => layer !== 'stdlib').map(({ name }) => name)
    // Without any of the program's code, it is a worker of the runtime or of the standard library.
    if (reason === undefined || calls.length === 0) return []
    const minutes = Number(/, (\d{1,9}) minutes/.exec(state)?.[1] ?? 0)
    return {
      reason,
      count,
      minutesMin: minutes,
      minutesMax: minutes,
      calls: calls.slice(0, CALLS_MAX),
    }
  })
  const groups = Map.groupBy(waits, ({ reason, calls }) => [reason, ...calls].join())
  return [...groups.values()]
    .map((group) => group.reduce(joinWaits))
    .sort((a, b) => b.count - a.count || b.minutesMax - a.minutesMax)
}

/** Keeps the reason and the calls of the first. */
export function joinWaits(one: GoroutineWait, other: GoroutineWait): GoroutineWait {
  return {
    ...one,
    count: one.count + other.count,
    minutesMin: Math.min(one.minutesMin, other.minutesMin),
    minutesMax: Math.max(one.minutesMax, other.minutesMax),
  }
}

function reasonOf(state: string, frames: Goroutines['frames']): Reason | undefined {
  const ofState = BY_STATE.find(([pattern]) => pattern.test(state))?.[1]
  if (state !== '' && !/^sync\.|^semacquire/.test(state)) return ofState
  // A write lock first takes a mutex, so the outermost of the calls into the library decides.
  const own = frames.findIndex(({ layer }) => layer !== 'stdlib')
  const called = frames.slice(0, own).findLast(({ name }) => Object.hasOwn(BY_FUNCTION, name))
  return BY_FUNCTION[called?.name ?? ''] ?? ofState
}
