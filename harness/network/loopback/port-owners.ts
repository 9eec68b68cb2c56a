/**
 * Tells whose a port on a shared loopback is: that of the socket which receives there, by protocol, address family and host.
 * Packets are read up to a tenth of a second late, so a socket that served one message is gone by then, and nothing
 * tells who had it. A gossip port without a socket is its member's.
 */
import { readdirSync, readlinkSync } from 'node:fs'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { systemCode } from '../../machine/errors.ts'
import { descendantsOf, namesIn, readText } from '../../machine/process-info.ts'
import { type BoundSocket, socketsIn } from '../../machine/socket-table.ts'
import { FIRST_HOST, LOCALHOST } from '../lan.ts'

/** One end of a packet between two ports of localhost. */
export type Endpoint = Pick<BoundSocket, 'protocol' | 'host' | 'port'> & {
  readonly isIpv6: boolean
}
type Owner = { readonly name: string; readonly seenMs: number }

/** The owner of a socket that no member holds. */
export const OTHER_PROGRAM = 'another program'
/** An owner is remembered after its socket has closed, for the packets that are still unread or that end a connection. */
const REMEMBERED_MS = 2000
/** Members that open a connection for each message fill the tables with closed ones. The time beyond the usual gets this share of a core. */
const READING = { usualMs: 10, coreShare: 0.03 }
/** The hosts of the sockets that receive each family's packets. The kernel prefers the later ones. */
const RECEIVING_HOSTS = [
  { isIpv6: false, host: LOCALHOST, hosts: ['::', '0.0.0.0', FIRST_HOST, LOCALHOST] },
  { isIpv6: true, host: LOCALHOST, hosts: ['::', '::1'] },
]

/** Where the kernel lists sockets. */
export type SocketSource = {
  sockets(): readonly BoundSocket[]
  /** Undefined if the process may not be inspected. */
  inodesOf(pid: number): readonly string[] | undefined
  descendantsOf(pid: number): readonly number[]
}

export class PortOwners {
  readonly #source: SocketSource
  /** `RECEIVING_HOSTS`, and the hosts of members that have one of their own, such as 127.0.0.2. */
  readonly #receivingHosts = [...RECEIVING_HOSTS]
  readonly #pidsByMember = new Map<string, readonly number[]>()
  /** By `keyOf` their endpoints. */
  readonly #owners = new Map<string, Owner>()
  #otherListeningPorts: readonly number[] = []
  /** The members' sockets at the last reading of the tables. */
  #inodes = ''
  /** The time of that reading. Undefined if the members' processes have changed since. */
  #readMs: number | undefined
  #pausedUntilMs = 0

  constructor(source: SocketSource = PROC) {
    this.#source = source
  }

