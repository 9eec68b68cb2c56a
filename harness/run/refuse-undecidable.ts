/** Refuses a run that could not decide its thresholds, before anything is started. */
import { findUndecidable } from '../../analysis/figures/undecidable.ts'
import { UserError } from '../machine/errors.ts'
import type { RunOptions } from './run-options.ts'
import type { PlannedScenario } from './scenarios/planned-scenario.ts'

/** `isPlayedWith`: members may be killed by hand. */
export function refuseUndecidable(
  options: RunOptions,
  planned: PlannedScenario,
  isPlayedWith = false,
): void {
  const { thresholds = [], nodes, protocol, durationMs, bareRtt } = options
  refuseUncountedTraffic(
    thresholds.map(({ metric }) => metric),
    planned,
  )
  const crashS = planned.crashMs === undefined ? undefined : planned.crashMs / 1000
  const crashes = planned.endsRun ? planned.options['crashes'] : undefined
  const undecidable = findUndecidable(thresholds, {
    durationS: longestS(durationMs / 1000, crashes, crashS),
    probeIntervalS: protocol.probeIntervalMs / 1000,
    members: nodes,
    // While one member is down, another finds that out.
    answeredMin: crashS === undefined ? nodes : nodes - 2,
    crashS,
    crashes,
    isPlayedWith,
    bareRtt,
  })
  if (undecidable === undefined) return
  throw new UserError(undecidable.problem, { suggestion: undecidable.advice, exitCode: 2 })
}

/** Only the virtual switch counts traffic. */
function refuseUncountedTraffic(metrics: readonly string[], { world }: PlannedScenario): void {
  const metric = metrics.find((id) => id.startsWith('traffic.'))
  if (metric === undefined || world === 'virtual-network') return
  throw new UserError(`${metric} is measured only in a virtual network`, {
    suggestion:
      world === 'simulated'
        ? 'Use messages.perAgent or messages.bytesPerAgent.'
        : 'Add --network virtual.',
    exitCode: 2,
  })
}

/** A crash that has begun is seen through, whatever the duration. */
function longestS(durationS: number, crashes: number | undefined, crashS: number | undefined) {
  if (crashS === undefined) return durationS
  return crashes === undefined ? durationS + crashS : crashes * crashS
}
