/** Warns when a capture has so few probe cycles that one more or less changes its per-cycle figures. */
import { formatPercent, plural } from '../../analysis/formatting/format.ts'
import { cycleAssumptions, timedNouns } from '../../analysis/metrics/latency/rtt-assumptions.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { ProbeCycles } from '../../analysis/records/probe-cycles.ts'

const CYCLES_MIN = 20

export function fewCyclesWarnings(cycles: ProbeCycles, durationS: number): Finding[] {
  const { count } = cycles
  if (!count || count >= CYCLES_MIN) return []
  const { countedCycle } = timedNouns(cycleAssumptions(cycles))
  const neededS = 10 * Math.ceil((CYCLES_MIN * durationS) / count / 10 + 0.5)
  return [
    {
      code: 'few-probe-cycles',
      message: `the capture has only ${plural(count, countedCycle)}, so figures per cycle may be off by ${formatPercent(1 / count)}; try --duration ${neededS}s`,
      advice: 'A shorter probe interval also gives more cycles.',
    },
  ]
}
