/** Plans, builds and times a fixed number of blocks, without the other stages of a comparison. */
import { measureBlocks } from '../../harness/compare/blocks/measure-blocks.ts'
import { buildSides } from '../../harness/compare/build-sides.ts'
import { newPlan } from '../../harness/compare/new-plan.ts'
import type { Request } from '../../harness/compare/plan.ts'

export async function measuredBlocks({
  blocks,
  ...request
}: Partial<Request> & { blocks: number }) {
  const plan = await newPlan({
    question: { kind: 'timed' },
    limit: { kind: 'blocks', count: blocks },
    design: { state: 'open' },
    ...request,
  } as Request)
  const turn = { kind: 'first', laterMs: () => 0 } as const
  return await measureBlocks(plan, await buildSides(plan), turn)
}
