/**
 * Reads what `harness/profiles/python/inside/` records inside a Python process. Each line has fields between tabs:
 *
 *     node  NUMBER  PARENT  NAME  FILE                       a stack, as its innermost function and the stack of its caller
 *     time  NODE  THREAD  FROM_NS  TO_NS  STEPS  WAITED_NS   a stretch in one stack, with its CPU time and its time without a CPU
 *     seen  NODE  THREAD  AT_NS                              the stack of a thread, as another one saw it
 *
 * A step is a sample of CPU time. The times are on CLOCK_MONOTONIC.
 */
import type { ThreadsPeriod } from '../../round-trips/trip-stacks.ts'
import { KERNEL_FILE } from '../../stacks/layers.ts'
import type { Profile } from '../../stacks/profile.ts'
import { type FrameInput, ProfileBuilder } from '../../stacks/profile-builder.ts'
import { PYTHON_BUILT_IN } from '../../stacks/waiting.ts'
import { firstWhere } from '../../statistics/first-where.ts'

export type Stretch = {
  readonly tid: number
  readonly fromS: number
  readonly toS: number
  readonly cpuS: number
  readonly waitedS: number
  /** Outermost frame first. */
  readonly stack: readonly FrameInput[]
  /** It is all that a thread did while the hook did not time it, so its waits have no place. */
  readonly isUntimed?: true
}

type Part = { readonly thread: number; readonly stretch: Stretch; readonly share: number }

const STEP_S = 50e-6
/** Going to sleep and waking up with cold caches takes up to this many steps. */
const WAKING_STEPS = 2
/** The built-in functions that are little more than one system call. */
const SYSTEM_CALLS: readonly (readonly [RegExp, string])[] = [
  [/socket\.recv|^_SSLSocket\.read$/i, 'recvfrom'],
  [/socket\.send|^_SSLSocket\.write$/i, 'sendto'],
  [/socket\._accept$/i, 'accept'],
  [/^epoll\.poll$/, 'epoll_wait'],
  [/^(?:poll\.poll|select)$/, 'poll'],
  [/^sleep$/, 'clock_nanosleep'],
  [/lock\.(?:acquire|release|__exit__)$|^SimpleQueue\.(?:get|put)$/i, 'futex'],
  [/^fsync$/, 'fsync'],
  [/^fdatasync$/, 'fdatasync'],
]
const COMPREHENSION = /<(?:genexpr|(?:list|dict|set)comp)>$/
const LOOP = {
  name: /(?:^|\.)(?:run|serve)_forever$/,
  file: /\/(?:asyncio\/\w+|socketserver)\.py$/,
}
const SLEEP = systemCall('futex')

/** `seen` has the last stack of each thread that another one saw. Lines that are cut short are left out. */
export function readSamples(text: string): {
  stretches: Stretch[]
  seen: Map<number, Stretch['stack']>
} {
  const stacks = new Map<string, Stretch['stack']>([['0', []]])
  const seen = new Map<number, Stretch['stack']>()
  const stretches = text.split('\n').flatMap((line) => {
    const [kind, node = '', ...fields] = line.split('\t')
    if (kind === 'node') {
      const [parent = '', name = '', file = ''] = fields
      stacks.set(node, stackWith(stacks.get(parent) ?? [], name, file))
    }
    const [tid = 0, fromNs = 0, toNs = 0, steps = 0, waitedNs = Number.NaN] = fields.map(Number)
    const stack = stacks.get(node)
    if (kind === 'seen' && stack !== undefined) seen.set(tid, stack)
    if (kind !== 'time' || stack === undefined || !(toNs > fromNs && waitedNs >= 0)) return []
    const times = { fromS: fromNs / 1e9, toS: toNs / 1e9, waitedS: waitedNs / 1e9 }
    return { tid, stack, cpuS: steps * STEP_S, ...times }
  })
  return { stretches, seen }
}

