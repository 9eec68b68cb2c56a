/** Builds sweep points whose runs have chosen detection times and false deaths. */
import type { Accusation, RunRecord } from '../../analysis/records/run-record.ts'
import type { SurveyPoint } from '../../analysis/sweep/survey.ts'
import { sampleRun } from './sample-run.ts'

export type SamplePoint = {
  readonly side: string
  readonly settings?: Readonly<Record<string, string>>
  /** The full detection time of each run's crash. */
  readonly knownAfterS: readonly (number | null)[]
  /** Healthy members declared dead, in each run. */
  readonly wrong?: number
  /** The smallest cluster size that any member reported, out of ten. */
  readonly seen?: number
}

export function samplePoint({
  side,
  settings = {},
  knownAfterS,
  wrong = 0,
  seen = 10,
}: SamplePoint): SurveyPoint {
  const { record } = sampleRun({ agents: 10, durationS: 360, crashes: 1 })
  const [crash] = record.detection
  return {
    side,
    settings,
    records: knownAfterS.map((allDeadS, run): RunRecord => {
      return {
        ...record,
        id: `${side}-${run}`,
        sizes: [{ atS: 0, least: seen, median: 10, most: 10 }],
        detection: crash === undefined ? [] : [{ ...crash, allDeadS }],
        falsePositives: { suspicions: wrong, deaths: wrong },
        accusations: Array.from({ length: wrong }, (_, index): Accusation => {
          return { member: `m${index}`, by: 'x', startedAtS: 5, endedAtS: 9, outcome: 'confirmed' }
        }),
      }
    }),
  }
}
