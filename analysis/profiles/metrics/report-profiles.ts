/**
 * Builds the profile summary that a capture record stores: the samples per thread, and the hottest layers and
 * functions.
 */

import type { ProfileReport, ProfileView } from '../../records/profile-report.ts'
import {
  effectiveSamples,
  mainThread,
  type ProfileSummary,
  showsAllThreads,
  summarizeProfile,
} from '../../stacks/hottest.ts'
import { isSampled, memorySamplesOf, type Profile } from '../../stacks/profile.ts'
import { weighActivities } from './activities.ts'
import {
  type ChargedFunction,
  chargeGossipLibrary,
  chargeOwnFunctions,
} from './charged-functions.ts'
import { rankCosts } from './rank-costs.ts'

export const FUNCTIONS_MAX = 40
/** The tolerance for floating-point error when the same weights are summed in a different order. */
const ROUNDING = 1e-12
export const OWN_FUNCTIONS_MAX = 20
/** From this share on, compilation distorts a profile. */
export const JIT_SHARE_MAX = 0.1

export function reportProfiles(profiles: readonly Profile[], frequencyHz: number): ProfileReport {
  return { frequencyHz, views: profiles.map(viewOf) }
}

export function viewOf(profile: Profile): ProfileView {
  const { kind, unit, counts = 'samples', durationS = null, problems } = profile
  const overall = summarizeProfile(profile)
  const ranked = profile.threads
    .map((thread) => ({ thread, summary: summarizeProfile(profile, [thread]) }))
    .sort((a, b) => b.summary.busy - a.summary.busy)
  const focusThread = showsAllThreads(profile) ? undefined : mainThread(profile)
  const shown = ranked.findIndex(({ thread }) => thread === focusThread)
  const summary = ranked[shown]?.summary ?? overall
  const shownThreads = focusThread === undefined ? profile.threads : [focusThread]
  const shares = (functions: readonly ChargedFunction[]) =>
    functions.slice(0, OWN_FUNCTIONS_MAX).map(({ frame: { name, file, line }, weight }) => ({
      name,
      file,
      line,
      share: weight / summary.busy,
    }))
  const ownFunctions = shares(chargeOwnFunctions(profile, shownThreads))
  const library = chargeGossipLibrary(profile, shownThreads)
  const isBusyTime = kind === 'on-cpu' || kind === 'wall'
  const costs = (isBusyTime ? rankCosts(profile, { threads: shownThreads }) : [])
    .slice(0, FUNCTIONS_MAX)
    .map(({ weight: _, ...cost }) => cost)
  const activitiesOf = (threads: Profile['threads']) =>
    isBusyTime ? weighActivities(profile, threads) : []
  const activities = activitiesOf(shownThreads).map(({ activity, weight }) => ({
    activity,
    share: weight / summary.busy,
  }))
  const jit = activitiesOf(profile.threads).find(({ activity }) => activity === 'JIT compilation')
  const memorySamples = memorySamplesOf(profile)
  return {
    kind,
    unit,
    counts,
    durationS,
    ...amountsOf(overall),
    threads: ranked.map(({ thread: { name, tid = null }, summary }) => ({
      name,
      tid,
      ...amountsOf(summary),
    })),
    shown: shown < 0 ? null : shown,
    ...(isSampled(profile) && { effectiveSamples: effectiveSamples(profile.frames, shownThreads) }),
    ...(memorySamples !== undefined && { memorySamples }),
    ...hottest(summary),
    ...(ownFunctions.length > 0 && { ownFunctions }),
    ...(library && {
      gossipLibrary: {
        name: library.name,
        share: library.weight / summary.busy,
        functions: shares(library.functions),
      },
    }),
    ...(activities.length > 0 && { activities }),
    ...(costs.length > 0 && { costs }),
    ...(jit && { jitShare: jit.weight / overall.busy }),
    ...(profile.goroutineWaits && { goroutineWaits: [...profile.goroutineWaits] }),
    problems: problems.map((problem) => ({ ...problem })),
  }
}

function hottest(summary: ProfileSummary): Pick<ProfileView, 'layers' | 'functions'> {
  if (summary.busy === 0) return { layers: [], functions: [] }
  const share = (part: number) => (part > summary.busy * (1 - ROUNDING) ? 1 : part / summary.busy)
  const layers = summary.layers
    .map(({ layer, self, total }) => ({ layer, self: share(self), total: share(total) }))
    .sort((a, b) => b.self - a.self)
  const functions = summary.functions.slice(0, FUNCTIONS_MAX).map((hot) => {
    const { name, file, line, layer } = hot.frame
    const shares = { self: share(hot.self), total: share(hot.total) }
    return { name, file, line, layer, ...shares, samples: hot.selfSamples }
  })
  return { layers, functions }
}

function amountsOf({ samples, busySamples, busy, waiting }: ProfileSummary) {
  return { samples, busySamples, busy, waiting }
}
