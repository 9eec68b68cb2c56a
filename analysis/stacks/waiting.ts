/**
 * Identifies the frames in which a thread is idle, for each kind of profile. Idle time is uninformative, and would crowd
 * everything else out of a flame graph. A thread that waits for a lock or a disk is not idle. The functions are matched
 * by their names in the kernel, libc and Node, which may change.
 * To check: `swimbench flamegraph --backend perf --off-cpu` must not list threads that are idle.
 */
import { type FrameIdentity, KERNEL_FILE } from './layers.ts'
import type { ProfileKind } from './profile.ts'

export const IDLE = '(idle)'
/** The file in which the protocol thread waits in libc. V8's inspector reports that wait as running JavaScript. */
const OWN_WAIT = /^agent\/transport\/linux\/epoll\.[jt]s$/
/** The file of the function that calls that wait. */
const OWN_LOOP = /^agent\/transport\/linux\/native-loop\.[jt]s$/
/** The calls in which an event loop sleeps. A wall-clock profile may show them without the caller that waits. */
const LIBC_WAIT = /^(?:__)?(?:epoll_p?wait2?|ppoll|pselect|(?:clock_)?nanosleep)$/
/** pyinstrument and our own hook give Python's C functions this file. */
export const PYTHON_BUILT_IN = '<built-in>'
/** The same in Python. */
const PYTHON_SLEEP = /^(?:sleep|select|e?poll\.poll|kqueue\.control)$/
/** py-spy shows no C functions, so the wait of an event loop ends in this file. */
const PYTHON_SELECTORS = /(?:^|\/)selectors\.py$/
const KERNEL_WAIT =
  /^(?:do_epoll_wait|ep_poll|do_sys_poll|do_poll|do_select|core_sys_select|do_nanosleep|hrtimer_nanosleep|do_sigtimedwait|pipe_read|wait_woken|do_wait)$/
/** Waits on condition variables and semaphores, which another thread must signal. Mutex waits use other functions. */
const NATIVE_WAIT =
  /^uv_cond_(?:timed)?wait$|^__futex_abstimed_wait_common$|^pthread_cond_\w*wait$|^sem_\w*wait$|^uv__io_poll$|BlockingPop$|SamplingEventsProcessor::Run$|WorkerThreadsTaskRunner::GetNext$/

export function isWaitingIn(kind: ProfileKind, { name, file }: FrameIdentity): boolean {
  if (kind === 'heap' || kind === 'allocations' || kind === 'goroutines') return false
  if (kind === 'off-cpu')
    return file === KERNEL_FILE ? KERNEL_WAIT.test(name) : name === IDLE || NATIVE_WAIT.test(name)
  if (name === IDLE) return true
  if (kind !== 'wall') return false
  if (file === PYTHON_BUILT_IN) return PYTHON_SLEEP.test(name)
  if (PYTHON_SELECTORS.test(file)) return name.endsWith('select')
  if (name === 'waitForDebugger') return file === ''
  if (name === 'wait') return OWN_WAIT.test(file)
  return LIBC_WAIT.test(name) && (file === '' || file.startsWith('libc'))
}

/**
 * V8 omits the innermost function from a sample if that has no complete frame, or is being compiled. The sampler's signals
 * keep the agent's wait running, so in an idle agent its caller gets more such samples than all real work together.
 */
export function callsOwnWait({ name, file }: FrameIdentity): boolean {
  return name.endsWith('#wait') && OWN_LOOP.test(file)
}

/** The functions of Python's standard library that block in C code, by the end of their file's path. */
const PYTHON_WAITS: readonly (readonly [file: RegExp, name: RegExp])[] = [
  [/^<built-in>$/, /\b(?:acquire|_accept|recv\w*|SimpleQueue\.get|waitpid)$/],
  [/\bthreading\.py$/, /\b(?:wait|join|acquire|_wait_for_tstate_lock)$/],
  [/\b(?:selectors|windows_events)\.py$/, /\b(?:select|_select|_poll)$/],
  [/\b(?:socket|ssl)\.py$/, /\b(?:accept|read|readinto)$/],
  [/\bconnection\.py$/, /\b(?:_recv|_recv_bytes|_exhaustive_wait)$/],
  [/\b(?:subprocess|popen_fork)\.py$/, /\b(?:_try_wait|_wait|poll)$/],
  [/\bsynchronize\.py$/, /\b(?:__enter__|wait)$/],
  [/\bqueues?\.py$/, /\bget$/],
  [/\bthread\.py$/, /\b_worker$/],
]
/** The same for the JVM, Go, Ruby and .NET, whose names need no file. */
const RUNTIME_WAITS: readonly RegExp[] = [
  /\b(?:Unsafe\.park|Object\.wait|Thread\.sleep(?:Nanos)?|EPoll\.wait|epollWait|Net\.(?:poll|accept)|socketRead|socketAccept)0?(?:\(|$)/,
  /^runtime\.(?:gopark|notetsleepg)$/,
  /^(?:sleep|select|join|pop|wait) \[c function\]|\b(?:Kernel#sleep|IO\.select|Thread#join|Queue#pop)$/,
  /\bSystem\.Threading\.\w+\.(?:Wait|Sleep)/,
]

/**
 * Whether a sample that ends in this function probably shows a blocked thread. Most files do not say whether such threads
 * were sampled, and the function also runs briefly, so its samples are pointed out and not dropped.
 */
export function usuallyWaits({ name, file }: FrameIdentity): boolean {
  return (
    PYTHON_WAITS.some(([files, names]) => files.test(file) && names.test(name)) ||
    RUNTIME_WAITS.some((names) => names.test(name))
  )
}
