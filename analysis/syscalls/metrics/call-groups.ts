/**
 * Finds the calls that belong together, because they set up one thing and tear it down again. Each may look small in a table,
 * although one change removes them all. They are recognized by their counts, which every tracer and stored report has.
 */
import type { SyscallReport } from '../../records/syscall-report.ts'

export type Resource = keyof typeof RESOURCES

export type CallGroup = {
  readonly resource: Resource
  /** How many were set up and torn down. */
  readonly count: number
  /** In the order of their use. `calls` may be only a part of the calls with that name. */
  readonly parts: readonly { readonly name: string; readonly calls: number }[]
  /** There are about as many as messages were sent, or received, or both. */
  readonly isPerMessage: boolean
}

type Life = { readonly opens: string; readonly uses: string; readonly closes: string }

/** Reads and writes are missing, because they remain if the resource is reused. A call counts for the first that takes it. */
const RESOURCES = {
  socket: {
    opens: 'socket',
    uses: 'setsockopt bind connect getsockopt getsockname getpeername epoll_ctl fcntl ioctl shutdown',
    closes: 'close',
  },
  connection: {
    opens: 'accept accept4',
    uses: 'setsockopt getsockname getpeername epoll_ctl fcntl ioctl shutdown',
    closes: 'close',
  },
  file: {
    opens: 'open openat',
    uses: 'fstat newfstatat statx ioctl fcntl epoll_ctl lseek',
    closes: 'close',
  },
  // A thread's `exit` never returns, so no tracer counts it.
  thread: {
    opens: 'clone clone3',
    uses: 'mmap mprotect rseq rt_sigprocmask gettid madvise munmap',
    closes: 'set_robust_list',
  },
  mapping: { opens: 'mmap', uses: 'mremap mprotect madvise', closes: 'munmap' },
} as const satisfies Record<string, Life>

/** Fewer may be a program's start, or coincide by chance. */
const COUNT_MIN = 10
/** Two counts agree within this part. A trace begins and ends anywhere, and a program has other uses for a call. */
const TOLERANCE = 0.15
/** Go makes up to this many calls of one kind for a socket. */
const REPEATS_MAX = 5

export function callGroups(report: SyscallReport): CallGroup[] {
  const left = new Map(report.bySyscall.map(({ name, calls }) => [name, calls]))
  const take = (name: string, most: number): CallGroup['parts'] => {
    const calls = Math.min(most, left.get(name) ?? 0)
    left.set(name, (left.get(name) ?? 0) - calls)
    return calls > 0 ? [{ name, calls }] : []
  }
  return (Object.keys(RESOURCES) as Resource[]).flatMap((resource) => {
    const { opens, uses, closes } = RESOURCES[resource]
    const [opener] = report.bySyscall
      .filter(({ name }) => opens.split(' ').includes(name))
      .sort((one, other) => other.calls - one.calls)
    if (opener === undefined) return []
    const failed = Object.values(opener.errors).reduce((sum, errors) => sum + errors, 0)
    const count = (left.get(opener.name) ?? 0) - failed
    if (count < COUNT_MIN || (left.get(closes) ?? 0) < (1 - TOLERANCE) * count) return []
    const parts = [
      ...take(opener.name, count),
      ...uses.split(' ').flatMap((name) => take(name, count * repeatsOf(left.get(name), count))),
      ...take(closes, count),
    ]
    return { resource, count, parts, isPerMessage: isPerMessage(count, report) }
  })
}

/** How often a call is made for each of `count`. 0 unless that is about a whole number. */
function repeatsOf(calls: number | undefined, count: number): number {
  const ratio = (calls ?? 0) / count
  const repeats = Math.round(ratio)
  return repeats <= REPEATS_MAX && Math.abs(ratio - repeats) <= TOLERANCE ? repeats : 0
}

function isPerMessage(count: number, { sent, received }: SyscallReport): boolean {
  return [sent.calls, received.calls, sent.calls + received.calls].some(
    (messages) => Math.abs(count - messages) <= TOLERANCE * messages,
  )
}
