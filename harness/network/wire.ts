/** What carries packets between the hosts of one machine, and to the wires of others. */
import { type CommandLine, inNetworkOf } from '../machine/namespaces.ts'
import type { HostNamespace, Replies, Request } from './messages.ts'

export interface Wire extends AsyncDisposable {
  /** Rejects when it ends without being told to; never resolves. */
  readonly failed: Promise<never>
  /** The packets that it carries, as pcapng. */
  readonly packets: AsyncIterable<Buffer>
  /** Whether its machine is this one, and its clock ours. */
  readonly isHere: boolean
  /** Its process, if that is on this machine. */
  readonly pid?: number
  /** Its machine is out of reach for good, and whatever ran there is gone: the others go on. */
  readonly isLost: boolean
  ask<Ask extends Request['ask']>(request: Extract<Request, { ask: Ask }>): Promise<Replies[Ask]>
  /**
   * Lets its members reach a port of the harness's loopback. Returns where they find it, as address and port; `network`
   * is how all addresses begin.
   */
  forward(port: number, network: string): Promise<string>
  /** Its times on our clock. */
  toOurs(timeNs: number): number
  /** How far these may be off. */
  readonly clockBoundNs: number
}

export type VirtualHost = {
  readonly address: string
  /** The number of its wire. */
  readonly wire: number
  /**
   * The command line that runs a program in this host, as the same process. Start it with `bound`, as any member:
   * it then ends with us.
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
