/** Classifies system calls by name, for colouring and for separating waiting from work. */

export const CALL_KINDS = ['send', 'receive', 'wait', 'other'] as const

export type CallKind = (typeof CALL_KINDS)[number]

/** Properties of a system call that follow from its name. */
export type CallNature = {
  readonly kind: CallKind
  /** It returns bytes or datagrams that were sent or received. */
  readonly carries: boolean
  /** It operates only on sockets. */
  readonly isOfSockets: boolean
  /** It returns how many datagrams, not how many bytes. */
  readonly isBatch: boolean
  /** It may block, although waiting is not its purpose. */
  readonly mayBlock: boolean
  /** It waits for descriptors and returns 0 on timeout. */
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
])

const WAITS: ReadonlySet<string> = new Set([
  ...POLLS,
  'futex',
  'futex_wait',
  'futex_waitv',
  'nanosleep',
  'clock_nanosleep',
  'pause',
  'restart_syscall',
  'rt_sigsuspend',
  'rt_sigtimedwait',
  'wait4',
  'waitid',
  'waitpid',
  'io_getevents',
  'io_pgetevents',
  'io_uring_enter',
  'semop',
  'semtimedop',
  'msgrcv',
  'mq_timedreceive',
  'flock',
])

const SENDS: ReadonlySet<string> = new Set([
  'send',
  'sendto',
  'sendmsg',
  'sendmmsg',
  'write',
  'writev',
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
  'read',
  'readv',
  'pread64',
  'preadv',
  'preadv2',
])

/** Blocking calls other than sends and receives. */
const MAY_BLOCK: ReadonlySet<string> = new Set(['accept', 'accept4', 'connect', 'fcntl', 'vfork'])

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
    isBatch: name === 'sendmmsg' || name === 'recvmmsg',
    mayBlock: carries || MAY_BLOCK.has(name),
    isPoll: POLLS.has(name),
  }
}
