/** Sets a thread's scheduling policy and parameters with sched_setattr(2), for which libc has no wrapper. */
import { SYS_SCHED_SETATTR } from './constants.ts'
import { type Libc, loadLibc } from './libc.ts'
import { Memory } from './memory.ts'

/**
 * The longest time slice there is: since Linux 6.12, threads with shorter slices may interrupt one with a
 * longer. Older kernels ignore it.
 */
export const LONGEST_SLICE_NS = 100_000_000

export type Scheduling = {
  /** Defaults to SCHED_OTHER, the normal policy. */
  readonly policy?: number
  readonly flags?: number
  readonly nice?: number
  /** Applies only to real-time policies. */
  readonly priority?: number
  /** Defaults to the kernel's own time slice. */
  readonly sliceNs?: number
}

/** struct sched_attr in its first version; see sched_setattr(2). */
const ATTR_BYTES = 48
const [ATTR_POLICY, ATTR_FLAGS, ATTR_NICE, ATTR_PRIORITY, ATTR_SLICE] = [4, 8, 16, 20, 24]

/** `thread` is the id of any of this user's threads, or 0 for the caller. Returns false on failure: see `errno`. */
export function schedule(
  libc: Libc,
  addressOf: (bytes: Uint8Array) => number,
  thread: number,
  { policy = 0, flags = 0, nice = 0, priority = 0, sliceNs = 0 }: Scheduling,
): boolean {
  const attributes = new Memory(ATTR_BYTES, addressOf)
  attributes.setU32(0, ATTR_BYTES)
  attributes.setU32(ATTR_POLICY, policy)
  attributes.setU32(ATTR_FLAGS, flags)
  attributes.setU32(ATTR_NICE, nice)
  attributes.setU32(ATTR_PRIORITY, priority)
  attributes.setPointer(ATTR_SLICE, sliceNs)
  return libc.syscall(SYS_SCHED_SETATTR, thread, attributes.address, 0) === 0
}

/** Like `schedule`, and also returns false where libc cannot be called. */
export function setScheduling(thread: number, scheduling: Scheduling): boolean {
  const loaded = loadLibc()
  return loaded.ok && schedule(loaded.libc, loaded.addressOf, thread, scheduling)
}
