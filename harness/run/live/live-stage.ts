/** Creates the stage for the live page. Its errors go to the user who caused them, and do not end the run. */
import { UserError } from '../../machine/errors.ts'
import type { Act } from '../scenarios/execute-scenario.ts'
import type { Stage } from '../scenarios/scenario.ts'
import { type StageParts, stageOn } from '../scenarios/stage.ts'

/** `settle` waits for pending operations: a member that is being started must exist before all members are stopped. */
export function openLiveStage(parts: StageParts): {
  readonly stage: Stage
  settle(): Promise<void>
} {
  const pending = new Set<Promise<unknown>>()
  const act: Act = async (operation) => {
    if (parts.signal.aborted) throw new UserError('the measurement has ended')
    const promise = operation()
    pending.add(promise)
    return await promise.finally(() => pending.delete(promise))
  }
  return {
    stage: stageOn(parts, act),
    async settle() {
      await Promise.allSettled(pending)
    },
  }
}
