/** Observations that only packets provide. */
import type { ObservationBase } from './observation-base.ts'

export type PacketObservation = ObservationBase &
  (
    | {
        /** `subject` acked a ping after that probe had been reported as failed. The time is that of the ping. */
        readonly kind: 'late-ack'
        readonly rttS: number
      }
    | {
        /** The observer asked a relay to ping `subject`. The capture sees no direct probes of this pair, good or bad. */
        readonly kind: 'ping-req'
      }
    | {
        /** The host of `subject` answered a datagram from the observer with ICMP "port unreachable". */
        readonly kind: 'port-closed'
      }
    | {
        /** The observer, a packet's source, presents itself as `subject`, the address that it advertises. */
        readonly kind: 'advertises'
      }
  )
