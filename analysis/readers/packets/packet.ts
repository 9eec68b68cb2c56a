/** A UDP datagram, TCP segment or ICMP error, after tunnels and IP fragmentation are undone. */

export type IcmpError = 'port-unreachable' | 'host-unreachable' | 'prohibited' | 'too-big'

export const TCP_FLAGS = { fin: 1, syn: 2, rst: 4, ack: 16 } as const

export type Packet = {
  readonly protocol: 'udp' | 'tcp'
  readonly from: string
  readonly to: string
  readonly payload: Uint8Array
  /** The payload's length on the wire. It exceeds `payload.length` if the snap length cut the packet. */
  readonly length: number
  /** The IPv4 identification field; 0 for IPv6. */
  readonly ipId: number
  /** TCP header fields; 0 for UDP. */
  readonly sequence: number
  readonly acknowledged: number
  readonly flags: number
  /** Set for an ICMP error. The other fields then describe the packet that it quotes. */
  readonly icmp: IcmpError | undefined
}

/** When a packet was sent and when it arrived; null if it is known to be lost. */
export type Transit = { readonly sentNs: number; readonly arrivesNs: number | null }

/** A packet's times and its position in the input. */
export type Sighting = Transit & {
  /** Index of the capture. */
  readonly capture: number
  /** Counted from 1, as in Wireshark. */
  readonly frame: number
  /** The same packet on the private side of a NAT. */
  readonly inside?: Pick<Packet, 'from' | 'to'> | undefined
}
