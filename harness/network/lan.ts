/** The addresses of the virtual network, 10.77.0.0/16. Hosts are 10.77.0.1, 10.77.0.2 and so on. */

/** The host of all members that share a loopback interface. */
export const LOCALHOST = '127.0.0.1'
export const LAN = '10.77'
/** The first host of a virtual network, and the second interface of a private host. */
export const FIRST_HOST = `${LAN}.0.1`
export const LAN_PREFIX_BITS = 16
export const LAN_BROADCAST = `${LAN}.255.255`

/** Scripted peers have the addresses from 10.77.64.0 to 10.77.223.255, all on one host. */
export const PEER_BLOCKS = [
  { address: `${LAN}.64.0`, prefixBits: 18 },
  { address: `${LAN}.128.0`, prefixBits: 18 },
  { address: `${LAN}.192.0`, prefixBits: 19 },
] as const
/** The range of their third octet. */
const PEER_OCTETS = { first: 64, count: 160 }
export const PEER_HOSTS = PEER_OCTETS.count * 256
/** The host that takes over the addresses of peers that have left. Nothing listens on it. */
export const VACANT_HOST = `${LAN}.224.1`
const LAN_ADDRESS = /^10\.77\.(\d+)\.\d+(?::\d+)?$/

/** What a member meets at a peer's address: the peer, a host that refuses connections, or no answer at all. */
export type Presence = 'running' | 'vacant' | 'silent'

export function peerHost(index: number): string {
  return `${LAN}.${PEER_OCTETS.first + (index >> 8)}.${index & 255}`
}

/** Takes a host, with or without a port. */
export function isPeerAddress(address: string): boolean {
  const offset = Number(LAN_ADDRESS.exec(address)?.[1]) - PEER_OCTETS.first
  return offset >= 0 && offset < PEER_OCTETS.count
}

export function addressBytes(address: string): Uint8Array {
  return Uint8Array.from(address.split('.'), Number)
}

const BROADCASTS: readonly number[] = [LAN_BROADCAST, '255.255.255.255'].map((address) =>
  Buffer.from(addressBytes(address)).readUInt32BE(),
)

/** Whether the IPv4 address at this offset is a broadcast or multicast address. */
export function isGroupAddress(bytes: Buffer, offset: number): boolean {
  const address = bytes.readUInt32BE(offset)
  return address >>> 28 === 0xe || BROADCASTS.includes(address)
}
