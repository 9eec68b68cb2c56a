/**
 * The search behind `simulate SUBJECT --advise`. A few runs screen each candidate. If it is too slow, the next gets
 * shorter timeouts; if it has false deaths, the next gets more redundancy. A candidate that passes is confirmed on fresh
 * seeds only, because the runs that selected it are biased in its favour. The same records always lead to the same
 * steps, so an interrupted search resumes by replaying them.
 */
import type { RunRecord } from '../../records/run-record.ts'
import {
  type AdvisedLibrary,
  type Candidate,
  type ClusterShape,
  candidateOf,
  LEVELS,
  MULTIPLIER_MIN,
  tuningFor,
} from './library-settings.ts'
import { isAdvised, standingOf } from './search.ts'
import { detectionQuantile, judge, LATE_MAX, meetsGoalOnAverage, type Wish } from './wish.ts'

/**
 * `search` runs screen a candidate, and `confirmation` runs test it on fresh seeds. `idle` runs have no crashes, and
 * only measure traffic.
 */
export const STAGES = ['search', 'confirmation', 'idle'] as const
export type SearchStage = (typeof STAGES)[number]

/** The role of a sweep point in the search. */
export type SearchRole = {
  readonly stage: SearchStage
  readonly label: string
  /** The suspicion timeout. Null for the library's defaults if their timeout is not known before the run. */
  readonly suspicionS: number | null
}

/** A set of runs with the same settings. An undefined candidate means the library's defaults. */
export type Batch = {
  readonly candidate: Candidate | undefined
  readonly stage: SearchStage
  readonly runs: number
}

export type LibrarySearch = {
  readonly library: AdvisedLibrary
  readonly cluster: ClusterShape
  readonly wish: Wish
  /** The number of confirmation runs, if the user has set it. */
  readonly runs: number | undefined
  /** Runs all the batches, and returns the records of the first batch. */
  measure(batches: readonly [Batch, ...Batch[]]): Promise<readonly RunRecord[]>
}

/** How a candidate misses the goal. `slow`: too many late detections. `wrong`: too many false deaths. */
type Shortfall = 'slow' | 'wrong'

const SCREENING_RUNS = 2
const FIRST_LOOK_RUNS = 4
const CONFIRMATION_RUNS = { min: 12, max: 40 }
/** Enough crashes to show that under 5 % are detected late, provided that almost none are. */
const CONFIRMATION_CRASHES = 120
const STEPS_MAX = 8
const CONFIRMATIONS_MAX = 3
/** After a candidate was too slow, the detection time budget is multiplied by a factor within these limits. */
const SHRINK = { min: 0.5, max: 0.85 }
/** Time budgets, as multiples of the goal, for extra candidates that are measured only to show the trade-off. */
const NEIGHBOURS = [0.6, 1.5]

