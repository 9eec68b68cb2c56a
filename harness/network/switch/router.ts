/**
 * Lets the kernel forward packets between the hosts, as an IP router in the switch's namespace. A packet then reaches
 * its receiver within the sender's system call, as it does on loopback.
 *
 * Unlike a bridge, a router needs no table of neighbours that grows with the square of the number of hosts: both ends
 * of a link have the same hardware address, so neither has to resolve the other's.
 */
import { netlinkRequest } from './host-namespace.ts'
import { blackholeRoute, hostRoute, linkForwarding, linkWithoutArp } from './netlink.ts'

/** Each method throws if the kernel refuses a step. */
export class Router {
  readonly #interfaceIndexes: number[] = []

  constructor() {
    // Without a route, the kernel would answer packets for unknown hosts with ICMP errors. The switch drops them.
    netlinkRequest(blackholeRoute())
  }

  addHost(interfaceIndex: number, address: Uint8Array, hardwareAddress: Uint8Array): void {
    netlinkRequest(linkWithoutArp(interfaceIndex, hardwareAddress))
    netlinkRequest(hostRoute(interfaceIndex, address))
    netlinkRequest(linkForwarding(interfaceIndex, true))
    this.#interfaceIndexes.push(interfaceIndex)
  }

  /** Stops forwarding, so that the virtual switch can take over. */
  stop(): void {
    for (const index of this.#interfaceIndexes) netlinkRequest(linkForwarding(index, false))
  }
}
