/**
 * Has every point of a survey its runs. Rounds go over all points, each in an order of its own, so that whatever drifts
 * reaches all; runs of one round have the same seed. What is finished is on disk, and is not done again.
 */
import { seededRandom } from '../../../agent/runtime/random.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import {
  finishedRuns,
  roundsOf,
  type StoredSurvey,
  surveyRunName,
} from '../../records/store/survey-store.ts'

const SEEDS = 2 ** 32
/** A point of which so many runs came to nothing is given up while it has none. */
const FAILURES_MAX = 2
const GIVEN_UP = 'skipped after repeated failures'

export type SurveyRun = {
  /** Counts from 0. */
  readonly point: number
  /** Of its folder, and its id. */
  readonly name: string
  readonly seed: number
}

/** Leaves the run on disk, and says what kept it from its end; undefined when somebody interrupted. */
export type PerformRun = (run: SurveyRun) => Promise<RunRecord | string | undefined>

export interface SurveyObserver {
  /** A run of that point was finished before. */
  had?(point: number, record: RunRecord): void
  /** `told`: its record, or why there is none. */
  ran(run: SurveyRun, told: RunRecord | string, finished: number, planned: number): void
}

/**
 * One run after the other in each of `lanes`, until all are there or somebody interrupts. Returns why runs came to nothing.
 */
export async function performSurvey(
  survey: StoredSurvey,
  lanes: readonly PerformRun[],
  signal: AbortSignal,
  observer: SurveyObserver,
): Promise<string[]> {
  const problems: string[] = []
  const runs = planRuns(survey.plan)
  const before = await finishedRuns(survey)
  const left = runs.filter(({ name }) => !before.has(name))
  for (const { point, name } of runs) {
    const record = before.get(name)
    if (record !== undefined) observer.had?.(point, record)
  }
  let finished = runs.length - left.length
  const succeeded = new Set<number>()
  const failures = new Map<number, number>()
  const isGivenUp = ({ point }: SurveyRun) =>
    !succeeded.has(point) && (failures.get(point) ?? 0) >= FAILURES_MAX
  const work = async (perform: PerformRun) => {
    for (let run = left.shift(); run !== undefined && !signal.aborted; run = left.shift()) {
      const told = isGivenUp(run) ? GIVEN_UP : await perform(run)
      if (told === undefined) return
      if (typeof told === 'string') {
        if (told !== GIVEN_UP) problems.push(told)
        failures.set(run.point, (failures.get(run.point) ?? 0) + 1)
      } else succeeded.add(run.point)
      observer.ran(run, told, ++finished, runs.length)
    }
  }
  // After an error in one lane, the others must not start more runs.
  await Promise.all(lanes.map(work)).finally(() => left.splice(0))
  return problems
}

function planRuns(plan: StoredSurvey['plan']): SurveyRun[] {
  const { points, seed } = plan
  const random = seededRandom(seed, 0)
  const most = Math.max(...points.map((_, point) => roundsOf(plan, point)))
  return Array.from({ length: most }, (_, round) => {
    const inTurn = points.map((_, point) => ({ point, place: random() }))
    return inTurn
      .filter(({ point }) => round < roundsOf(plan, point) && !points[point]?.unavailable)
      .sort((one, other) => one.place - other.place)
      .map(({ point }) => {
        return { point, name: surveyRunName(point + 1, round + 1), seed: (seed + round) % SEEDS }
      })
  }).flat()
}
