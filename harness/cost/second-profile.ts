/** The optional features that a subject has in the second profile of `compare --cost`. */
import type { Features } from '../subjects/adapter.ts'
import type { MemberProgram } from '../subjects/implementation.ts'

const OF_MEMBERLIST = { keyBytes: 32, labelBytes: 8, allowList: true, delegates: true }

/** The other features of the built-in subjects are limits and timers, which turn on no further code. */
export const SECOND_PROFILES: Readonly<Record<string, Features>> = {
  memberlist: { ...OF_MEMBERLIST, metaBytes: 64, stateBytes: 20_000 },
  serf: { ...OF_MEMBERLIST, tagBytes: 64, spareKeys: 4 },
  dskit: { zones: 3, 'cluster-label': 'swimbench' },
}

/** Of an adapter's values for a feature, `true` is chosen if it is among them, and otherwise the last. */
export function optionalFeaturesOf({
  name,
  isBuiltIn,
  adapted,
}: MemberProgram): Features | undefined {
  const offered = adapted?.adapter.features
  if (offered === undefined) return undefined
  if (isBuiltIn) return SECOND_PROFILES[name]
  const chosen = Object.entries(offered).flatMap(([feature, values]) => {
    const value = values.includes(true) ? true : values.findLast((one) => one !== null)
    return value === undefined ? [] : [[feature, value] as const]
  })
  return chosen.length === 0 ? undefined : Object.fromEntries(chosen)
}

/** A commit may remove a feature, or one of its values. */
export function sharedFeaturesOf(
  base: MemberProgram,
  candidate: MemberProgram,
): Features | undefined {
  const ofCandidate = optionalFeaturesOf(candidate) ?? {}
  const shared = Object.entries(optionalFeaturesOf(base) ?? {}).filter(
    ([feature, value]) => ofCandidate[feature] === value,
  )
  return shared.length === 0 ? undefined : Object.fromEntries(shared)
}
