/**
 * Lets the kernel forward packets between the hosts, as an IP router in the switch's namespace. A packet then reaches
 * its receiver within the sender's system call, as it does on loopback.
 *
 * Unlike with a bridge, hosts need not resolve each other's hardware addresses, so the neighbour table has two entries
 * for each host. A router does not carry broadcasts, and it changes the TTL; `Switch.observe` makes up for both.
 */
import { type AddressBlock, netlinkRequest } from './host-namespace.ts'
import {
  blackholeRoute,
  hostBlackhole,
  hostRoute,
  LOOPBACK_INDEX,
  linkForwarding,
  linkUp,
  linkWithoutArp,
} from './netlink.ts'

/** Each method throws if the kernel refuses a step. */
export class Router {
  readonly #interfaceIndexes: number[] = []

  constructor() {
    // Provides the source address of `hostRoute`.
    netlinkRequest(linkUp(LOOPBACK_INDEX))
    // Without a route, the kernel would answer packets for unknown hosts with ICMP errors. The switch drops them.
    netlinkRequest(blackholeRoute())
  }

  addHost(
    interfaceIndex: number,
    address: Uint8Array,
    hardwareAddress: Uint8Array,
    blocks: readonly AddressBlock[] = [],
  ): void {
    netlinkRequest(linkWithoutArp(interfaceIndex, hardwareAddress))
    netlinkRequest(hostRoute(interfaceIndex, address))
    for (const block of blocks)
      netlinkRequest(hostRoute(interfaceIndex, block.address, block.prefixBits))
    netlinkRequest(linkForwarding(interfaceIndex, true))
    this.#interfaceIndexes.push(interfaceIndex)
  }

  /** Sends the packets for one address to another link, or drops them. */
  reroute(address: Uint8Array, interfaceIndex: number | undefined): void {
    netlinkRequest(
      interfaceIndex === undefined ? hostBlackhole(address) : hostRoute(interfaceIndex, address),
    )
  }

  /** Stops forwarding, so that the virtual switch can take over. */
  stop(): void {
    for (const index of this.#interfaceIndexes) netlinkRequest(linkForwarding(index, false))
  }
}
