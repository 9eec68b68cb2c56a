/**
 * Finds out why a process sets up sockets, files, threads and mappings. Equal counts do not show that messages are the cause: a
 * program's imports, or a timer, can be as many. A set-up is linked to a message in one of two ways:
 *
 * - By time and thread. It is in a *stretch* that begins or ends with that message. A stretch is what one thread does from one
 *   message or rest to the next.
 * - By use. The new socket, thread or process carries that message, and no other in its direction.
 *
 * Messages are the cause only if nearly all that were sent, or nearly all that were received, have such a link.
 */
import { RecentMap } from '../../readers/packets/recent-map.ts'
import type { CallNature } from '../../records/call-kinds.ts'
import { RESOURCES, type Resource, type SetUp } from '../../records/syscall-report.ts'
import type { Syscall } from '../readers/syscall.ts'
import type { Direction } from './traffic.ts'

/** Fewer may be a program's start, or coincide by chance. */
export const SET_UPS_MIN = 10
/** "Nearly all". A trace begins and ends anywhere, and a program has other uses for a call. */
export const NEARLY_ALL = 0.85
/** A thread that waits this long for input or a timer is at rest. A tracer alone can hold a call for less. */
const REST_NS_MIN = 1e6
/** More set-ups in one stretch happen only once, as when the first request loads a module. */
const PER_STRETCH_MAX = 5
const REMEMBERED_MAX = 4096
const DIRECTIONS = ['sent', 'received'] as const
const CLONE_THREAD = 0x10000

