/** Finds the value of one setting at which an adapter predicts the target detection time. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { targetRange } from '../../../analysis/figures/field/standings.ts'
import type { Setting } from '../../cluster/implementations/adapter.ts'
import { UserError } from '../../machine/errors.ts'

export type Changes = Partial<ProtocolConfig>

/** In order of preference. The suspicion timeout comes first because it usually leaves traffic unchanged. */
const SETTINGS = ['suspicionMs', 'probeIntervalMs', 'gossipIntervalMs'] as const
const STEP_MS = 50

/** Aims the middle of the predicted range at the target. */
export function tune(
  available: readonly Setting[],
  predictS: (changes: Changes) => readonly [number, number] | null,
  targetS: number,
): Changes | 'on-target' | 'untunable' {
  const errorS = (changes: Changes) => {
    try {
      const range = predictS(changes)
      if (range !== null) return Math.abs((range[0] + range[1]) / 2 - targetS)
    } catch (error) {
      // Adapters refuse values that their program cannot express.
      if (!(error instanceof UserError)) throw error
    }
    return Number.POSITIVE_INFINITY
  }
  const toleranceS = targetRange(targetS)[1] - targetS
  if (errorS({}) <= toleranceS) return 'on-target'
  for (const setting of SETTINGS.filter((one) => available.includes(one))) {
    let best: Changes = {}
    for (let valueMs = STEP_MS; valueMs <= 1000 * targetS; valueMs += STEP_MS) {
      if (errorS({ [setting]: valueMs }) < errorS(best)) best = { [setting]: valueMs }
    }
    if (errorS(best) <= toleranceS) return best
  }
  return 'untunable'
}