  /** The ports at which members listen. Each packet between two members is from or to one of them. */
  get listeningPorts(): number[] {
    return [...[...this.#pidsByMember.keys()].map(portOf), ...this.#otherListeningPorts]
  }

  setMember(address: string, pids: readonly number[]): void {
    const host = hostOf(address)
    if (!this.#receivingHosts.some((one) => one.host === host))
      this.#receivingHosts.push({ isIpv6: false, host, hosts: [host] })
    this.#pidsByMember.set(address, pids)
    this.#readMs = undefined
  }

  /** A member's address, `OTHER_PROGRAM`, or undefined if no socket was seen there and it is no gossip port. */
  of(endpoint: Endpoint): string | undefined {
    if (!this.#receivingHosts.some(({ host }) => host === endpoint.host)) return OTHER_PROGRAM
    return this.#ownerOf(endpoint)?.name ?? this.#memberAt(endpoint)
  }

  /** A socket on every address also receives for hosts such as 127.0.0.2. */
  #ownerOf(endpoint: Endpoint): Owner | undefined {
    const { host } = endpoint
    const owner = this.#owners.get(keyOf(endpoint))
    return owner ?? (host === LOCALHOST ? owner : this.#ownerOf({ ...endpoint, host: LOCALHOST }))
  }

  /** The member whose gossip port this is. */
  #memberAt({ host, port }: Pick<Endpoint, 'host' | 'port'>): string | undefined {
    return [`${host}:${port}`, `${LOCALHOST}:${port}`].find((one) => this.#pidsByMember.has(one))
  }

  /** Whether the last reading of the tables is still valid, and found a socket there. */
  isOpen(endpoint: Endpoint): boolean {
    return this.#readMs !== undefined && this.#ownerOf(endpoint)?.seenMs === this.#readMs
  }

  /** The socket tables are costly to read, so with `onlyIfChanged` that is left out unless members have new sockets. */
  refresh(nowMs: number, onlyIfChanged = false): void {
    if (nowMs < this.#pausedUntilMs) return
    // Descriptors come first. In the other order, a member's socket that closed in between would seem another program's.
    const memberByInode = new Map<string, string>()
    for (const [member, pids] of this.#pidsByMember)
      for (const inode of pids.flatMap((pid) => this.#source.inodesOf(pid) ?? []))
        memberByInode.set(inode, member)
    const inodes = [...memberByInode.keys()].join()
    if (onlyIfChanged && inodes === this.#inodes) return
    this.#inodes = inodes
    this.#readMs = nowMs
    const before = process.cpuUsage()
    const sockets = this.#source.sockets()
    const { user, system } = process.cpuUsage(before)
    this.#pausedUntilMs = nowMs + ((user + system) / 1000 - READING.usualMs) / READING.coreShare
    for (const { host, port, inode } of sockets) {
      const member = this.#memberAt({ host, port })
      if (member !== undefined && !memberByInode.has(inode) && this.#mayHold(member, inode))
        memberByInode.set(inode, member)
    }
    const isHeld = ({ inode }: BoundSocket): boolean => memberByInode.has(inode)
    // The last entry wins: that of the host which the kernel prefers, and there a member's.
    const heldLast = [...sockets, ...sockets.filter(isHeld)]
    for (const { isIpv6, host, hosts } of this.#receivingHosts) {
      const receiving = hosts.flatMap((bound) => heldLast.filter((one) => one.host === bound))
      for (const { protocol, port, inode, isListening } of receiving) {
        const key = keyOf({ protocol, host, port, isIpv6 })
        const name = memberByInode.get(inode) ?? OTHER_PROGRAM
        // A connection that a member has just accepted is not among its descriptors yet, so its listener decides.
        const isDecided = !isListening && this.#owners.get(key)?.seenMs === nowMs
        if (name !== OTHER_PROGRAM || !isDecided) this.#owners.set(key, { name, seenMs: nowMs })
      }
    }
    for (const [key, { seenMs }] of this.#owners)
      if (nowMs - seenMs > REMEMBERED_MS) this.#owners.delete(key)
    this.#otherListeningPorts = sockets
      .filter(({ host }) => this.#receivingHosts.some(({ hosts }) => hosts.includes(host)))
      .filter((one) => isHeld(one) && one.isListening && one.peer === undefined)
      .map(({ port }) => port)
  }

  /**
   * A second look, before a socket at a member's gossip port is taken for another program's. The member may have opened
   * it a moment ago, or in a new child process. One that may not be inspected keeps its port.
   */
  #mayHold(member: string, inode: string): boolean {
    const pids = this.#pidsByMember.get(member) ?? []
    return [...pids, ...pids.flatMap(this.#source.descendantsOf)].some(
      (pid) => this.#source.inodesOf(pid)?.includes(inode) ?? true,
    )
  }
}

function keyOf({ protocol, host, port, isIpv6 }: Endpoint): string {
  return `${protocol} ${isIpv6 ? '::1' : host} ${port}`
}

/** Undefined if the folder is closed to this user. A process or a descriptor that is gone has no sockets. */
function socketInodesIn(folder: string): string[] | undefined {
  let isRefused = false
  const orElse = <T>(read: () => T, fallback: T): T => {
    try {
      return read()
    } catch (error) {
      isRefused ||= systemCode(error) === 'EACCES'
      return fallback
    }
  }
  const targets = orElse(() => readdirSync(folder), []).map((name) =>
    orElse(() => readlinkSync(`${folder}/${name}`), ''),
  )
  if (isRefused) return undefined
  return targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? [])
}

const PROC: SocketSource = {
  sockets: () =>
    (['udp', 'tcp'] as const).flatMap((protocol) =>
      [protocol, `${protocol}6`].flatMap((table) =>
        socketsIn(readText(`/proc/thread-self/net/${table}`), protocol),
      ),
    ),
  inodesOf(pid) {
    const inodes = socketInodesIn(`/proc/${pid}/fd`)
    if (inodes?.length !== 0) return inodes
    // If the main thread has exited, only the other threads list the descriptors.
    const [, otherThread] = namesIn(`/proc/${pid}/task`)
    return otherThread === undefined ? [] : socketInodesIn(`/proc/${pid}/task/${otherThread}/fd`)
  },
  descendantsOf: (pid) => descendantsOf(pid).map((one) => one.pid),
}
