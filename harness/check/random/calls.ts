/** The API calls of a schedule, one by one and by name. */
import { seededRandom } from '../../../agent/runtime/random.ts'
import type { Schedule, Step } from '../../../analysis/check/random/schedule.ts'

/** `member` is the schedule's number for it. The low byte of `seed` chooses the call, and the rest its arguments. */
export type Call = { readonly member: number; readonly seed: number }

/** The calls of a `calls` step, in order. Stored schedules depend on the order of these draws. */
export function callsOf(step: Step): readonly Call[] {
  const { list, members, calls, amount = 0, seed = 0 } = step
  if (list !== undefined) return list
  const random = seededRandom(seed, 0)
  const below = (limit: number): number => Math.floor(random() * limit)
  return Array.from({ length: Math.ceil(amount) }, () => {
    const member = members[below(members.length)] as number
    const call = calls ? (calls[below(calls.length)] ?? 0) : below(256)
    return { member, seed: 256 * below(2 ** 24) + call }
  })
}

/** The same schedule with each call written out, so that single calls can be removed. */
export function withListedCalls(schedule: Schedule): Schedule {
  const steps = schedule.steps.map((step): Step => {
    if (step.kind !== 'calls') return step
    const { calls: _, seed: __, ...rest } = step
    const list = callsOf(step)
    return { ...rest, amount: list.length, list }
  })
  return { ...schedule, steps }
}

/** Gives a call's name from its seed. If the adapter has no names, only the low byte tells calls apart. */
export function callNamer(names: readonly string[] | undefined): (seed: number) => string {
  return (seed) => names?.[(seed % 256) % names.length] ?? String(seed % 256)
}

/** Adds the names of the calls to each step, in the order of their first use. */
export function withCallNames(schedule: Schedule, names: readonly string[] | undefined): Schedule {
  if (names === undefined) return schedule
  const nameOf = callNamer(names)
  const steps = schedule.steps.map((step) =>
    step.kind === 'calls'
      ? { ...step, names: [...new Set(callsOf(step).map(({ seed }) => nameOf(seed)))] }
      : step,
  )
  return { ...schedule, steps }
}
