/** Generates random sequences of faults and membership changes with fast-check, which also shrinks a failing sequence. */
import * as fc from 'fast-check'
import { PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import type { Conditions } from '../../../harness/network/conditions/conditions.ts'
import { LIES } from '../../support/liars.ts'

/** Members are identified by their index among all members that ever joined. */
export type Act =
  | { readonly kind: 'kill' | 'restart' | 'pause' | 'resume' | 'leave'; readonly member: number }
  | { readonly kind: 'join' }
  /** A member sends false updates. */
  | { readonly kind: 'lie'; readonly member: number; readonly what: keyof typeof LIES }
  | {
      readonly kind: 'disturb'
      readonly from: readonly number[] | undefined
      readonly to: readonly number[] | undefined
      readonly conditions: Conditions
    }
  /** Ends the oldest disturbance. */
  | { readonly kind: 'heal' }

export type RandomScenario = {
  readonly preset: PresetName
  readonly nodes: number
  readonly seed: number
  /** Each action is paired with the time to wait after it. */
  readonly acts: readonly (readonly [act: Act, thenMs: number])[]
}

const member = fc.nat(15)
const some = fc.option(fc.uniqueArray(member, { minLength: 1, maxLength: 5 }), { nil: undefined })
const share = (max: number) => fc.double({ min: 0, max, noNaN: true })

const link: fc.Arbitrary<Conditions> = fc.oneof(
  fc.constant({ cut: true }),
  fc.record({ loss: share(0.6) }),
  fc.record({
    delayMs: fc.integer({ min: 0, max: 400 }),
    jitterMs: fc.integer({ min: 0, max: 200 }),
  }),
  fc.record({ duplicates: share(1), reordering: share(1) }),
  fc.record({ bytesPerSecond: fc.integer({ min: 500, max: 50_000 }) }),
)

const act: fc.Arbitrary<Act> = fc.oneof(
  fc.record({
    kind: fc.constantFrom('kill', 'restart', 'pause', 'resume', 'leave'),
    member,
  }),
  fc.constant({ kind: 'join' } as const),
  fc.record({
    kind: fc.constant('lie'),
    member,
    what: fc.constantFrom(...(Object.keys(LIES) as (keyof typeof LIES)[])),
  }),
  fc.record({ kind: fc.constant('disturb'), from: some, to: some, conditions: link }),
  fc.record({
    kind: fc.constant('disturb'),
    from: fc.constant(undefined),
    to: some,
    conditions: fc.record({ starvedMs: fc.integer({ min: 1, max: 3000 }) }),
  }),
  fc.constant({ kind: 'heal' } as const),
)

/** `durationMs` is the approximate total time of the actions, before all faults end. */
export function randomScenario(nodes: number, durationMs: number): fc.Arbitrary<RandomScenario> {
  const acts = Math.max(1, Math.round(durationMs / 4000))
  return fc.record({
    preset: fc.constantFrom(...(Object.keys(PRESETS) as PresetName[])),
    nodes: fc.constant(nodes),
    seed: fc.nat(),
    acts: fc.array(fc.tuple(act, fc.integer({ min: 0, max: 8000 })), {
      minLength: 1,
      maxLength: 2 * acts,
      size: 'max',
    }),
  })
}
