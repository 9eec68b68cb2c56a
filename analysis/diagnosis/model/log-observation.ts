/** Observations that only logs provide. */
import type { ObservationBase } from './observation-base.ts'

export type LogObservation = ObservationBase &
  (
    | {
        /** The observer states its own identity. `subject` is its name, if the line has it. */
        readonly kind: 'self'
        readonly id?: string | undefined
        /** The advertised address. */
        readonly address?: string | undefined
        readonly bindAddress?: string | undefined
        readonly datacenter?: string | undefined
      }
    /** The observer's process started, or began to shut down. */
    | { readonly kind: 'started' | 'stopping' }
    /** The observer reports that it is unhealthy itself, such as by a raised Lifeguard health score. */
    | { readonly kind: 'degraded' }
    /** A queue of the observer is full, or the state is too large. */
    | { readonly kind: 'overload' }
    /** The observer's own host refused to send to `subject`. */
    | { readonly kind: 'send-failure' }
  )
