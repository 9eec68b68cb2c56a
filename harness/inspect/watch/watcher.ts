/** A consumer of a live capture: the terminal, the metrics or the live page. */
import type { Observation } from '../../../analysis/diagnosis/model/observation.ts'
import type { Datagram } from '../../../analysis/diagnosis/packets/packet-observer.ts'
import type { Ping } from '../../../analysis/diagnosis/packets/ping.ts'

export interface Watcher {
  onObservation?(observation: Observation): void
  onCycle?(ping: Ping, closedNs: number): void
  onDatagram?(datagram: Datagram): void
  /** Called once a second. */
  onTick?(members: number): void
}
