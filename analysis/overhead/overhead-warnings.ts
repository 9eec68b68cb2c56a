/** The warnings about an overhead measurement, each with advice. */

import { formatCount, plural } from '../formatting/format.ts'
import { samplesNeeded } from '../metrics/latency/quantile-interval.ts'
import { when } from '../metrics/record-warnings.ts'
import type { Finding } from '../records/findings/finding.ts'
import { type ArmCost, ROUNDS_MIN } from './arms.ts'

/** With fewer rounds, intervals are wide even where runs hardly differ. */
const ROUNDS_ADVISED = 6

export function overheadWarnings(costs: readonly ArmCost[]): Finding[] {
  return [...fewRounds(costs), ...missingP99(costs), ...timedOut(costs)]
}

function fewRounds(costs: readonly ArmCost[]): Finding[] {
  const rounds = costs.flatMap(({ comparisons }) =>
    comparisons.map(({ rttP50S }) => rttP50S.rounds),
  )
  const fewest = Math.min(...rounds)
  if (rounds.length === 0 || fewest >= ROUNDS_ADVISED) return []
  const roundsText = `${plural(fewest, 'round')} with both configurations`
  const message =
    fewest < ROUNDS_MIN
      ? `some ratios are based on ${roundsText}: a conclusion needs at least ${ROUNDS_MIN}`
      : `some ratios are based on ${roundsText}: their intervals are wide`
  return [{ code: 'few-rounds', message, advice: `Measure more: --rounds ${ROUNDS_ADVISED}.` }]
}

function missingP99(costs: readonly ArmCost[]): Finding[] {
  const runs = costs.flatMap((cost) => cost.runs)
  const runsWithoutP99 = runs.filter(({ rttP99S }) => rttP99S === null)
  const fewest = Math.min(...runsWithoutP99.map(({ probes }) => probes))
  const needed = formatCount(samplesNeeded(0.99))
  return when(
    runsWithoutP99.length > 0,
    'no-p99',
    `${runsWithoutP99.length} of ${plural(runs.length, 'run')} had too few probes for a p99: it needs ${needed}, and the smallest run had ${formatCount(fewest)}`,
    'Use a longer --duration or a shorter --probe-interval.',
  )
}

/** A probe that timed out has no RTT, which makes the slower arm look better than it is. */
function timedOut(costs: readonly ArmCost[]): Finding[] {
  const lossy = costs.flatMap(({ name, runs }) => {
    const lost = runs.reduce((sum, run) => sum + run.timedOut, 0)
    const probes = runs.reduce((sum, run) => sum + run.probes, 0)
    return lost === 0 ? [] : [`${name}: ${formatCount(lost)} of ${formatCount(probes)}`]
  })
  return when(
    lossy.length > 0,
    'probes-timed-out',
    `probes timed out and have no RTT (${lossy.join('; ')})`,
    'This makes the percentiles too low. Raise --probe-timeout.',
  )
}
