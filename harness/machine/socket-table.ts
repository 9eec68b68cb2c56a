/**
 * Parses the kernel's socket tables, such as /proc/net/udp: each socket's local address and port, and its owner. Lines
 * that cannot be parsed are skipped.
 */
import { endianness } from 'node:os'
import { formatAddress, hostText } from '../../agent/wire/address.ts'

export type BoundSocket = {
  readonly protocol: 'udp' | 'tcp'
  /** IPv4 addresses inside IPv6 ones are written as IPv4. */
  readonly host: string
  readonly port: number
  /** The number by which `/proc/<pid>/fd` refers to the socket. */
  readonly inode: string
  readonly uid: number
  /** Whether it waits for connections. Always true for datagrams. */
  readonly isListening: boolean
  /** The address that it is connected to. */
  readonly peer: string | undefined
}

const LISTENING = '0A'
const HEX_ADDRESS = /^([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4})$/
/** The bytes before an IPv4 address inside an IPv6 one. */
const MAPPED_IPV4 = Buffer.from('00000000000000000000ffff', 'hex')

export function socketsIn(table: string, protocol: 'udp' | 'tcp'): BoundSocket[] {
  return table
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [, local = '', remote = '', state, , , , uid, , inode] = line.trim().split(/\s+/)
      const [socket, peer] = [endpointOf(local), endpointOf(remote)]
      // Connections that are already closed stay in the table for a while, with inode 0 and no owner.
      if (socket === undefined || inode === undefined || inode === '0') return []
      const isListening = protocol === 'udp' || state === LISTENING
      const connectedTo = peer?.port ? addressOf(peer) : undefined
      return [{ protocol, ...socket, inode, uid: Number(uid), isListening, peer: connectedTo }]
    })
}

/** Whether the beginning of a TCP table has a socket that does not listen. */
export function hasConnection(table: string): boolean {
  return new RegExp(`^ *\\d+: \\S+ \\S+ (?!${LISTENING})\\w\\w `, 'm').test(table)
}

/** Formats an address as `127.0.0.1:9000` or `[::1]:9000`. */
export function addressOf({ host, port }: Pick<BoundSocket, 'host' | 'port'>): string {
  return formatAddress(host, port)
}

/** The kernel prints addresses as 32-bit words in the byte order of the machine. */
function endpointOf(text: string): Pick<BoundSocket, 'host' | 'port'> | undefined {
  const [, host, port = ''] = HEX_ADDRESS.exec(text) ?? []
  if (host === undefined) return undefined
  const bytes = Buffer.from(host, 'hex')
  if (endianness() === 'LE') bytes.swap32()
  const isMapped = bytes.subarray(0, -4).equals(MAPPED_IPV4)
  return { host: hostText(isMapped ? bytes.subarray(-4) : bytes), port: Number.parseInt(port, 16) }
}
