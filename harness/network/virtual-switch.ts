/** The interface of a virtual switch, which forwards packets among one machine's hosts and to other switches. */
import { type CommandLine, inNetworkOf } from '../machine/namespaces.ts'
import type { HostNamespace, Replies, Request } from './messages.ts'

export interface VirtualSwitch extends AsyncDisposable {
  /** Rejects if the switch exits unexpectedly. Never resolves. */
  readonly failed: Promise<never>
  /** The packets that the switch carries, as pcapng. */
  readonly packets: AsyncIterable<Buffer>
  /** Whether the switch runs on this machine, and so shares the harness's clock. */
  readonly isHere: boolean
  /** The switch's process id, if it runs on this machine. */
  readonly pid?: number
  /** The switch's machine is permanently unreachable, and its hosts are gone. The other switches continue. */
  readonly isLost: boolean
  ask<Ask extends Request['ask']>(request: Extract<Request, { ask: Ask }>): Promise<Replies[Ask]>
  /**
   * Lets its members reach a port on the harness's loopback, and returns the address and port to which they connect.
   * `network` is the prefix of all addresses in the virtual network.
   */
  forward(port: number, network: string): Promise<string>
  /** Converts one of its times to the harness's clock. */
  toHarnessClock(timeNs: number): number
  /** The error bound of that conversion. */
  readonly clockBoundNs: number
}

export type VirtualHost = {
  readonly address: string
  /** The index of its switch. */
  readonly wire: number
  /**
   * The command line that runs a program in this host, without an intermediate process. Start it with `bound`, like
   * any member, so that it ends with the harness.
   */
  enter(file: string, args: readonly string[]): CommandLine
}

export function virtualHost(address: string, namespace: HostNamespace, wire = 0): VirtualHost {
  return {
    address,
    wire,
    enter: (file, args) => inNetworkOf(namespace, namespace.isRoot, [file, ...args]),
  }
}
