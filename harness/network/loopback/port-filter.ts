/**
 * A classic BPF program (Documentation/networking/filter.rst) that passes only the packets from or to certain ports.
 * The kernel runs it before it copies a packet, so other programs' traffic neither reaches swimbench nor fills its ring.
 */
import { LOOPBACK_INDEX } from '../switch/netlink.ts'

/** A struct sock_filter. A jump skips that many instructions. */
type Instruction = readonly [code: number, ifTrue: number, ifFalse: number, operand: number]
type PortRange = { first: number; last: number }

const [LOAD_WORD, LOAD_BYTE, LOAD_HALF_AT_X] = [0x20, 0x30, 0x48]
const [SET_X, SET_X_TO_HEADER_LENGTH, COPY_X_TO_A, COPY_A_TO_X] = [0x01, 0xb1, 0x87, 0x07]
const [ADD, IF_EQUAL, IF_GREATER, IF_AT_LEAST, RETURN] = [0x04, 0x15, 0x25, 0x35, 0x06]
/** Offsets at which a load yields the kernel's metadata. */
const [ETHER_TYPE, PACKET_TYPE, INTERFACE_INDEX] = [0xffff_f000, 0xffff_f004, 0xffff_f008]
const [PACKET_OUTGOING, IPV4, IPV6, ICMP] = [4, 0x0800, 0x86dd, 1]
const [IPV4_PROTOCOL, IPV6_HEADER_BYTES] = [9, 40]
/** An ICMP header, and the IPv4 header that it quotes. */
const QUOTE_BYTES = 28
const PASS: Instruction = [RETURN, 0, 0, 0xffff_ffff]
const DROP: Instruction = [RETURN, 0, 0, 0]
/** Keeps the program within the memory that the kernel allows a socket for its options. */
const RANGES_MAX = 100
const INSTRUCTION_BYTES = 8

/** Drops a packet unless it is one of IP, and sets X to the offset of its two ports. */
const FIND_PORTS: readonly Instruction[] = [
  // Loopback shows each packet twice: as it is sent, and as it is received.
  [LOAD_WORD, 0, 0, INTERFACE_INDEX],
  [IF_EQUAL, 0, 2, LOOPBACK_INDEX],
  [LOAD_WORD, 0, 0, PACKET_TYPE],
  [IF_EQUAL, 4, 0, PACKET_OUTGOING],
  [LOAD_WORD, 0, 0, ETHER_TYPE],
  [SET_X, 0, 0, IPV6_HEADER_BYTES],
  [IF_EQUAL, 8, 0, IPV6],
  [IF_EQUAL, 1, 0, IPV4],
  DROP,
  [SET_X_TO_HEADER_LENGTH, 0, 0, 0],
  [LOAD_BYTE, 0, 0, IPV4_PROTOCOL],
  [IF_EQUAL, 0, 3, ICMP],
  [COPY_X_TO_A, 0, 0, 0],
  [ADD, 0, 0, QUOTE_BYTES],
  [COPY_A_TO_X, 0, 0, 0],
]

export function portFilter(ports: readonly number[]): Buffer {
  const passIfInRange = rangesOf(ports).flatMap(({ first, last }): Instruction[] => [
    [IF_AT_LEAST, 0, 2, first],
    [IF_GREATER, 1, 0, last],
    PASS,
  ])
  const program: Instruction[] = [
    ...FIND_PORTS,
    [LOAD_HALF_AT_X, 0, 0, 0],
    ...passIfInRange,
    [LOAD_HALF_AT_X, 0, 0, 2],
    ...passIfInRange,
    DROP,
  ]
  const bytes = Buffer.alloc(program.length * INSTRUCTION_BYTES)
  for (const [index, [code, ifTrue, ifFalse, operand]] of program.entries()) {
    const at = index * INSTRUCTION_BYTES
    bytes.writeUInt16LE(code, at)
    bytes.set([ifTrue, ifFalse], at + 2)
    bytes.writeUInt32LE(operand, at + 4)
  }
  return bytes
}

/** If there are too many ranges, neighbours are joined. The reader still checks whose each packet is. */
function rangesOf(ports: readonly number[], gapMax = 1): PortRange[] {
  const ranges: PortRange[] = []
  for (const port of ports.toSorted((a, b) => a - b)) {
    const previous = ranges.at(-1)
    if (previous !== undefined && port - previous.last <= gapMax) previous.last = port
    else ranges.push({ first: port, last: port })
  }
  return ranges.length <= RANGES_MAX ? ranges : rangesOf(ports, 2 * gapMax)
}