/** The confirmed candidate, or undefined if there is none. */
export async function searchSettings(search: LibrarySearch): Promise<Candidate | undefined> {
  const { library, cluster, wish } = search
  const goalMs = wish.withinS * 1000
  const candidateAt = (budgetMs: number, level: number): Candidate =>
    candidateOf(library, cluster, tuningFor(cluster, budgetMs, level))
  await search.measure([
    { candidate: undefined, stage: 'search', runs: FIRST_LOOK_RUNS },
    ...[1, ...NEIGHBOURS].map((share) => screening(candidateAt(share * goalMs, 0))),
  ])
  let [budgetMs, level, confirmations] = [goalMs, 0, 0]
  const triedLabels = new Set<string>()
  while (triedLabels.size < STEPS_MAX && confirmations < CONFIRMATIONS_MAX) {
    const candidate = candidateAt(budgetMs, level)
    if (triedLabels.has(candidate.label)) break
    triedLabels.add(candidate.label)
    let records = await search.measure([screening(candidate)])
    if (faultOf(records, wish) === undefined) {
      confirmations++
      records = await confirm(candidate, records, search)
      if (isAdvised(standingOf(judge(records, wish)))) {
        const idle = { stage: 'idle', runs: 1 } as const
        await search.measure([
          { ...idle, candidate },
          { ...idle, candidate: undefined },
        ])
        return candidate
      }
      if (needsMoreRuns(records, search)) return undefined
    }
    const { deaths, isSeldomWrong } = judge(records, wish)
    const hasFalseDeaths = (deaths?.count ?? 0) > 0 && isSeldomWrong !== 'yes'
    const p95S = detectionQuantile(records, 1 - LATE_MAX) ?? Infinity
    const fittingMs = (budgetMs * SHRINK.max * wish.withinS) / p95S
    const canRaiseLevel = level + 1 < LEVELS.length
    if (hasFalseDeaths) {
      // If detection was faster than required, raise the budget so that the suspicion timeout gets longer.
      budgetMs = Math.min(goalMs, Math.max(budgetMs, fittingMs))
      if (canRaiseLevel) level++
    } else if (canRaiseLevel && hasStragglers(records, candidate, wish)) level++
    else if (candidate.multiplier > MULTIPLIER_MIN) {
      budgetMs = Math.min(SHRINK.max * budgetMs, Math.max(SHRINK.min * budgetMs, fittingMs))
      while (candidateAt(budgetMs, level).label === candidate.label) budgetMs *= SHRINK.max
    }
  }
  return undefined
}

/** How the runs miss the goal on average, whether or not the miss is significant. Undefined if they meet it. */
export function faultOf(records: readonly RunRecord[], wish: Wish): Shortfall | undefined {
  const { late, deaths } = judge(records, wish)
  if ((deaths?.mean ?? 0) >= wish.deathsPerDay) return 'wrong'
  return late === undefined || late.mean >= LATE_MAX ? 'slow' : undefined
}

function screening(candidate: Candidate): Batch {
  return { candidate, stage: 'search', runs: SCREENING_RUNS }
}

/**
 * Confirms a candidate in up to three looks (interim analyses). The first look can only reject the candidate; each later
 * look accepts a bad candidate at most 2.5 % of the time.
 */
async function confirm(
  candidate: Candidate,
  screeningRecords: readonly RunRecord[],
  { wish, runs: requestedRuns, measure }: LibrarySearch,
): Promise<readonly RunRecord[]> {
  const crashesPerRun = judge(screeningRecords, wish).crashes / screeningRecords.length
  const { min, max } = CONFIRMATION_RUNS
  const runs =
    requestedRuns ?? Math.min(max, Math.max(min, Math.ceil(CONFIRMATION_CRASHES / crashesPerRun)))
  const measureRuns = (count: number): Promise<readonly RunRecord[]> =>
    measure([{ candidate, stage: 'confirmation', runs: count }])
  const first = await measureRuns(Math.min(FIRST_LOOK_RUNS, runs))
  if (faultOf(first, wish) !== undefined) return first
  const second = await measureRuns(runs)
  const judged = judge(second, wish)
  const isPromising = standingOf(judged) === 'open' && meetsGoalOnAverage(judged, wish)
  return isPromising && requestedRuns === undefined ? await measureRuns(2 * runs) : second
}

/**
 * Whether the candidate meets the goal on average and only needs more runs to prove it. The search then stops, because
 * no other candidate would do better with the same number of runs.
 */
function needsMoreRuns(records: readonly RunRecord[], { wish, runs }: LibrarySearch): boolean {
  const judged = judge(records, wish)
  const isFlawless = judged.late?.mean === 0 && judged.deaths?.count === 0
  return meetsGoalOnAverage(judged, wish) && (runs !== undefined || isFlawless)
}

/**
 * Whether the median crash was detected in time but the slowest was far too late. That points to lost membership
 * updates rather than long timeouts.
 */
function hasStragglers(
  records: readonly RunRecord[],
  { probeIntervalMs }: Candidate,
  { withinS }: Wish,
): boolean {
  const marginS = (5 * probeIntervalMs) / 1000
  const [median = Infinity, slowest = 0] = [0.5, 1].map((share) =>
    detectionQuantile(records, share),
  )
  return median < withinS && slowest > withinS + marginS
}
