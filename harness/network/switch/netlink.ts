/**
 * Encodes the rtnetlink messages that set up a host and the router (linux/rtnetlink.h, if_link.h). Sending them directly avoids
 * starting a program such as `ip` for each host.
 */
import { addressBytes, LAN, LAN_BROADCAST, LAN_PREFIX_BITS } from '../lan.ts'
import { AF_INET } from './system-calls.ts'

const RTM_NEWLINK = 16
const RTM_NEWADDR = 20
const RTM_NEWROUTE = 24
/** NLM_F_REQUEST, NLM_F_ACK, NLM_F_EXCL and NLM_F_CREATE: an acknowledged request to create something new. */
const FLAGS = 0x1 | 0x4 | 0x200 | 0x400
/** Without NLM_F_EXCL, a new route takes precedence over one with the same prefix. */
const PREPEND = 0x1 | 0x4 | 0x400
/** With NLM_F_REPLACE instead, it takes the place of that one. */
const REPLACE = 0x1 | 0x4 | 0x100 | 0x400
const REQUEST_ONLY = 0x1 | 0x4
const HEADER_BYTES = 16

const IFF_UP = 0x1
const IFF_NOARP = 0x80
const IFLA_ADDRESS = 1
const IFLA_IFNAME = 3
const IFLA_MTU = 4
const IFLA_LINKINFO = 18
const IFLA_AF_SPEC = 26
const IFLA_NET_NS_FD = 28
const IFLA_INFO_KIND = 1
const IFLA_INFO_DATA = 2
const VETH_INFO_PEER = 1
const IFLA_INET_CONF = 1
const IPV4_DEVCONF_FORWARDING = 1
const IFA_ADDRESS = 1
const IFA_LOCAL = 2
const IFA_BROADCAST = 4
const RTA_DST = 1
const RTA_OIF = 4
const RTA_GATEWAY = 5
const RTA_PREFSRC = 7
const RTA_METRICS = 8
const RTAX_MTU = 2
const RT_TABLE_MAIN = 254
const RT_TABLE_LOCAL = 255
const RTPROT_BOOT = 3
const RT_SCOPE_UNIVERSE = 0
const RT_SCOPE_LINK = 253
const RT_SCOPE_HOST = 254
const RTN_UNICAST = 1
const RTN_LOCAL = 2
const RTN_MULTICAST = 5
const RTN_BLACKHOLE = 6
/** One byte less than IPv4 requires. */
const INVALID_MTU = 67
/** No host has this address. Without ARP, none has to. */
const NEXT_HOP = `${LAN}.255.0`

export const LOOPBACK_INDEX = 1

/**
 * Creates a veth pair between the current namespace and the switch's. `name` and `index` are for the host's end, and
 * `switchIndex` is for the switch's end. ARP is off, so a host addresses frames to its own MAC address, and the switch
 * replaces that with the receiver's.
 */
export function newLink(options: {
  readonly name: string
  readonly index: number
  readonly hardwareAddress: Uint8Array
  readonly switchNamespace: number
  readonly switchIndex: number
  readonly mtu?: number | undefined
}): Uint8Array {
  const peer = Buffer.concat([
    linkHeader(options.switchIndex, 0),
    attribute(IFLA_IFNAME, text(`host${options.switchIndex}`)),
    attribute(IFLA_NET_NS_FD, u32(options.switchNamespace)),
  ])
  const data = attribute(VETH_INFO_PEER, peer)
  return message(RTM_NEWLINK, FLAGS, [
    linkHeader(options.index, IFF_UP | IFF_NOARP),
    attribute(IFLA_IFNAME, text(options.name)),
    attribute(IFLA_ADDRESS, options.hardwareAddress),
    ...(options.mtu === undefined ? [] : [attribute(IFLA_MTU, u32(options.mtu))]),
    attribute(
      IFLA_LINKINFO,
      Buffer.concat([attribute(IFLA_INFO_KIND, text('veth')), attribute(IFLA_INFO_DATA, data)]),
    ),
  ])
}

export function linkUp(index: number): Uint8Array {
  return message(RTM_NEWLINK, REQUEST_ONLY, [linkHeader(index, IFF_UP)])
}

export function linkDown(index: number): Uint8Array {
  return message(RTM_NEWLINK, REQUEST_ONLY, [linkHeader(index, 0, IFF_UP)])
}

/** Sets a link's hardware address, and makes it address its frames to that address instead of using ARP. */
export function linkWithoutArp(index: number, hardwareAddress: Uint8Array): Uint8Array {
  const parts = [linkHeader(index, IFF_NOARP), attribute(IFLA_ADDRESS, hardwareAddress)]
  return message(RTM_NEWLINK, REQUEST_ONLY, parts)
}

/** Sets `net.ipv4.conf.LINK.forwarding`. Netlink also works in containers, where /proc/sys is read-only. */
export function linkForwarding(index: number, isOn: boolean): Uint8Array {
  const settings = attribute(IFLA_INET_CONF, attribute(IPV4_DEVCONF_FORWARDING, u32(Number(isOn))))
  const parts = [linkHeader(index, 0), attribute(IFLA_AF_SPEC, attribute(AF_INET, settings))]
  return message(RTM_NEWLINK, REQUEST_ONLY, parts)
}