function stackWith(callers: readonly FrameInput[], name: string, file: string): FrameInput[] {
  if (COMPREHENSION.test(name)) return [...callers]
  const frame = { name: name.replace(/^.*<locals>\.(?!<)/, ''), file, line: 0 }
  if (file === PYTHON_BUILT_IN) {
    const [, call] = SYSTEM_CALLS.find(([names]) => names.test(name)) ?? []
    return [...callers, call === undefined ? { ...frame, layer: 'stdlib' } : systemCall(call)]
  }
  // The function that started a loop did not ask for the work of its turns.
  if (LOOP.name.test(name) && LOOP.file.test(file)) return [frame]
  // Such code was generated, as for a data class, unless the whole program is an argument of `python -c`.
  const isGenerated = file === '<string>' && (callers[0]?.file ?? file) !== file
  return [...callers, isGenerated ? { ...frame, layer: 'stdlib' } : frame]
}

function systemCall(name: string): FrameInput {
  return { name: `__se_sys_${name}`, file: KERNEL_FILE, line: 0 }
}

/** The CPU time and the waits. With `periods`, period n, counted from 1, becomes the thread with tid n. */
export function profilesOf(
  stretches: readonly Stretch[],
  periods?: readonly ThreadsPeriod[],
): Profile[] {
  const [work, waits] = [new ProfileBuilder('on-cpu'), new ProfileBuilder('off-cpu')]
  const parts = periods
    ? partsIn(stretches, periods)
    : stretches.map((stretch) => ({ thread: stretch.tid, stretch, share: 1 }))
  // A period may hold only a part of a sample. The parts of each stack add up until they make a whole one.
  const owedSteps = new Map<Stretch['stack'], number>()
  for (const { thread: tid, stretch, share } of parts) {
    const { stack, cpuS, waitedS, isUntimed } = stretch
    const add = (to: ProfileBuilder, frames: Stretch['stack'], count: number, eachS: number) => {
      if (count === 0) return
      const thread = to.thread('', tid)
      thread.hit(thread.stack(frames.map((frame) => to.frame(frame))), count * eachS, count)
    }
    const owed = (owedSteps.get(stack) ?? 0.5) + (share * cpuS) / STEP_S
    const steps = Math.floor(owed)
    owedSteps.set(stack, owed - steps)
    // `with lock:` and compiled extensions block without a call that the hook could see.
    const isUnseenWait = waitedS > cpuS && stack.at(-1)?.file !== KERNEL_FILE && !isUntimed
    const wakingSteps = isUnseenWait ? Math.min(WAKING_STEPS, steps) : 0
    add(work, stack, steps - wakingSteps, STEP_S)
    add(work, [...stack, SLEEP], wakingSteps, STEP_S)
    add(waits, stack, Number(waitedS > 0 && !isUntimed), share * waitedS)
  }
  return [work, waits].map((builder) =>
    builder.build({ title: '', unit: 'seconds', counts: 'samples', durationS: undefined }),
  )
}

function partsIn(stretches: readonly Stretch[], periods: readonly ThreadsPeriod[]): Part[] {
  const byThread = Map.groupBy(stretches, ({ tid }) => tid)
  return periods.flatMap(({ tids, fromS, toS, isWork }, index) =>
    tids.flatMap((tid) => {
      const all = byThread.get(tid) ?? []
      const countUntil = (isLater: (one: Stretch) => boolean): number =>
        firstWhere(0, all.length, (at) => isLater(all[at] as Stretch))
      const overlapping = all.slice(
        countUntil((one) => one.toS > fromS),
        countUntil((one) => one.fromS >= toS),
      )
      return overlapping.map((stretch) => {
        const overlapS = Math.min(toS, stretch.toS) - Math.max(fromS, stretch.fromS)
        // A thread that ran all through the period used that much of the stretch's CPU time there, however long it slept before.
        const wholeS = stretch.toS - stretch.fromS - (isWork ? stretch.waitedS : 0)
        return { thread: index + 1, stretch, share: overlapS / Math.max(wholeS, overlapS) }
      })
    }),
  )
}
