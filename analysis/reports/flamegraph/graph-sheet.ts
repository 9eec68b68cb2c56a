/** What a flame graph draws: the stacks of one kind of time, or of the difference between two captures. */
import type { DiffTree, ProfileDiff } from '../../metrics/profiles/diff-profiles.ts'
import { mainThread, showsAllThreads, summarizeProfile } from '../../metrics/profiles/hottest.ts'
import { mergeThreads } from '../../metrics/profiles/merge-profiles.ts'
import {
  type Frame,
  type Profile,
  type ProfileThread,
  type StackTree,
  waitingNodes,
} from '../../readers/profiles/profile.ts'
import { WORDS } from './wording.ts'

export type SheetThread<Tree> = {
  readonly name: string
  readonly tid?: number | undefined
  readonly tree: Tree
  /** What did not wait: how busy it was among the others. */
  readonly busy: number
}

export type GraphSheet = {
  readonly label: string
  readonly unit: Profile['unit']
  readonly frames: readonly Frame[]
  /** The thread it opens with. */
  readonly first: number
  /** Whether the first thread is the sum of the others. */
  readonly hasMerged?: boolean
} & (
  | {
      readonly isDiff: false
      readonly kind: Profile['kind']
      readonly threads: readonly SheetThread<StackTree>[]
    }
  | {
      readonly isDiff: true
      readonly measure: ProfileDiff['measure']
      readonly threads: readonly SheetThread<DiffTree>[]
    }
)

/** It opens with all threads merged, or with the protocol thread of our agent. */
export function sheetOf(profile: Profile): GraphSheet {
  const hasMerged = showsAllThreads(profile)
  const withBusy = (thread: ProfileThread) => ({
    ...thread,
    busy: summarizeProfile(profile, [thread]).busy,
  })
  // Merging keeps the numbers of the frames.
  const merged = hasMerged ? mergeThreads(profile).threads.map(withBusy) : []
  const threads = [...merged, ...profile.threads.map(withBusy).sort((a, b) => b.busy - a.busy)]
  const main = merged[0] ?? mainThread(profile)
  const first = threads.findIndex(({ tree }) => tree === main?.tree)
  const { unit, frames } = profile
  return {
    label: WORDS[profile.kind].time,
    unit,
    frames,
    first: Math.max(0, first),
    hasMerged,
    isDiff: false,
    kind: profile.kind,
    threads,
  }
}

export function diffSheetOf(diff: ProfileDiff): GraphSheet {
  const { frames, threads, measure, before } = diff
  return {
    label: 'changes',
    unit: before.unit,
    measure,
    frames,
    first: 0,
    isDiff: true,
    threads: threads.map((thread) => {
      const isWaiting = waitingNodes(thread.tree, frames)
      const busy = thread.tree.after.reduce(
        (sum, weight, node) => sum + (isWaiting[node] ? 0 : weight),
        0,
      )
      return { ...thread, busy }
    }),
  }
}
