/** A stage for somebody who watches: what fails there is told to them, and is no reason to end the run. */
import { UserError } from '../../machine/errors.ts'
import type { Act } from '../scenarios/perform.ts'
import type { Stage } from '../scenarios/scenario.ts'
import { type StageParts, stageOn } from '../scenarios/stage.ts'

/** `left` waits for what is under way: a member that is just being started has to be there before all of them are ended. */
export function visit(parts: StageParts): { readonly stage: Stage; left(): Promise<void> } {
  const underWay = new Set<Promise<unknown>>()
  const act: Act = async (what) => {
    if (parts.signal.aborted) throw new UserError('the measurement has ended')
    const acting = what()
    underWay.add(acting)
    try {
      return await acting
    } finally {
      underWay.delete(acting)
    }
  }
  return {
    stage: stageOn(parts, act),
    async left() {
      await Promise.allSettled(underWay)
    },
  }
}
