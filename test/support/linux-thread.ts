/**
 * Runs the fast path in the test's own thread. Its event loop lets promises and test timers run only when libuv has work
 * or on request, so receivers in these tests must call `letLibuvRun`.
 */
import { type LinuxThread, openLinuxThread } from '../../agent/transport/linux/linux-thread.ts'
import { ORDINARY } from '../../agent/transport/linux/thread-priority.ts'

const opened = await openLinuxThread(1400, ORDINARY)

/** The reason to skip tests of the fast path, or false. Always false in CI. */
export const FAST_PATH_MISSING: string | false =
  opened.ok || process.env['CI'] !== undefined
    ? false
    : `${opened.reason}: the fast path needs Linux on x64 or arm64, and koffi (npm ci)`

/** Returns the process's single instance, because two loops in one thread would block each other. */
export function linuxThread(): LinuxThread {
  if (!opened.ok) throw new Error(opened.reason)
  return opened.thread
}
