/**
 * What the kernel lets perf see. perf is asked, because neither the user id nor the sysctl decides alone: root in a
 * container lacks the capability, perf's file may have it, and a sandbox may refuse perf to everyone.
 */
import { isConfined } from './container.ts'
import type { Machine } from './doctor-check.ts'

/** At this level, users may sample only user space. Above it, Debian's and Ubuntu's kernels let them sample nothing. */
export const USER_SPACE_ONLY = 2
const REFUSAL = /permi(?:ssion|tted)|access to performance/i

export function paranoidLevel(machine: Pick<Machine, 'read'>): number {
  return Number(machine.read('/proc/sys/kernel/perf_event_paranoid') ?? 0)
}

/** Whether perf is refused altogether, also for the user's own processes. */
export async function isPerfRefused(machine: Machine): Promise<boolean> {
  const isPrivileged = machine.isRoot && !isConfined(machine.read)
  return (
    (await isRefused(machine, 'u')) ?? (paranoidLevel(machine) > USER_SPACE_ONLY && !isPrivileged)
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
