/** The wire format of our dskit member: memberlist's, over TCP, with dskit's store as the application. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Address } from '../../../agent/protocol/message.ts'
import type { ApplicationBroadcast, PeerMessage } from '../script/messages.ts'
import { DskitStore } from './dskit-store.ts'
import { MemberlistFormat } from './memberlist.ts'
import type { FormatOptions, TransportName } from './wire-format.ts'

/** Fixed in dskit's source. Every message therefore carries the whole broadcast queue. */
const DATAGRAM_BYTES_MAX = 10 * 2 ** 20
/** The default of `member.go`, as in Mimir. */
const HEARTBEAT_MS = 15_000

export class DskitFormat extends MemberlistFormat {
  override readonly transport: TransportName = 'dskit'
  readonly heartbeatMs = HEARTBEAT_MS
  readonly #store: DskitStore

  /** The ring's timestamps come from `wallClockMs`. */
  constructor(options: FormatOptions, wallClockMs: () => number = Date.now) {
    const store = new DskitStore(wallClockMs)
    super(options, store)
    this.#store = store
  }

  override roomBytes(kind: PeerMessage['kind'], protocol: ProtocolConfig): number {
    return super.roomBytes(kind, { ...protocol, datagramBytesMax: DATAGRAM_BYTES_MAX })
  }

  heartbeat(peer: Address): ApplicationBroadcast {
    return this.#store.heartbeat(peer)
  }

  /** A member registers by a compare-and-swap of the whole ring, and exits if heartbeats make that fail ten times. */
  hasRegistered(member: Address): boolean {
    return this.#store.has(member)
  }

  learntState(): ApplicationBroadcast {
    return this.#store.wholeRing()
  }
}
