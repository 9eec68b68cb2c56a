/** Classifies system calls by name, for colouring and for separating waiting from work. */

export const CALL_KINDS = ['send', 'receive', 'wait', 'other'] as const

export type CallKind = (typeof CALL_KINDS)[number]

/** Properties of a system call that follow from its name. */
export type CallNature = {
  readonly kind: CallKind
  /** Whether the call's return value counts the bytes or datagrams that were sent or received. */
  readonly carries: boolean
  /** Whether the call operates only on sockets. */
  readonly isOfSockets: boolean
  /** Whether the call returns a number of datagrams instead of a number of bytes. */
  readonly isBatch: boolean
  /** Whether the call may block, although waiting is not its purpose. */
  readonly mayBlock: boolean
  /** Whether the call waits for file descriptors and returns 0 on timeout. */
  readonly isPoll: boolean
}

const POLLS: ReadonlySet<string> = new Set([
  'epoll_wait',
  'epoll_pwait',
  'epoll_pwait2',
  'poll',
  'ppoll',
  'select',
  'pselect6',
  '_newselect',
  'ppoll_time64',
  'pselect6_time64',
])

const WAITS: ReadonlySet<string> = new Set([
  ...POLLS,
  'futex',
  'futex_time64',
  'futex_wait',
  'futex_waitv',
  'nanosleep',
  'clock_nanosleep',
  'clock_nanosleep_time64',
  // The Go scheduler and the JVM yield while they wait for a lock.
  'sched_yield',
  'pause',
  'restart_syscall',
  'rt_sigsuspend',
  'rt_sigtimedwait',
  'rt_sigtimedwait_time64',
  'sigsuspend',
  'wait4',
  'waitid',
  'waitpid',
  'io_getevents',
  'io_pgetevents',
  'io_pgetevents_time64',
  'io_uring_enter',
  'semop',
  'semtimedop',
  'semtimedop_time64',
  'msgrcv',
  'mq_timedreceive',
  'mq_timedreceive_time64',
  'flock',
])

const SENDS: ReadonlySet<string> = new Set([
  'send',
  'sendto',
  'sendmsg',
  'sendmmsg',
  'write',
  'writev',
  'pwrite',
  'pwrite64',
  'pwritev',
  'pwritev2',
  'sendfile',
  'splice',
])

const RECEIVES: ReadonlySet<string> = new Set([
  'recv',
  'recvfrom',
  'recvmsg',
  'recvmmsg',
  'recvmmsg_time64',
  'read',
  'readv',
  'pread',
  'pread64',
  'preadv',
  'preadv2',
])

/** Blocking calls other than sends and receives. */
const MAY_BLOCK: ReadonlySet<string> = new Set(
  `accept accept4 connect fcntl fcntl64 vfork msgsnd mq_timedsend membarrier tee vmsplice
   fsync fdatasync msync sync syncfs sync_file_range`.split(/\s+/),
)

export function natureOf(name: string): CallNature {
  const carries = SENDS.has(name) || RECEIVES.has(name)
  return {
    kind: SENDS.has(name)
      ? 'send'
      : RECEIVES.has(name)
        ? 'receive'
        : WAITS.has(name)
          ? 'wait'
          : 'other',
    carries,
    isOfSockets: carries && /^(?:send|recv)/.test(name) && name !== 'sendfile',
    isBatch: name === 'sendmmsg' || name.startsWith('recvmmsg'),
    mayBlock: carries || MAY_BLOCK.has(name),
    isPoll: POLLS.has(name),
  }
}
