/** Checks whether any of the profiles has a sample. */
import type { Profile } from '../../../analysis/readers/profiles/profile.ts'

export function hasSamples(profiles: readonly Profile[]): boolean {
  return profiles.some(({ threads }) =>
    threads.some(({ tree }) => tree.samples.some((samples) => samples > 0)),
  )
}
