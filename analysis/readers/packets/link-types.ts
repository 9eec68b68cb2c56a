/** Strips link-layer headers (https://www.tcpdump.org/linktypes.html). */
import { uint8, uint16 } from './bytes.ts'

const ETHERNET = 1
const [IPV4, IPV6] = [0x0800, 0x86dd]
const VLAN_TAGS = [0x8100, 0x88a8, 0x9100]

/** By link type: the offset of the IP header, or undefined if the frame carries something else. */
const IP_OFFSETS = new Map<number, (frame: Uint8Array) => number | undefined>([
  [ETHERNET, (frame) => afterTags(frame, 12, 14)],
  // Linux cooked capture, versions 1 and 2: `tcpdump -i any`.
  [113, (frame) => afterTags(frame, 14, 16)],
  [276, (frame) => afterTags(frame, 0, 20)],
  // BSD and OpenBSD loopback.
  ...[0, 108].map((linkType) => [linkType, () => 4] as const),
  // Raw IP.
  ...[12, 14, 101, 228, 229].map((linkType) => [linkType, () => 0] as const),
])

export function isKnownLinkType(linkType: number): boolean {
  return IP_OFFSETS.has(linkType)
}

export function ipPacketIn(frame: Uint8Array, linkType: number): Uint8Array | undefined {
  const at = IP_OFFSETS.get(linkType)?.(frame)
  if (at === undefined) return undefined
  const version = uint8(frame, at) >> 4
  return version === 4 || version === 6 ? frame.subarray(at) : undefined
}

export function ipPacketInEthernet(frame: Uint8Array): Uint8Array | undefined {
  return ipPacketIn(frame, ETHERNET)
}

function afterTags(frame: Uint8Array, typeAt: number, headerBytes: number): number | undefined {
  let type = uint16(frame, typeAt)
  for (let at = headerBytes; ; at += 4) {
    if (type === IPV4 || type === IPV6) return at
    if (!VLAN_TAGS.includes(type)) return undefined
    type = uint16(frame, at + 2)
  }
}
