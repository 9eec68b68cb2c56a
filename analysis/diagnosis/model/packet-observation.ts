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
        /**
         * The observer asked a relay to ping `subject`. The capture contains no direct probes between these two
         * members, successful or failed.
         */
        readonly kind: 'ping-req'
      }
    | {
        /** The host of `subject` answered a datagram from the observer with ICMP "port unreachable". */
        readonly kind: 'port-closed'
      }
    | {
        /** A packet from the source address `observer` advertises the different address `subject`. */
        readonly kind: 'advertises'
      }
  )
