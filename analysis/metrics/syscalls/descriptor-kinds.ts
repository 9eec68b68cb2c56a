/**
 * The one table that says what each descriptor is. The evidence, best first, is the tracer's description (`strace -yy`),
 * the call that created the descriptor, and how it is used. Without any, the kind is unknown, and never a guess.
 */
import type { SocketKind, Syscall, SyscallMessage } from '../../readers/syscall.ts'

/** `file` includes pipes and event descriptors. `socket` is one of unknown type. */
export type DescriptorKind = SocketKind | 'file' | 'socket' | 'unknown'

/** Linux's usual upper limit. A larger result is not a descriptor. */
const FD_MAX = 2 ** 20
const OPENS_FILE =
  /^(?:open(?:at2?)?|creat|eventfd2?|epoll_create1?|timerfd_create|signalfd4?|inotify_init1?|memfd_create|pidfd_open)$/

type Effect = 'opens-file' | 'opens-socket' | 'accepts' | 'copies' | 'closes' | 'none'

/** What a call does to the table. */
export function effectOf(name: string): Effect {
  if (OPENS_FILE.test(name)) return 'opens-file'
  if (name === 'socket') return 'opens-socket'
  if (name === 'accept' || name === 'accept4') return 'accepts'
  if (/^dup[23]?$/.test(name)) return 'copies'
  return name === 'close' ? 'closes' : 'none'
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

  /** Follows a call that opens or closes a descriptor. */
  follow(call: Syscall, effect: Effect): void {
    const fd = effect === 'closes' ? call.fd() : call.result
    if (call.errno !== '' || !(fd >= 0 && fd < FD_MAX)) return
    const kinds: Partial<Record<Effect, DescriptorKind | undefined>> = {
      'opens-file': 'file',
      'opens-socket': call.socketKind?.() ?? 'socket',
      accepts: 'stream',
      copies: this.#created.get(call.fd()),
    }
    const kind = kinds[effect]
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
