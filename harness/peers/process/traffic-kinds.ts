/** Divides the bytes of one direction among the kinds of message. One datagram may carry a probe and broadcasts of both kinds. */
import type { BytesByKind } from '../../../analysis/records/peers.ts'
import { type Broadcast, type Dialect, type Envelope, isMemberUpdate } from '../script/messages.ts'

export class TrafficKinds {
  readonly bytes: BytesByKind = { probes: 0, gossip: 0, stateSyncs: 0, application: 0 }
  readonly #dialect: Pick<Dialect, 'sizeOf'>
  /** The size that each kind of message last had without broadcasts. */
  readonly #bareBytes = new Map<string, number>()

  constructor(dialect: Pick<Dialect, 'sizeOf'>) {
    this.#dialect = dialect
  }

  /** `wireBytes` includes the headers. Compression makes that less than the sum of the parts, so they get shares of it. */
  count({ from, message }: Envelope, wireBytes: number): void {
    const { kind } = message
    if (kind === 'announce' || kind === 'feed') {
      this.bytes.stateSyncs += wireBytes
      return
    }
    const parts = { gossip: 0, application: 0 }
    for (const broadcast of message.broadcasts) {
      // foca's header says that its sender is alive.
      const isHeader = isMemberUpdate(broadcast) && broadcast.member === from && !broadcast.metadata
      if (!isHeader) parts[kindOf(broadcast)] += this.#dialect.sizeOf(broadcast)
    }
    const partsBytes = parts.gossip + parts.application
    if (partsBytes === 0) {
      this.#bareBytes.set(kind, wireBytes)
      this.bytes.probes += wireBytes
      return
    }
    const bareBytes = this.#bareBytes.get(kind) ?? Math.max(0, wireBytes - partsBytes)
    const probeBytes = kind === 'gossip' ? 0 : Math.min(wireBytes, bareBytes)
    this.bytes.probes += probeBytes
    for (const name of ['gossip', 'application'] as const)
      this.bytes[name] += ((wireBytes - probeBytes) * parts[name]) / partsBytes
  }
}

/** Where an application has no broadcasts of its own, its updates travel as a member's metadata. */
function kindOf(broadcast: Broadcast): 'gossip' | 'application' {
  const isMembership = isMemberUpdate(broadcast) ? !broadcast.metadata : broadcast.isMembership
  return isMembership ? 'gossip' : 'application'
}
