/** A soak repeats the work of one phase many times, and reads what the member holds after each of a few marks. */
import { sum } from 'simple-statistics'
import { warmSlopeOf } from '../../analysis/cost/judgement/leaks.ts'
import { GROWTH_MARKS } from '../../analysis/metrics/resource-growth.ts'
import { growthBetween } from '../../analysis/profiles/metrics/memory-profiles.ts'
import {
  COST_PHASES,
  type CostPhaseName,
  type CostValues,
  type SoakReading,
} from '../../analysis/records/cost.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { waitFor } from '../machine/wait.ts'
import type { MeasuredPhase } from './measured-phase.ts'
import type { MeteredCluster } from './metered-cluster.ts'

export type Soak = {
  /** The units of work of each phase that is repeated. */
  readonly work: Partial<Record<CostPhaseName, number>>
  /** Whether the readings that decide wait for the member's timeouts. */
  readonly outlastsTimeouts?: boolean
  /** Whether half of the replaced peers crash. Each leaves a suspicion timer behind, which keeps memory for minutes. */
  readonly hasCrashes?: boolean
}

export interface Repeatable {
  /** Does at least this much of the phase's work, and returns how much it was. */
  repeat(phase: CostPhaseName, work: number, soak: Soak): Promise<number>
}

/** Longer than the deadline of any probe, for which a goroutine, a connection or a timer may rightly stay. */
export const LINGER_MS = 11_000
/** A member whose timers run may be in the middle of a message, so the least of several looks counts. */
const LOOKS = { count: 4, everyMs: 70 }

/** `advance` gets the share of the work that is done. */
export async function soakPhases(
  soak: Soak,
  phases: Repeatable,
  metered: MeteredCluster,
  advance?: (share: number) => void,
): Promise<MeasuredPhase[]> {
  const names = COST_PHASES.filter((name) => name in soak.work)
  const measured: MeasuredPhase[] = []
  const onReading = (share: number): void => advance?.((measured.length + share) / names.length)
  for (const name of names) measured.push(await soakPhase(name, soak, phases, metered, onReading))
  return measured
}

async function soakPhase(
  name: CostPhaseName,
  soak: Soak,
  phases: Repeatable,
  metered: MeteredCluster,
  onReading: (share: number) => void,
): Promise<MeasuredPhase> {
  const startMs = performance.now()
  const readings: SoakReading[] = []
  const heaps: (Profile | undefined)[] = []
  let work = 0
  for (const mark of marksOf(soak.work[name] ?? 0)) {
    work += await phases.repeat(name, mark - work, soak)
    if (soak.outlastsTimeouts && readings.length > 1) await waitFor(LINGER_MS, metered.signal)
    metered.signal.throwIfAborted()
    const [levels, heap] = [await leastLevels(metered), await metered.heap()]
    const ofHeap = heap && { liveBytes: sum(heap.threads.map(({ tree }) => sum([...tree.self]))) }
    readings.push({
      work,
      atS: (performance.now() - startMs) / 1000,
      levels: { ...ofHeap, ...levels },
    })
    heaps.push(heap)
    onReading(mark / (soak.work[name] ?? mark))
  }
  const [warm, last] = [heaps[1], heaps.at(-1)]
  return { ...soakedPhase(name, readings), profile: last && growthBetween(warm, last) }
}

/** The work after which each reading is taken. */
export function marksOf(work: number): number[] {
  return [0, ...GROWTH_MARKS.map((share) => Math.ceil(share * work))]
}

/** Its work and its growth are those after the warm-up. */
export function soakedPhase(name: CostPhaseName, readings: readonly SoakReading[]): MeasuredPhase {
  const work = (readings.at(-1)?.work ?? 0) - (readings[1]?.work ?? 0)
  const slope = warmSlopeOf(readings, 'leakedBytes')
  return { name, work, totals: slope === undefined ? {} : { leakedBytes: slope * work }, readings }
}

async function leastLevels({ meterOf, measured, signal }: MeteredCluster): Promise<CostValues> {
  const meter = meterOf(measured)
  const least = await meter.holdings()
  for (let look = 1; look < LOOKS.count && !meter.hasStoppedTimers; look++) {
    await waitFor(LOOKS.everyMs, signal)
    const now = await meter.holdings()
    for (const name of Object.keys(least) as (keyof CostValues)[])
      least[name] = Math.min(least[name] ?? 0, now[name] ?? Infinity)
  }
  return least
}
