/**
 * Tells whose a port on a shared loopback is. A member has its gossip port, and every port of a socket that one of its
 * processes holds. Packets are read up to a tenth of a second late, so a socket that served one message is gone by
 * then, and nothing tells who had it.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { portOf } from '../../../analysis/readers/packets/address.ts'
import { type BoundSocket, isWildcard, socketsIn } from '../../machine/socket-table.ts'

type Protocol = BoundSocket['protocol']
type Owner = { readonly name: string; readonly seenMs: number }

/** The owner of a socket that no member holds. */
export const OTHER_PROGRAM = 'another program'
/** An owner is remembered after its socket has closed, for the packets that are still unread or that end a connection. */
const REMEMBERED_MS = 2000

/** Where the kernel lists sockets. */
export type SocketSource = {
  sockets(): readonly BoundSocket[]
  inodesOf(pid: number): readonly string[]
}

export class PortOwners {
  readonly #source: SocketSource
  readonly #byGossipPort = new Map<number, string>()
  readonly #pidsByMember = new Map<string, readonly number[]>()
  readonly #owners = new Map<string, Owner>()
  #otherListeningPorts: readonly number[] = []
  /** The members' sockets at the last reading of the tables. */
  #inodes = ''

  constructor(source: SocketSource = PROC) {
    this.#source = source
  }

  /** The ports at which members listen. Each packet between two members is from or to one of them. */
  get listeningPorts(): number[] {
    return [...this.#byGossipPort.keys(), ...this.#otherListeningPorts]
  }

  setMember(address: string, pids: readonly number[]): void {
    this.#byGossipPort.set(portOf(address), address)
    this.#pidsByMember.set(address, pids)
  }

  /** A member's address, `OTHER_PROGRAM`, or undefined if no socket was seen at that port. */
  of(protocol: Protocol, port: number): string | undefined {
    return this.#byGossipPort.get(port) ?? this.#owners.get(`${protocol} ${port}`)?.name
  }

  /** The socket tables are costly to read, so with `onlyIfChanged` that is left out unless members have new sockets. */
  refresh(nowMs: number, onlyIfChanged = false): void {
    // Descriptors come first. In the other order, a member's socket that closed in between would seem another program's.
    const memberByInode = new Map<string, string>()
    for (const [member, pids] of this.#pidsByMember)
      for (const inode of pids.flatMap(this.#source.inodesOf)) memberByInode.set(inode, member)
    const inodes = [...memberByInode.keys()].join()
    if (onlyIfChanged && inodes === this.#inodes) return
    this.#inodes = inodes
    const sockets = this.#source.sockets().filter(({ host }) => isOnLocalhost(host))
    const isHeld = ({ inode }: BoundSocket): boolean => memberByInode.has(inode)
    // Where two sockets share a port, the member's is entered last.
    for (const { protocol, port, inode } of [...sockets, ...sockets.filter(isHeld)]) {
      const name = memberByInode.get(inode) ?? OTHER_PROGRAM
      this.#owners.set(`${protocol} ${port}`, { name, seenMs: nowMs })
    }
    for (const [key, { seenMs }] of this.#owners)
      if (nowMs - seenMs > REMEMBERED_MS) this.#owners.delete(key)
    this.#otherListeningPorts = sockets
      .filter((one) => isHeld(one) && one.isListening && one.peer === undefined)
      .map(({ port }) => port)
  }
}

function isOnLocalhost(host: string): boolean {
  return host === '127.0.0.1' || host === '::1' || isWildcard(host)
}

/** A process or a table may be gone, or closed to this user. */
function orElse<T>(read: () => T, fallback: T): T {
  try {
    return read()
  } catch {
    return fallback
  }
}

const PROC: SocketSource = {
  sockets: () =>
    (['udp', 'tcp'] as const).flatMap((protocol) =>
      [protocol, `${protocol}6`].flatMap((table) =>
        orElse(
          () => socketsIn(readFileSync(`/proc/thread-self/net/${table}`, 'utf8'), protocol),
          [],
        ),
      ),
    ),
  inodesOf: (pid) =>
    orElse(() => readdirSync(`/proc/${pid}/fd`), []).flatMap((name) => {
      const target = orElse(() => readlinkSync(`/proc/${pid}/fd/${name}`), '')
      return /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []
    }),
}
