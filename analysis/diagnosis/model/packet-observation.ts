/** Observations that only packets provide. */
import type { ObservationBase } from './observation-base.ts'

export type PacketObservation = ObservationBase &
  (
    | {
        /** The host of `subject` answered a datagram from the observer with ICMP "port unreachable". */
        readonly kind: 'port-closed'
      }
    | {
        /** The observer, a packet's source, presents itself as `subject`, the address that it advertises. */
        readonly kind: 'advertises'
      }
  )
