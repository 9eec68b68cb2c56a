/** The data for one flame graph view: the stacks of one kind of profile, or the diff between two captures. */
import type { DiffTree, ProfileDiff } from '../diff-profiles.ts'
import { mainThread, showsAllThreads, summarizeProfile } from '../hottest.ts'
import { mergeThreads } from '../merge-profiles.ts'
import {
  type Frame,
  memorySamplesOf,
  type Profile,
  type ProfileThread,
  type StackTree,
  waitingNodes,
} from '../profile.ts'
import { type MovedWeights, movedWeights } from './moved-stacks.ts'
import { WORDS } from './wording.ts'

export type SheetThread<Tree> = {
  readonly name: string
  readonly tid?: number | undefined
  readonly tree: Tree
  /** The thread's weight excluding waits, used to compare it with the other threads. */
  readonly busy: number
}

/** It has `MovedWeights` if much work has other callers than before. */
export type SheetDiffTree = DiffTree & Partial<MovedWeights>

export type GraphSheet = {
  readonly label: string
  readonly unit: Profile['unit']
  readonly frames: readonly Frame[]
  /** The index of the thread that is shown initially. */
  readonly first: number
  /** Whether `threads[0]` is a synthetic thread that merges all the others. */
  readonly hasMerged?: boolean
} & (
  | {
      readonly isDiff: false
      readonly kind: Profile['kind']
      readonly counts?: Profile['counts']
      readonly memorySamples?: number | undefined
      readonly threads: readonly SheetThread<StackTree>[]
    }
  | {
      readonly isDiff: true
      readonly measure: ProfileDiff['measure']
      readonly isUserOnly?: ProfileDiff['isUserOnly']
      readonly threads: readonly SheetThread<SheetDiffTree>[]
    }
)

/** Builds a profile's view. It initially shows all threads merged or, for the built-in agent, the protocol thread. */
export function sheetOf(profile: Profile): GraphSheet {
  const hasMerged = showsAllThreads(profile)
  const withBusy = (thread: ProfileThread) => ({
    ...thread,
    busy: summarizeProfile(profile, [thread]).busy,
  })
  // Merging preserves frame indexes, so the merged thread can share `frames` with the others.
  const merged = hasMerged ? mergeThreads(profile).threads.map(withBusy) : []
  const threads = [...merged, ...profile.threads.map(withBusy).sort((a, b) => b.busy - a.busy)]
  const main = merged[0] ?? mainThread(profile)
  const first = threads.findIndex(({ tree }) => tree === main?.tree)
  const { unit, frames } = profile
  return {
    label: profile.isPerProbe ? `${profile.title}, per probe` : WORDS[profile.kind].time,
    unit,
    frames,
    first: Math.max(0, first),
    hasMerged,
    isDiff: false,
    kind: profile.kind,
    counts: profile.counts,
    memorySamples: memorySamplesOf(profile),
    threads,
  }
}

export function diffSheetOf(diff: ProfileDiff): GraphSheet {
  const { frames, threads, measure, before } = diff
  const moved = movedWeights(
    threads.map(({ tree }) => tree),
    frames,
  )
  return {
    label: 'changes',
    unit: before.unit,
    measure,
    isUserOnly: diff.isUserOnly,
    frames,
    first: 0,
    isDiff: true,
    threads: threads.map((thread, index) => {
      const isWaiting = waitingNodes(thread.tree, frames)
      const busy = thread.tree.after.reduce(
        (sum, weight, node) => sum + (isWaiting[node] ? 0 : weight),
        0,
      )
      const tree = { ...thread.tree, ...moved?.[index] }
      return { ...thread, tree, busy }
    }),
  }
}
