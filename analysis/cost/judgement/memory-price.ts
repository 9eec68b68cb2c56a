/**
 * Weighs what a commit pays for allocating less. A pool takes a few more instructions, and may keep a buffer alive. Neither is
 * a regression if the saved allocations are worth more. It does not work the other way: more allocations always count.
 */
import type { CostMeasure, CostRun } from '../../records/cost.ts'
import { type CostCriteria, type JudgedCell, judgeCell } from './cost-cells.ts'

type Runs = Parameters<typeof judgeCell>[0]

export function withMemoryPriced(
  cells: readonly JudgedCell[],
  measured: Runs,
  criteria: CostCriteria,
): JudgedCell[] {
  const savings = cells.filter(
    ({ measure, verdict }) => measure === 'allocatedBytes' && verdict === 'improvement',
  )
  const savedBytes = Math.max(0, ...savings.map(({ base, candidate }) => base - candidate))
  const cellOf = ({ phase }: JudgedCell, measure: CostMeasure): JudgedCell | undefined =>
    cells.find((one) => one.phase === phase && one.measure === measure)
  return cells.map((cell) => {
    if (cell.verdict !== 'regression' && cell.worse === undefined) return cell
    // What one unit of work used to allocate, the candidate may keep.
    if (cell.phase === 'retained' && cell.candidate - cell.base <= savedBytes && savedBytes > 0)
      return { ...cell, verdict: 'equivalent', worse: undefined, isReused: true }
    if (cell.measure !== 'instructions') return cell
    const priced = cellOf(cell, 'allocatedBytes')
      ? savings.some(({ phase }) => phase === cell.phase) && pricedCell(measured, cell, criteria)
      : cheaperInTime(measured, cellOf(cell, 'cpuS'))
    if (!priced || priced.verdict === 'regression') return cell
    const { worse, change: pricedChange } = priced
    return { ...cell, verdict: worse ? 'inconclusive' : 'equivalent', worse, pricedChange }
  })
}

/** The instructions with the price of the allocated bytes. Undefined for a runtime without a collector. */
function pricedCell(
  measured: Runs,
  { phase, measure }: JudgedCell,
  criteria: CostCriteria,
): JudgedCell | undefined {
  const runs = measured.runs.flatMap((run): CostRun[] => {
    const { instructions, allocatedBytes } = run.phases[phase] ?? {}
    if (!run.bytePrice || instructions === undefined || allocatedBytes === undefined) return []
    const values = { instructions: instructions + run.bytePrice * allocatedBytes }
    return [{ ...run, phases: { [phase]: values } }]
  })
  return judgeCell({ ...measured, runs }, { phase, measure }, criteria)
}

/** If a member does not report its allocations, only its CPU time has the work of the collector. */
function cheaperInTime({ runs }: Runs, time: JudgedCell | undefined): JudgedCell | undefined {
  // A saving that still lacks its second witness is enough to doubt the instructions.
  const isCheaper = time?.verdict === 'improvement' || (time?.witness && time.change < 0)
  return isCheaper && runs.some(({ bytePrice }) => bytePrice) ? time : undefined
}
