/**
 * Finds the calls that belong together, because they set up one thing and tear it down again. Each may look small in a table,
 * although one change removes them all. They are grouped by their counts, which every tracer and stored report has. Their
 * cause is from `set-ups.ts`.
 */
import { sum } from 'simple-statistics'
import {
  RESOURCES,
  type Resource,
  type SetUp,
  type SyscallReport,
} from '../../records/syscall-report.ts'
import { NEARLY_ALL, SET_UPS_MIN } from './set-ups.ts'

export type CallGroup = SetUp & {
  /** In the order of their use. `calls` may be only a part of the calls with that name. */
  readonly parts: readonly { readonly name: string; readonly calls: number }[]
}

type Life = { readonly opens: string; readonly uses: string; readonly closes?: string }

// A thread's `exit` never returns, so no tracer counts it.
const THREAD: Life = {
  opens: 'clone clone3',
  uses: 'mmap mprotect rseq rt_sigprocmask gettid madvise munmap',
  closes: 'set_robust_list',
}

/** Reads and writes are missing, because they remain if the resource is reused. A call counts for the first that takes it. */
const LIVES: Readonly<Record<Resource, Life>> = {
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
  process: { opens: 'clone clone3 fork vfork', uses: 'set_robust_list execve wait4 waitid' },
  thread: THREAD,
  task: THREAD,
  mapping: { opens: 'mmap', uses: 'mremap mprotect madvise', closes: 'munmap' },
}

/** Go makes up to this many calls of one kind for a socket. */
const REPEATS_MAX = 5

export function callGroups(report: SyscallReport): CallGroup[] {
  const left = new Map(report.bySyscall.map(({ name, calls }) => [name, calls]))
  const take = (name: string, most: number): CallGroup['parts'] => {
    const calls = Math.min(most, left.get(name) ?? 0)
    left.set(name, (left.get(name) ?? 0) - calls)
    return calls > 0 ? [{ name, calls }] : []
  }
  return RESOURCES.flatMap((resource) => {
    const { opens, uses, closes } = LIVES[resource]
    const [opener] = report.bySyscall
      .filter(({ name }) => opens.split(' ').includes(name))
      .sort((one, other) => other.calls - one.calls)
    if (opener === undefined) return []
    const all = (left.get(opener.name) ?? 0) - sum(Object.values(opener.errors))
    const setUp = setUpOf(resource, all, report)
    const count = Math.min(all, setUp?.count ?? 0)
    const closed = closes === undefined ? count : (left.get(closes) ?? 0)
    if (setUp === undefined || count < SET_UPS_MIN || closed < NEARLY_ALL * count) return []
    const callsOf = (name: string): number =>
      count * (repeatsOf(left.get(name), all) || repeatsOf(left.get(name), count))
    const parts = [
      ...take(opener.name, count),
      ...uses.split(' ').flatMap((name) => take(name, callsOf(name))),
      ...(closes === undefined ? [] : take(closes, count)),
    ]
    return { ...setUp, count, parts }
  })
}

/** Older records and tables of counts have no causes, and do not tell threads from processes. */
function setUpOf(resource: Resource, count: number, { setUps }: SyscallReport): SetUp | undefined {
  if (setUps !== undefined) return setUps.find((one) => one.resource === resource)
  return resource === 'thread' || resource === 'process' ? undefined : { resource, count }
}

/** How often a call is made for each of `count`. 0 unless that is about a whole number. */
function repeatsOf(calls: number | undefined, count: number): number {
  const ratio = (calls ?? 0) / count
  const repeats = Math.round(ratio)
  return repeats <= REPEATS_MAX && Math.abs(ratio - repeats) <= 1 - NEARLY_ALL ? repeats : 0
}
