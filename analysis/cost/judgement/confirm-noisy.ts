/**
 * CPU time and resident memory depend on the state of the machine, which all runs of one round share. Those runs can agree with
 * each other and all be off, so their interval proves too little. A change needs a second witness: the exact measure of the same
 * thing, or a later round.
 */
import { geometricMean } from 'simple-statistics'
import type { CostMeasure, CostRun } from '../../records/cost.ts'
import { type JudgedCell, valuesOf } from './cost-cells.ts'

/** Each noisy measure, and its exact counterpart. */
const EXACT: Partial<Record<CostMeasure, CostMeasure>> = {
  cpuS: 'instructions',
  residentBytes: 'liveBytes',
}

export type ConfirmedCell = JudgedCell & {
  /** Set for a change that only one round has measured. */
  readonly awaitsRound?: boolean
}

/** A change without a second witness becomes undecided. Runs that do not tell their round are judged as they were. */
export function withNoisyConfirmed(
  cells: readonly JudgedCell[],
  runs: readonly CostRun[],
): ConfirmedCell[] {
  if (runs.some(({ round }) => round === undefined)) return [...cells]
  return cells.map((cell) => {
    const { phase, measure, verdict, margin } = cell
    const exact = EXACT[measure]
    if (exact === undefined || (verdict !== 'regression' && verdict !== 'improvement')) return cell
    if (
      cells.some((one) => one.phase === phase && one.measure === exact && one.verdict === verdict)
    )
      return cell
    const changes = logChangesByRound(runs, cell)
    const witnesses = changes.filter((one) => Math.sign(cell.change) * one >= Math.log1p(margin))
    if (witnesses.length >= 2) return cell
    return { ...cell, verdict: 'inconclusive', awaitsRound: changes.length < 2 }
  })
}

function logChangesByRound(runs: readonly CostRun[], cell: JudgedCell): number[] {
  return [...Map.groupBy(runs, ({ round }) => round).values()].flatMap((ofRound) => {
    const [base, candidate] = [
      valuesOf(ofRound, 'base', cell),
      valuesOf(ofRound, 'candidate', cell),
    ]
    if (base.length === 0 || candidate.length === 0) return []
    return Math.log(geometricMean(candidate) / geometricMean(base))
  })
}
