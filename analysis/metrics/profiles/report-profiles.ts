/**
 * Builds the profile summary that a capture record stores: the samples per thread, and the hottest layers and
 * functions.
 */

import type { Profile, ProfileThread } from '../../readers/profiles/profile.ts'
import type { ProfileReport, ProfileView } from '../../records/profile-report.ts'
import {
  chargeOwnFunctions,
  mainThread,
  type ProfileSummary,
  showsAllThreads,
  summarizeProfile,
} from './hottest.ts'

const FUNCTIONS_MAX = 40
/** The tolerance for floating-point error when the same weights are summed in a different order. */
const ROUNDING = 1e-12
const OWN_FUNCTIONS_MAX = 20

export function reportProfiles(profiles: readonly Profile[], frequencyHz: number): ProfileReport {
  return { frequencyHz, views: profiles.map(viewOf) }
}

export function viewOf(profile: Profile): ProfileView {
  const { kind, unit, durationS = null, problems } = profile
  const overall = summarizeProfile(profile)
  const ranked = profile.threads
    .map((thread) => ({ thread, summary: summarizeProfile(profile, [thread]) }))
    .sort((a, b) => b.summary.busy - a.summary.busy)
  const focusThread = showsAllThreads(profile) ? undefined : mainThread(profile)
  const shown = ranked.findIndex(({ thread }) => thread === focusThread)
  const summary = ranked[shown]?.summary ?? overall
  const ownFunctions = chargeOwnFunctions(
    profile,
    focusThread === undefined ? profile.threads : [focusThread],
  )
    .slice(0, OWN_FUNCTIONS_MAX)
    .map(({ frame: { name, file, line }, weight }) => ({
      name,
      file,
      line,
      share: weight / summary.busy,
    }))
  return {
    kind,
    unit,
    durationS,
    ...amountsOf(overall),
    threads: ranked.map(({ thread, summary }) => ({ ...nameOf(thread), ...amountsOf(summary) })),
    shown: shown < 0 ? null : shown,
    ...hottest(summary),
    ...(ownFunctions.length > 0 && { ownFunctions }),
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

function nameOf({
  name,
  tid,
}: ProfileThread): Pick<ProfileView['threads'][number], 'name' | 'tid'> {
  return { name, tid: tid ?? null }
}

function amountsOf({ samples, busySamples, busy, waiting }: ProfileSummary) {
  return { samples, busySamples, busy, waiting }
}