/** Assigns an IPv4 address in the LAN, which also adds a direct route to the LAN. */
export function newAddress(index: number, address: Uint8Array): Uint8Array {
  return message(RTM_NEWADDR, FLAGS, [
    Uint8Array.of(AF_INET, LAN_PREFIX_BITS, 0, 0),
    u32(index),
    attribute(IFA_LOCAL, address),
    attribute(IFA_ADDRESS, address),
    attribute(IFA_BROADCAST, addressBytes(LAN_BROADCAST)),
  ])
}

/**
 * Routes the LAN through one next hop. A direct route needs a neighbour entry for each peer, and all namespaces share
 * one neighbour table. Sockets with SO_DONTROUTE skip this route, and use the direct one.
 */
export function lanRoute(index: number): Uint8Array {
  return route(LAN_PREFIX_BITS, RT_SCOPE_UNIVERSE, RTN_UNICAST, [
    attribute(RTA_DST, addressBytes(`${LAN}.0.0`)),
    attribute(RTA_GATEWAY, addressBytes(NEXT_HOP)),
    attribute(RTA_OIF, u32(index)),
  ])
}

/** Carries multicast, and shows programs which interface is the default. */
export function defaultRoute(index: number): Uint8Array {
  return route(0, RT_SCOPE_LINK, RTN_UNICAST, [attribute(RTA_OIF, u32(index))])
}

/**
 * Makes every send to an outside address fail with ENETUNREACH. Having no route would do that too, but many programs
 * find their own address by connecting a UDP socket to an outside one, and that must succeed. So these routes exist
 * but carry nothing: TCP refuses a route of type multicast, and the other protocols refuse its MTU. The kernel ignores
 * the MTU of such a route if its prefix is shorter than four bits, so there is one for each /4 except 224.0.0.0/4.
 */
export function outsideRoutes(index: number): Uint8Array[] {
  const firstBytes = Array.from({ length: 16 }, (_, block) => block << 4)
  return firstBytes
    .filter((firstByte) => firstByte !== 224)
    .map((firstByte) =>
      route(4, RT_SCOPE_LINK, RTN_MULTICAST, [
        attribute(RTA_DST, Uint8Array.of(firstByte, 0, 0, 0)),
        attribute(RTA_OIF, u32(index)),
        attribute(RTA_METRICS, attribute(RTAX_MTU, u32(INVALID_MTU))),
      ]),
    )
}

/**
 * The router's route to one host. Its source address is one that cannot leave by this link, so the router forwards
 * packets but cannot send ICMP errors of its own, which the switch does not send either.
 */
export function hostRoute(index: number, address: Uint8Array, prefixBits = 32): Uint8Array {
  return route(
    prefixBits,
    RT_SCOPE_LINK,
    RTN_UNICAST,
    [
      attribute(RTA_DST, address),
      attribute(RTA_OIF, u32(index)),
      attribute(RTA_PREFSRC, addressBytes('127.0.0.1')),
    ],
    REPLACE,
  )
}

/** Makes a whole block of addresses the host's own. */
export function localRoute(address: Uint8Array, prefixBits: number): Uint8Array {
  return route(prefixBits, RT_SCOPE_HOST, RTN_LOCAL, [
    attribute(RTA_DST, address),
    attribute(RTA_OIF, u32(LOOPBACK_INDEX)),
  ])
}

/** Silently drops the packets that match no other route. */
export function blackholeRoute(): Uint8Array {
  return route(0, RT_SCOPE_UNIVERSE, RTN_BLACKHOLE, [])
}

/** Silently drops the packets for one host. */
export function hostBlackhole(address: Uint8Array): Uint8Array {
  return route(32, RT_SCOPE_UNIVERSE, RTN_BLACKHOLE, [attribute(RTA_DST, address)], REPLACE)
}

/** The errno in the kernel's reply, or 0 for success. */
export function errorOf(answer: Buffer): number {
  return -answer.readInt32LE(HEADER_BYTES)
}

function route(
  prefixBits: number,
  scope: number,
  type: number,
  attributes: readonly Buffer[],
  flags = PREPEND,
): Uint8Array {
  const table = type === RTN_LOCAL ? RT_TABLE_LOCAL : RT_TABLE_MAIN
  const header = Uint8Array.of(AF_INET, prefixBits, 0, 0, table, RTPROT_BOOT, scope, type)
  return message(RTM_NEWROUTE, flags, [header, u32(0), ...attributes])
}

function linkHeader(index: number, flags: number, changed = flags): Buffer {
  return Buffer.concat([u32(0), u32(index), u32(flags), u32(changed)])
}

function message(type: number, flags: number, parts: readonly Uint8Array[]): Uint8Array {
  const body = Buffer.concat(parts)
  const header = Buffer.alloc(HEADER_BYTES)
  header.writeUInt32LE(HEADER_BYTES + body.length, 0)
  header.writeUInt16LE(type, 4)
  header.writeUInt16LE(flags, 6)
  return Buffer.concat([header, body])
}

/** Length, type and value, padded to a multiple of four bytes. */
function attribute(type: number, value: Uint8Array): Buffer {
  const bytes = Buffer.alloc(4 + Math.ceil(value.length / 4) * 4)
  bytes.writeUInt16LE(4 + value.length, 0)
  bytes.writeUInt16LE(type, 2)
  bytes.set(value, 4)
  return bytes
}

function u32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32LE(value)
  return bytes
}

function text(value: string): Buffer {
  return Buffer.from(`${value}\0`)
}
