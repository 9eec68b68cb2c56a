/** Merges several captures of one kind into one profile: threads with the same name and number become one. */

import { PROFILE_KINDS } from '../records/profile-report.ts'
import {
  countSamples,
  type Frame,
  isEvenlyWeighted,
  type Profile,
  type ProfileKind,
  type Tier,
  type Weighting,
  weightingOf,
} from './profile.ts'
import { type FrameInput, ProfileBuilder } from './profile-builder.ts'

/**
 * Merges profiles of threads that were sampled at the same time, and returns one profile per kind. If any input is
 * weighted by sample counts only, so is the result.
 */
export function mergeProfiles(title: string, profiles: readonly Profile[]): Profile[] {
  return PROFILE_KINDS.flatMap((kind) => {
    const profilesOfKind = profiles.filter((profile) => profile.kind === kind)
    return profilesOfKind.length === 0 ? [] : [regroup(title, kind, profilesOfKind)]
  })
}

/** Merges threads with the same name. Runtimes such as Go's spread the same work over many threads. */
export function mergeThreadPools(profile: Profile): Profile {
  const pools = Map.groupBy(profile.threads, ({ name }) => name)
  const threads = [...pools].flatMap(([name, pool]) =>
    pool.length === 1
      ? pool
      : pool.map(({ tree }) => ({
          name: `${name} (${pool.length} threads)`,
          tid: undefined,
          tree,
        })),
  )
  return regroup(profile.title, profile.kind, [{ ...profile, threads }])
}

const ALL_THREADS = 'all threads'

/** Merges all threads into one, so that equal stacks add up. */
export function mergeThreads(profile: Profile): Profile {
  const threads = profile.threads.map(({ tree }) => ({ name: ALL_THREADS, tid: undefined, tree }))
  return regroup(profile.title, profile.kind, [{ ...profile, threads }])
}

/** How frames are renamed, and whether threads of the same name stay apart. */
export type Regrouping = {
  readonly frame?: (frame: Frame) => FrameInput
  readonly hasTids?: boolean
}

/**
 * Merges profiles of one kind, with every frame renamed by `frame`; frames that get the same name become one.
 */
export function regroup(
  title: string,
  kind: ProfileKind,
  profiles: readonly Profile[],
  { frame: renameFrame = (frame) => frame, hasTids = true }: Regrouping = {},
): Profile {
  const builder = new ProfileBuilder(kind)
  const weighting = commonWeighting(profiles)
  for (const profile of weighting.unit === 'samples' ? profiles.map(countSamples) : profiles) {
    const frames = profile.frames.map((frame) => {
      const id = builder.frame(renameFrame(frame))
      for (const [tier, count] of Object.entries(frame.tiers)) builder.ran(id, tier as Tier, count)
      return id
    })
    for (const { name, tid, tree } of profile.threads) {
      const thread = builder.thread(name, hasTids ? tid : undefined)
      thread.add(tree, frames)
    }
    for (const { what, count } of profile.problems) builder.problem(what, count)
  }
  const durations = profiles.flatMap(({ durationS }) => durationS ?? [])
  const durationS = durations.length === 0 ? undefined : Math.max(...durations)
  const goroutineWaits = profiles.flatMap((one) => one.goroutineWaits ?? [])
  return builder.build({
    title,
    ...weighting,
    ...(goroutineWaits.length > 0 && { goroutineWaits }),
    durationS,
    intervalBytes: profiles[0]?.intervalBytes,
  })
}

function commonWeighting(profiles: readonly Profile[]): Weighting {
  const [unit = 'seconds', ...others] = new Set(profiles.map((profile) => profile.unit))
  const counts = profiles.some((profile) => profile.counts === 'records') ? 'records' : 'samples'
  if (others.length === 0) return weightingOf({ unit, counts })
  return profiles.every(isEvenlyWeighted) ? { unit: 'samples' } : { unit: 'unknown', counts }
}