const RESOLVER_FILE = /"\/etc\/(?:hosts|(?:resolv|nsswitch|gai|host)\.conf)"/
/** A name server, or no port at all, with which a resolver only asks for the route to an address. */
const RESOLVER_PORT = /(?:htons\(|port: )(?:0|53)\b/

type Counts = Record<Direction, number>

/** A socket, thread or process, with the messages that it has carried. `resource` is unknown if it is older than the trace. */
type Carrier = Counts & { resource?: Resource }

type Socket = Carrier & {
  isUdp?: boolean
  isResolvers?: boolean
  /** Of its last call, and the stretch of that call. */
  last?: { readonly direction: Direction; readonly stretch: Stretch }
}

type Stretch = {
  readonly setUps: Resource[]
  /** The UDP sockets that were connected, once for each address. */
  readonly routes: { readonly socket: Socket; readonly errno: string }[]
  asksResolver: boolean
}

type Thread = Carrier & {
  stretch: Stretch
  /** The directions in which it has had a message since its last rest. */
  readonly awake: Set<Direction>
  /** What it has set up since its last rest, or its last message in that direction. */
  readonly pending: Record<Direction, Set<Resource>>
  /** Between `execve` and its first message. */
  isStarting: boolean
  /** All its set-ups. */
  readonly setUps: Map<Resource, number>
}

type Tally = {
  count: number
  /** The messages that were linked to a set-up before them, after them, and by use. */
  readonly links: Record<'before' | 'after' | 'use', Counts>
  nearMessages: number
  beforeMessages: number
  byResolver: number
}

const noCounts = (): Counts => ({ sent: 0, received: 0 })
const newStretch = (): Stretch => ({ setUps: [], routes: [], asksResolver: false })
const hasMessages = ({ sent, received }: Counts): boolean => sent + received > 0

export class SetUps {
  readonly #threads = new RecentMap<number, Thread>(REMEMBERED_MAX)
  readonly #sockets = new RecentMap<number, Socket>(REMEMBERED_MAX)
  readonly #messages = noCounts()
  readonly #routeFailures: Record<string, number> = {}
  readonly #tallies = Object.fromEntries(
    RESOURCES.map((resource) => {
      const links = { before: noCounts(), after: noCounts(), use: noCounts() }
      return [resource, { count: 0, links, nearMessages: 0, beforeMessages: 0, byResolver: 0 }]
    }),
  ) as Record<Resource, Tally>

  call(call: Syscall, { kind }: CallNature, waitNs: number): void {
    const { name, errno } = call
    const awaitsWork = kind === 'wait' || kind === 'receive' || name.startsWith('accept')
    if (awaitsWork && waitNs >= REST_NS_MIN && !/WAKE/.test(name === 'futex' ? textOf(call) : ''))
      this.#rest(this.#threadOf(call.tid))
    if (kind !== 'other') return
    if (name === 'connect') this.#connect(call)
    else if (errno !== '') return
    else if (name === 'close') this.#sockets.delete(call.fd())
    else if (name === 'execve') this.#threadOf(call.tid).isStarting = true
    else {
      const resource = resourceOf(call)
      if (resource !== undefined) this.#setUp(call, resource)
    }
  }

  /** Takes a call that moved data over UDP or TCP, after `call` has. */
  message(call: Syscall, direction: Direction, isDatagram: boolean, count: number): void {
    const socket = this.#socketOf(call.fd())
    if (socket.isResolvers) return
    const thread = this.#threadOf(call.tid)
    // A header and its body are one message.
    const { last } = socket
    if (!isDatagram && last?.direction === direction && last.stretch === thread.stretch) return
    this.#messages[direction] += count
    this.#carry(socket, direction, count)
    this.#carry(thread, direction, count)
    this.#endStretch(thread, true)
    this.#link(thread, direction, true)
    thread.awake.add(direction)
    thread.isStarting = false
    socket.last = { direction, stretch: thread.stretch }
  }

  /** The fields of a `SyscallReport`. */
  report(nameOf: (tid: number) => string | null) {
    for (const [, thread] of this.#threads.entries()) this.#rest(thread)
    const setUps = RESOURCES.filter((one) => this.#tallies[one].count >= SET_UPS_MIN).map(
      (resource): SetUp => ({ resource, ...this.#causeOf(resource, nameOf) }),
    )
    const routeFailures = { ...this.#routeFailures }
    return {
      ...(setUps.length > 0 && { setUps }),
      ...(Object.keys(routeFailures).length > 0 && { routeFailures }),
    }
  }

  #causeOf(resource: Resource, nameOf: (tid: number) => string | null): Omit<SetUp, 'resource'> {
    const { count, links, nearMessages, beforeMessages, byResolver } = this.#tallies[resource]
    const linked = Math.max(
      ...Object.values(links).flatMap((messages) =>
        DIRECTIONS.map((to) =>
          messages[to] >= NEARLY_ALL * this.#messages[to] ? messages[to] : 0,
        ),
      ),
    )
    if (linked >= SET_UPS_MIN) return { count: Math.max(linked, nearMessages), cause: 'messages' }
    const most = NEARLY_ALL * count
    if (byResolver >= most) return { count: byResolver, cause: 'resolver' }
    if (!hasMessages(this.#messages)) return { count }
    if (beforeMessages >= most) return { count: beforeMessages, cause: 'start-up' }
    for (const [tid, thread] of this.#threads.entries()) {
      const own = thread.setUps.get(resource) ?? 0
      if (own >= most && !hasMessages(thread))
        return { count: own, cause: 'other-thread', thread: nameOf(tid) ?? String(tid) }
    }
    return { count }
  }

  #setUp(call: Syscall, resource: Resource): void {
    const thread = this.#threadOf(call.tid)
    const tally = this.#tallies[resource]
    tally.count += 1
    if (!hasMessages(this.#messages)) tally.beforeMessages += 1
    thread.setUps.set(resource, (thread.setUps.get(resource) ?? 0) + 1)
    const text = resource === 'socket' || resource === 'file' ? textOf(call) : ''
    if (resource === 'socket' || resource === 'connection')
      this.#sockets.set(call.result, { ...noCounts(), resource, isUdp: /INET.*DGRAM/.test(text) })
    else if (resource !== 'file' && resource !== 'mapping' && call.result > 0) {
      // A child can send before its parent's call has returned.
      const child = this.#threadOf(call.result)
      child.resource = resource
      for (const to of DIRECTIONS) if (child[to] === 1) tally.links.use[to] += 1
    }
    const { setUps } = thread.stretch
    if (RESOLVER_FILE.test(text)) tally.byResolver += 1
    // A resolver lists the machine's addresses through netlink.
    else if (!text.includes('NETLINK') && countOf(setUps, resource) < PER_STRETCH_MAX)
      setUps.push(resource)
  }

  #connect(call: Syscall): void {
    const socket = this.#socketOf(call.fd())
    const { stretch } = this.#threadOf(call.tid)
    const text = textOf(call)
    socket.isResolvers = RESOLVER_PORT.test(text)
    stretch.asksResolver ||= socket.isResolvers
    const isUdp = socket.isUdp ?? call.descriptor().startsWith('UDP')
    if (isUdp && !text.includes('UNSPEC') && stretch.routes.length < REMEMBERED_MAX)
      stretch.routes.push({ socket, errno: call.errno })
  }

  #carry(carrier: Carrier, direction: Direction, count: number): void {
    const wasSingle = carrier[direction] === 1
    carrier[direction] += count
    if (carrier.resource === undefined) return
    const change = Number(carrier[direction] === 1) - Number(wasSingle)
    this.#tallies[carrier.resource].links.use[direction] += change
  }

  #rest(thread: Thread): void {
    this.#endStretch(thread, false)
    for (const direction of thread.awake) this.#link(thread, direction, false)
    thread.awake.clear()
    for (const direction of DIRECTIONS) thread.pending[direction].clear()
  }

  #endStretch(thread: Thread, isAtMessage: boolean): void {
    const { setUps, routes, asksResolver } = thread.stretch
    thread.stretch = newStretch()
    // To sort a name's addresses, a resolver connects a UDP socket to each, and sends nothing.
    const unused = routes.filter(({ socket }) => !hasMessages(socket))
    const sortsAddresses = unused.length > 1 && unused.some(({ errno }) => errno === '')
    for (const { errno } of sortsAddresses ? unused : [])
      if (errno !== '') this.#routeFailures[errno] = (this.#routeFailures[errno] ?? 0) + 1
    for (const resource of setUps) {
      const tally = this.#tallies[resource]
      if (resource === 'socket' && (asksResolver || sortsAddresses)) tally.byResolver += 1
      else if (!thread.isStarting) {
        if (isAtMessage || thread.awake.size > 0) tally.nearMessages += 1
        for (const direction of DIRECTIONS) thread.pending[direction].add(resource)
      }
    }
  }

  /** Links what is pending to the thread's previous message in that direction, and to the present one if there is one. */
  #link({ pending, awake }: Thread, direction: Direction, isAtMessage: boolean): void {
    for (const resource of pending[direction]) {
      const { before, after } = this.#tallies[resource].links
      if (isAtMessage) before[direction] += 1
      if (awake.has(direction)) after[direction] += 1
    }
    if (pending[direction].size > 0) pending[direction].clear()
  }

  #socketOf(fd: number): Socket {
    return this.#sockets.get(fd) ?? this.#sockets.set(fd, noCounts())
  }

  #threadOf(tid: number): Thread {
    return (
      this.#threads.get(tid) ??
      this.#threads.set(tid, {
        ...noCounts(),
        stretch: newStretch(),
        awake: new Set(),
        pending: { sent: new Set(), received: new Set() },
        isStarting: false,
        setUps: new Map(),
      })
    )
  }
}

function textOf(call: Syscall): string {
  return call.argumentText?.() ?? ''
}

function countOf(resources: readonly Resource[], resource: Resource): number {
  return resources.filter((one) => one === resource).length
}

function resourceOf(call: Syscall): Resource | undefined {
  switch (call.name) {
    case 'socket':
      return 'socket'
    case 'accept':
    case 'accept4':
      return 'connection'
    case 'open':
    case 'openat':
      return 'file'
    case 'mmap':
      return 'mapping'
    case 'fork':
    case 'vfork':
      return 'process'
    case 'clone':
    case 'clone3':
      return cloned(textOf(call))
    default:
      return undefined
  }
}

/** bpftrace shows no flags, and perf none of `clone3`. */
function cloned(args: string): Resource {
  const flags = /flags(?:=|: )([\w|]+)/.exec(args)?.[1]
  if (flags === undefined) return 'task'
  const isThread = flags.includes('THREAD') || (Number(flags.split('|')[0]) & CLONE_THREAD) !== 0
  return isThread ? 'thread' : 'process'
}
