import { type Profile, stackOf } from '../../analysis/stacks/profile.ts'

/** The weights of a profile of periods, to the microsecond, under keys such as `2 main;answer`. */
export function periodWeights({ frames, threads }: Profile): Record<string, number> {
  const entries = threads.flatMap(({ tid, tree }) =>
    tree.self.flatMap((weightS, node) => {
      const names = stackOf(tree, node).map((frame) => frames[frame]?.name)
      return weightS > 0
        ? [[`${tid} ${names.reverse().join(';')}`, Number(weightS.toFixed(6))]]
        : []
    }),
  )
  return Object.fromEntries(entries)
}
