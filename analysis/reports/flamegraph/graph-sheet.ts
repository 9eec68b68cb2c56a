/** What a flame graph draws: the stacks of one kind of time, or of the difference between two captures. */
import type { DiffTree, ProfileDiff } from '../../figures/profiles/diff-profiles.ts'
import { mainThread, summarizeProfile } from '../../figures/profiles/hottest.ts'
import {
  type Frame,
  type Profile,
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

/** It opens with the thread that a person wants to see. */
export function sheetOf(profile: Profile): GraphSheet {
  const threads = profile.threads
    .map((thread) => ({ ...thread, busy: summarizeProfile(profile, [thread]).busy }))
    .sort((a, b) => b.busy - a.busy)
  const main = mainThread(profile)
  const first = threads.findIndex(({ tree }) => tree === main?.tree)
  const { unit, frames } = profile
  return {
    label: WORDS[profile.kind].time,
    unit,
    frames,
    first: Math.max(0, first),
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
