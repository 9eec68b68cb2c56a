/**
 * Names the agent's calls to libc in V8's profiles. V8 labels all of them with the last function that koffi bound, or
 * with no name. Each of the agent's busy functions makes only one kind of call, so the caller identifies it, at no cost
 * to the agent.
 */
import { SYSTEM_CALL_FILE } from './layers.ts'
import type { FrameInput } from './profile-builder.ts'

/** By the caller's file in agent/transport/linux/, and its name. */
export const SYSTEM_CALLS: ReadonlyMap<string, string> = new Map([
  ['send-batch #sendOne', 'sendto'],
  ['send-batch #sendMany', 'sendmmsg'],
  ['receive-batch receive', 'recvmmsg'],
  ['epoll wait', 'epoll_pwait2'],
  ['epoll #setTimer', 'timerfd_settime'],
  ['epoll #control', 'epoll_ctl'],
  ['kernel-time refresh', 'clock_gettime'],
  ['thread-times ranMs', 'clock_gettime'],
  ['thread-times waitedMs', 'pread'],
  ['libc-clock readClock', 'clock_gettime'],
  // That function has no name in profiles of releases up to 0.12.0.
  ['libc-clock ', 'clock_gettime'],
])

/** Captures of releases up to 0.5.0 have this frame for every call. */
export const ANY_SYSTEM_CALL = { name: '(system call through koffi)', file: '', line: 0 } as const

const CALLER_FILE = /\/agent\/transport\/linux\/([\w-]+)\.[jt]s$/

/** The frame for a native function that this one calls. Undefined if it is not part of the agent's transport. */
export function systemCallFrom(functionName: string, url: string): FrameInput | undefined {
  const file = CALLER_FILE.exec(url)?.[1]
  if (file === undefined) return undefined
  const name = SYSTEM_CALLS.get(`${file} ${functionName}`) ?? '(other system call)'
  return { name, file: SYSTEM_CALL_FILE, line: 0 }
}
