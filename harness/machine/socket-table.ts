/**
 * Parses the kernel's socket tables, such as /proc/net/udp: each socket's local address and port, and its owner. Lines
 * that cannot be parsed are skipped.
 */
import { endianness } from 'node:os'
import { formatAddress } from '../../agent/wire/address.ts'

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
const WORD_HEX = 8
const MAPPED_IPV4 = /^::ffff:([0-9a-f]+):([0-9a-f]+)$/

export function socketsIn(table: string, protocol: 'udp' | 'tcp'): BoundSocket[] {
  return table
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [, local = '', remote = '', state, , , , uid, , inode] = line.trim().split(/\s+/)
      const [, host = '', port = ''] = HEX_ADDRESS.exec(local) ?? []
      // Connections that are already closed stay in the table for a while, with inode 0 and no owner.
      if (host === '' || inode === undefined || inode === '0') return []
      const isListening = protocol === 'udp' || state === LISTENING
      const socket = { protocol, host: hostOf(host), port: Number.parseInt(port, 16) }
      return [{ ...socket, inode, uid: Number(uid), isListening, peer: peerOf(remote) }]
    })
}

/** Formats an address as `127.0.0.1:9000` or `[::1]:9000`. */
export function addressOf({ host, port }: Pick<BoundSocket, 'host' | 'port'>): string {
  return formatAddress(host, port)
}

/** Whether the host is the wildcard address of either family. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::'
}

function peerOf(remote: string): string | undefined {
  const [, host = '', port = ''] = HEX_ADDRESS.exec(remote) ?? []
  const isConnected = Number.parseInt(port, 16) > 0
  return isConnected
    ? addressOf({ host: hostOf(host), port: Number.parseInt(port, 16) })
    : undefined
}

/** The kernel prints addresses as 32-bit words in the byte order of the machine. */
function hostOf(hex: string): string {
  const words = hex.match(new RegExp(`.{${WORD_HEX}}`, 'g')) ?? []
  const bytes = words.flatMap((word) => {
    const inOrder = [...Buffer.from(word, 'hex')]
    return endianness() === 'LE' ? inOrder.reverse() : inOrder
  })
  if (bytes.length === 4) return bytes.join('.')
  const groups = Array.from({ length: 8 }, (_, at) =>
    (((bytes[2 * at] ?? 0) << 8) | (bytes[2 * at + 1] ?? 0)).toString(16),
  )
  const canonical = formatAddress(groups.join(':'), 0).replace(/^\[(.*)\]:0$/, '$1')
  return canonical.replace(MAPPED_IPV4, (_, high: string, low: string) => ipv4Of(high, low))
}

function ipv4Of(high: string, low: string): string {
  const [a, b] = [Number.parseInt(high, 16), Number.parseInt(low, 16)]
  return [a >> 8, a & 0xff, b >> 8, b & 0xff].join('.')
}
