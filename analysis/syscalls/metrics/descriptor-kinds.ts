/**
 * The one table that says what each descriptor is. The evidence, best first, is the tracer's description (`strace -yy`),
 * the call that created the descriptor, and how it is used. Without any, the kind is unknown, and never a guess.
 */
import type { Syscall, SyscallMessage } from '../readers/syscall.ts'

/**
 * `datagram` is UDP. Netlink, raw and Unix datagram sockets, which carry no gossip, are `other-socket`. `socket` is one of
 * unknown type. `file` includes pipes and event descriptors.
 */
export type DescriptorKind = 'datagram' | 'stream' | 'other-socket' | 'socket' | 'file' | 'unknown'

/** Linux's usual upper limit. A larger result is not a descriptor. */
const FD_MAX = 2 ** 20
const OPENS_FILE =
  /^(?:open(?:at2?)?|creat|eventfd2?|epoll_create1?|timerfd_create|signalfd4?|inotify_init1?|memfd_create|pidfd_open)$/

/** `[3, 4]`, or with -y `[3<pipe:[7]>, 4<pipe:[7]>]`. */
const PAIR = /\[(\d+)(?:<.*?>)?, (\d+)/

type Effect =
  | `opens-${'file' | 'socket' | 'pipe' | 'socket-pair'}`
  | 'accepts'
  | 'connects'
  | 'copies'
  | 'may-copy'
  | 'closes'
  | 'none'

/** What a call does to the table. */
export function effectOf(name: string): Effect {
  if (OPENS_FILE.test(name)) return 'opens-file'
  if (name === 'socket') return 'opens-socket'
  if (name === 'pipe' || name === 'pipe2') return 'opens-pipe'
  if (name === 'socketpair') return 'opens-socket-pair'
  if (name === 'accept' || name === 'accept4') return 'accepts'
  if (name === 'connect') return 'connects'
  if (/^dup[23]?$/.test(name)) return 'copies'
  if (name === 'fcntl' || name === 'fcntl64') return 'may-copy'
  return name === 'close' ? 'closes' : 'none'
}

/** The kind in the arguments of `socket`, as strace (`AF_INET, SOCK_DGRAM, 0`) or perf (`family: INET, type: DGRAM`) prints them. */
function socketKindIn(args: string): DescriptorKind {
  if (args.includes('STREAM')) return 'stream'
  if (/INET.*DGRAM/.test(args) && !args.includes('ICMP')) return 'datagram'
  return /DGRAM|RAW|PACKET|NETLINK/.test(args) ? 'other-socket' : 'socket'
}

/** The kind in a description such as `UDP:[127.0.0.1:9000]`. */
export function describedKind(description: string): DescriptorKind {
  if (description === '') return 'unknown'
  if (description.startsWith('UDP')) return 'datagram'
  if (/^(?:TCP|UNIX-STREAM|SCTP|VSOCK)/.test(description)) return 'stream'
  if (/^(?:UNIX|NETLINK|RAW|PACKET|PING|DCCP)/.test(description)) return 'other-socket'
  return description.startsWith('socket:') ? 'socket' : 'file'
}

export class DescriptorKinds {
  /** A trace does not say which threads share their descriptors, so all processes share this table. */
  readonly #created = new Map<number, DescriptorKind>()
  /** Sockets from before the trace that have exchanged a datagram with an IP address. */
  readonly #addressed = new Set<number>()

  /** Follows a call that opens or closes a descriptor, or that shows its kind. */
  follow(call: Syscall, effect: Effect): void {
    // A UDP socket connects at once.
    if (effect === 'connects' && call.errno === 'EINPROGRESS') this.#set(call.fd(), 'stream')
    if (call.errno !== '') return
    const args = () => call.argumentText?.() ?? ''
    if (effect === 'closes') this.#set(call.fd(), undefined)
    else if (effect === 'opens-file') this.#set(call.result, 'file')
    else if (effect === 'opens-socket') this.#set(call.result, socketKindIn(args()))
    else if (effect === 'accepts') this.#set(call.result, 'stream')
    else if (effect === 'copies' || (effect === 'may-copy' && args().includes('DUPFD')))
      this.#set(call.result, this.#created.get(call.fd()))
    else if (effect === 'opens-pipe' || effect === 'opens-socket-pair') {
      const kind = effect === 'opens-pipe' ? 'file' : socketKindIn(args())
      for (const fd of PAIR.exec(args())?.slice(1) ?? []) this.#set(Number(fd), kind)
    }
  }

  #set(fd: number, kind: DescriptorKind | undefined): void {
    if (!(fd >= 0 && fd < FD_MAX)) return
    this.#addressed.delete(fd)
    if (kind === undefined) this.#created.delete(fd)
    else this.#created.set(fd, kind)
  }

  /** The kind of a descriptor that a call reads or writes. `isOfSockets`: the call works only on sockets. */
  kindOf(
    fd: number,
    described: DescriptorKind,
    isOfSockets: boolean,
    messages: readonly SyscallMessage[],
  ): DescriptorKind {
    if (described !== 'unknown' && described !== 'socket') return described
    const created = this.#created.get(fd) ?? described
    if (!isOfSockets && described === 'unknown') return created
    if (created === 'datagram' || created === 'other-socket') return created
    // TCP reports no addresses, and raw sockets have no ports. So a `stream` with an address is another process's socket.
    const hasAddress = messages.some(({ peer }) => peer !== '' && !peer.endsWith(':0'))
    if (hasAddress && fd < FD_MAX) this.#addressed.add(fd)
    if (hasAddress) return 'datagram'
    if (created === 'stream') return created
    return this.#addressed.has(fd) ? 'datagram' : 'socket'
  }
}
