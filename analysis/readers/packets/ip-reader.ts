/** Turns IP packets into UDP datagrams, TCP segments and ICMP errors. Never throws. */
import { addressAt } from './address.ts'
import { concatenate, NO_BYTES, uint8, uint16, uint32 } from './bytes.ts'
import { type IpHeader, Reassembler, readIpHeader } from './ip-header.ts'
import type { IcmpError, Packet } from './packet.ts'
import { decapsulate } from './tunnels.ts'

/** Why an IP packet yields nothing. A `fragment` is kept until its datagram is complete. */
export type IpSkip = 'unrelated' | 'truncated' | 'fragment'

const [ICMP, TCP, UDP, ICMPV6] = [1, 6, 17, 58]
const TUNNEL_DEPTH_MAX = 4
/** By protocol, type and code (RFC 792, 1812 and 4443). */
const ICMP_ERRORS: Readonly<Record<string, IcmpError>> = {
  '1 3 0': 'host-unreachable',
  '1 3 1': 'host-unreachable',
  '1 3 3': 'port-unreachable',
  '1 3 4': 'too-big',
  '1 3 9': 'prohibited',
  '1 3 10': 'prohibited',
  '1 3 13': 'prohibited',
  '58 1 0': 'host-unreachable',
  '58 1 1': 'prohibited',
  '58 1 3': 'host-unreachable',
  '58 1 4': 'port-unreachable',
  '58 2 0': 'too-big',
}

export class IpReader {
  readonly #fragments = new Reassembler()

  read(outer: Uint8Array, atS: number): Packet | IpSkip {
    let bytes = outer
    for (let depth = 0; depth <= TUNNEL_DEPTH_MAX; depth++) {
      let header = readIpHeader(bytes)
      if (header === undefined) return bytes.length < 40 ? 'truncated' : 'unrelated'
      const { protocol, start, end, fragment } = header
      if (fragment !== undefined) {
        if (bytes.length < end) return 'truncated'
        const reassembled = this.#fragments.add(fragment, bytes.subarray(start, end), atS)
        if (reassembled === undefined) return 'fragment'
        bytes = concatenate([bytes.subarray(0, start), reassembled])
        header = { ...header, end: bytes.length }
      }
      if (protocol === ICMP || protocol === ICMPV6) return readIcmp(bytes, header)
      const inner = decapsulate(protocol, bytes, start)
      if (inner === undefined) return readTransport(bytes, header, undefined)
      if (inner === null) return bytes.length < end ? 'truncated' : 'unrelated'
      bytes = inner
    }
    return 'unrelated'
  }
}

function readIcmp(bytes: Uint8Array, { protocol, start }: IpHeader): Packet | IpSkip {
  const error = ICMP_ERRORS[`${protocol} ${bytes[start]} ${bytes[start + 1]}`]
  const quoted = bytes.subarray(start + 8)
  const header = error && readIpHeader(quoted)
  if (header === undefined || (header.fragment?.offset ?? 0) > 0) return 'unrelated'
  return readTransport(quoted, header, error)
}

function readTransport(
  bytes: Uint8Array,
  { protocol, hostsAt, hostBytes, id, start, end }: IpHeader,
  icmp: IcmpError | undefined,
): Packet | IpSkip {
  if (protocol !== TCP && protocol !== UDP) return 'unrelated'
  const isTcp = protocol === TCP
  // An ICMP error need not quote more than 8 bytes.
  if (bytes.length < start + (isTcp && icmp === undefined ? 14 : 8)) return 'truncated'
  const payloadAt = start + (isTcp ? (uint8(bytes, start + 12) >> 4) * 4 : 8)
  const length = Math.max(0, end - payloadAt)
  return {
    protocol: isTcp ? 'tcp' : 'udp',
    from: addressAt(bytes, hostsAt, hostBytes, uint16(bytes, start)),
    to: addressAt(bytes, hostsAt + hostBytes, hostBytes, uint16(bytes, start + 2)),
    payload: length === 0 || icmp !== undefined ? NO_BYTES : bytes.subarray(payloadAt, end),
    length,
    ipId: id,
    sequence: isTcp ? uint32(bytes, start + 4) : 0,
    acknowledged: isTcp ? uint32(bytes, start + 8) : 0,
    flags: isTcp ? uint8(bytes, start + 13) : 0,
    icmp,
  }
}
