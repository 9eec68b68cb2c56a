/** A consumer of a live capture: the terminal, the metrics or the live page. */

import type { Datagram } from '../../analysis/packets/packet-observer.ts'
import type { Ping } from '../../analysis/packets/ping.ts'
import type { Observation } from '../../analysis/records/observation.ts'

export interface Watcher {
  onObservation?(observation: Observation): void
  onCycle?(ping: Ping, closedNs: number): void
  onDatagram?(datagram: Datagram): void
  /** Called once a second. */
  onTick?(members: number): void
}
