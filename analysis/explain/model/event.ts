/** An observation after identities and clocks have been resolved. */
import type { Observation, ObservationWithout } from '../../records/observation.ts'

/** The fields of an observation that repeat across many observations, and are therefore stored only once. */
export type Traits = ObservationWithout<
  'atS' | 'observer' | 'subject' | 'ref' | 'rttS' | 'incarnation'
> & { readonly isLogged: boolean }

type SignalOf<T> = T extends { kind: infer Kind extends string }
  ? T extends { outcome: infer Variant extends string }
    ? `${Kind}:${Variant}`
    : T extends { state: infer Variant extends string }
      ? `${Kind}:${Variant}`
      : T extends { reason: infer Variant extends string }
        ? `${Kind}:${Variant}`
        : Kind
  : never

/** An observation's kind and variant, such as `probe:tcp-only`. Rules select events by it. */
export type Signal = SignalOf<Observation>

export type Event = {
  readonly signal: Signal
  readonly atS: number
  /** The member that logged the line or sent the packet. */
  readonly observer: string
  /** The member that the event is about; empty if unknown. */
  readonly subject: string
  readonly traits: Traits
  /** The RTT of a probe in seconds, or the incarnation of a membership update. */
  readonly value?: number | undefined
  /** Locates the original observation in the store. */
  readonly id: number
}

export type Span = { readonly fromS: number; readonly toS: number }

export function signalOf(traits: Traits): Signal {
  if ('outcome' in traits) return `${traits.kind}:${traits.outcome}` as Signal
  if ('state' in traits) return `${traits.kind}:${traits.state}` as Signal
  return 'reason' in traits ? (`${traits.kind}:${traits.reason}` as Signal) : traits.kind
}
