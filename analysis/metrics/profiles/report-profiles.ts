/**
 * Builds the profile summary that a capture record stores: the samples per thread, and the hottest layers and
 * functions.
 */

import { type Profile, waitingNodes } from '../../readers/profiles/profile.ts'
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
/** From this share on, compilation distorts a profile. */
export const JIT_SHARE_MAX = 0.1
/** The compiler threads of HotSpot and OpenJ9, whose names the kernel may have cut, and those of .NET. */
const JIT_THREAD = /^(?:C[12] Compiler|JVMCI|JIT Compilation|\.NET Tiered)/
const JIT_FUNCTION =
  /^CompileBroker::compiler_thread_loop|^v8::internal::(?:compiler::|maglev::|OptimizingCompile)/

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
  const jitShare = jitWeight(profile) / overall.busy
  return {
    kind,
    unit,
    durationS,
    ...amountsOf(overall),
    threads: ranked.map(({ thread: { name, tid = null }, summary }) => ({
      name,
      tid,
      ...amountsOf(summary),
    })),
    shown: shown < 0 ? null : shown,
    ...hottest(summary),
    ...(ownFunctions.length > 0 && { ownFunctions }),
    ...(jitShare > 0 && (kind === 'on-cpu' || kind === 'wall') && { jitShare }),
    problems: problems.map((problem) => ({ ...problem })),
  }
}

function jitWeight({ frames, threads }: Profile): number {
  const isCompiler = frames.map(({ name }) => JIT_FUNCTION.test(name))
  let weight = 0
  for (const { name, tree } of threads) {
    const isWaiting = waitingNodes(tree, frames)
    const isCompiling = [JIT_THREAD.test(name)]
    tree.frames.forEach((frame, node) => {
      isCompiling[node] ??=
        isCompiling[tree.parents[node] ?? 0] === true || isCompiler[frame] === true
      if (isCompiling[node] && !isWaiting[node]) weight += tree.self[node] ?? 0
    })
  }
  return weight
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
