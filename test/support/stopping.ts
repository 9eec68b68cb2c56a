/** Judges made-up blocks as a comparison does after a round, and asks whether it stops. */
import { comparedRuns, isComplete } from '../../harness/compare/blocks/block-set.ts'
import { lookAt } from '../../harness/compare/blocks/look.ts'
import { reasonToStop } from '../../harness/compare/blocks/stopping.ts'
import { judgeComparison } from '../../harness/compare/judge-sides.ts'
import { measuredSides } from '../../harness/compare/measured-sides.ts'
import { criteriaFrom } from '../../harness/compare/plan.ts'

const PLAN = {
  seed: 1,
  folder: '/nonexistent',
  base: { name: 'a', checkout: 'a', commit: null },
  candidate: { name: 'b', checkout: 'b', commit: null },
}

export async function afterRound(plan, progress) {
  const set = { ...PLAN, ...plan }
  const blocks = progress.blocks.map((block) => ({ problems: [], ...block }))
  const sides = measuredSides({ ...set, ...progress, blocks, stopped: 'decided' })
  const options = { ...criteriaFrom(set.criteria), seed: set.seed, resultsDir: set.folder }
  const answer = blocks.some(isComplete) ? await judgeComparison(sides, options) : undefined
  const look = answer && lookAt(answer, comparedRuns(blocks))
  return { answer, stopped: reasonToStop(set, { elapsedMs: 0, blockMs: 1, ...progress, look }) }
}

export async function reasonAfter(plan, progress) {
  return (await afterRound(plan, progress)).stopped
}
