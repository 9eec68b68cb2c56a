/**
 * A probe table with a bounded number of rows, however long the run is. When it is full, the slowest cycles are kept
 * unchanged, because they are the most interesting. Consecutive other cycles with the same outcome are merged into one
 * weighted row, which is chosen among them at random.
 */
import {
  cycleAt,
  PROBE_OUTCOMES,
  type ProbeCycle,
  type ProbeTable,
} from '../../records/probe-table.ts'
import { ProbeTableBuilder } from '../../records/probe-table-builder.ts'
import { seededRandom } from '../../statistics/seeded-random.ts'
import { WHOLE_CYCLES_MAX } from './cycle-figures.ts'

/**
 * The share of rows kept for the slowest cycles. After thinning, the other cycles use the same share, and the remaining
 * rows are free for new cycles.
 */
const SLOWEST_SHARE = 0.25

export class ProbeSample {
  readonly #random = seededRandom(1)
  readonly #rowsMax: number
  #rows = new ProbeTableBuilder()

  constructor(rowsMax = WHOLE_CYCLES_MAX) {
    this.#rowsMax = rowsMax
  }

  append(cycle: ProbeCycle): void {
    if (this.#rows.length === this.#rowsMax) {
      this.#rows = thinned(this.#rows.build(), this.#rowsMax * SLOWEST_SHARE, this.#random)
    }
    this.#rows.append(cycle)
  }

  /** A snapshot of the rows appended so far. */
  build(): ProbeTable {
    return this.#rows.build()
  }
}

/** Thins the table to at most `rowsPerKind` of the slowest rows, and about as many others. */
export function thinned(
  table: ProbeTable,
  rowsPerKind: number,
  random: () => number,
): ProbeTableBuilder {
  const isSlow = slowestOf(table, rowsPerKind)
  let otherCycles = 0
  for (let row = 0; row < table.length; row += 1) {
    if (!isSlow(row)) otherCycles += table.cycles[row] as number
  }
  const cyclesMax = otherCycles / rowsPerKind
  const rows = new ProbeTableBuilder()
  const openGroups: ({ row: number; cycles: number } | undefined)[] = PROBE_OUTCOMES.map(
    () => undefined,
  )
  const close = (group: (typeof openGroups)[number]) => {
    if (group !== undefined) rows.append(cycleAt(table, group.row), group.cycles)
  }
  for (let row = 0; row < table.length; row += 1) {
    const cycles = table.cycles[row] as number
    const outcome = table.outcome[row] as number
    const group = openGroups[outcome]
    if (isSlow(row)) {
      rows.append(cycleAt(table, row), cycles)
    } else if (group !== undefined && group.cycles + cycles <= cyclesMax) {
      group.cycles += cycles
      if (random() * group.cycles < cycles) group.row = row
    } else {
      close(group)
      openGroups[outcome] = { row, cycles }
    }
  }
  openGroups.forEach(close)
  return rows
}

/** Returns a predicate for the slowest rows, of which there are at most `rowsMax`. A timeout counts as infinitely slow. */
function slowestOf({ answerS, length }: ProbeTable, rowsMax: number): (row: number) => boolean {
  // Timeouts are NaN, which sorts last.
  const limitS = answerS.toSorted()[length - rowsMax - 1] ?? 0
  return (row) => !Number.isNaN(limitS) && !((answerS[row] as number) <= limitS)
}
