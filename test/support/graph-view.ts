/** Builds the input of the flame graph page's script from folded stacks. */
import { diffProfiles } from '../../analysis/stacks/diff-profiles.ts'
import type { GraphSheet } from '../../analysis/stacks/graph/graph-sheet.ts'
import { profileFrom } from './arbitrary-profile.ts'

type Stacks = Readonly<Record<string, number>>

export function graphView(stacks: Stacks): GraphSheet {
  const { frames, threads } = profileFrom(stacks, { unit: 'samples' })
  const seen = threads.map((thread) => ({ ...thread, busy: 1 }))
  return {
    label: 'a view',
    unit: 'samples',
    frames,
    first: 0,
    isDiff: false,
    kind: 'on-cpu',
    threads: seen,
  }
}

export function diffView(before: Stacks, after: Stacks): GraphSheet {
  const result = diffProfiles(profileFrom(before), profileFrom(after), { title: 'both' })
  if (!result.ok) throw new Error(result.problem)
  const { frames, measure, threads } = result.diff
  const seen = threads.map((thread) => ({ ...thread, busy: 1 }))
  return { label: 'x', unit: 'seconds', measure, frames, first: 0, isDiff: true, threads: seen }
}
