/** The kinds of protocol timer. */
import type { Address } from './message.ts'

/** The value stored with a timer. `Swim` dispatches on its `kind` when the timer fires. */
export type Deadline =
  | { readonly kind: 'probe-cycle' }
  | { readonly kind: 'probe-timeout'; readonly sequence: number }
  | { readonly kind: 'probe-deadline'; readonly sequence: number }
  | { readonly kind: 'tcp-ping-deadline'; readonly id: number }
  | { readonly kind: 'relay-timeout'; readonly sequence: number }
  | { readonly kind: 'relay-deadline'; readonly sequence: number }
  | { readonly kind: 'suspicion'; readonly member: Address; readonly incarnation: number }
  | { readonly kind: 'reap'; readonly member: Address; readonly incarnation: number }
  | { readonly kind: 'newcomers' }
  | { readonly kind: 'newcomer-silent'; readonly newcomer: Address }
  | { readonly kind: 'gossip' }
  | { readonly kind: 'anti-entropy' }
  | { readonly kind: 'join-attempt' }
  | { readonly kind: 'leave-end' }
