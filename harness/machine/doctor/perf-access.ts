/** What the kernel lets the perf program see. It is asked, because its file may have capabilities that this process lacks. */
import { isUnconfinedRoot, paranoidLevel } from '../rights/restrictions.ts'
import { USER_SPACE_ONLY } from '../rights/rights.ts'
import type { Machine } from './doctor-check.ts'

const REFUSAL = /permi(?:ssion|tted)|access to performance/i

/** Whether perf is refused altogether, also for the user's own processes. */
export async function isPerfRefused(machine: Machine): Promise<boolean> {
  return (
    (await isRefused(machine, 'u')) ??
    (paranoidLevel(machine) > USER_SPACE_ONLY && !isUnconfinedRoot(machine))
  )
}

/** Whether samples may include the kernel. */
export async function perfSeesKernel(machine: Machine): Promise<boolean> {
  if (paranoidLevel(machine) < USER_SPACE_ONLY) return true
  return !((await isRefused(machine, 'k')) ?? !machine.isRoot)
}

/** Whether counting in user space or in the kernel is refused. Undefined if perf cannot be run. */
async function isRefused(machine: Machine, space: 'u' | 'k'): Promise<boolean | undefined> {
  const trial = await machine.run('perf', ['stat', '-e', `task-clock:${space}`, '--', 'true'])
  if (trial === undefined) return undefined
  // Some versions count user space instead, and add `u` to the event's name.
  return trial.code === 0
    ? space === 'k' && /task-clock:k?:?u/.test(trial.text)
    : REFUSAL.test(trial.text)
}
