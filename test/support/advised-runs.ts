/** Builds run records with chosen numbers of late detections and false deaths, for tests of the settings search. */
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { sampleRun } from './sample-run.ts'

export type AdvisedRuns = {
  readonly runs: number
  /** How many of the 100 crashes in each run are not fully detected within `WITHIN_S`. */
  readonly late: number
  /** Healthy members declared dead, in all runs together. */
  readonly wrong: number
  readonly hours: number
}

export const WITHIN_S = 5

const { record } = sampleRun({ agents: 10, durationS: 360, crashes: 1 })

export function advisedRuns({ runs, late, wrong, hours }: AdvisedRuns): RunRecord[] {
  const [crash] = record.detection
  return Array.from({ length: runs }, (_, run) => ({
    ...record,
    id: `run-${run}`,
    durationS: (3600 * hours) / runs,
    detection: Array.from({ length: 100 }, (_, index) => {
      if (crash === undefined) throw new Error('the sample has no crash')
      return { ...crash, allDeadS: index < late ? WITHIN_S + 1 : WITHIN_S - 1 }
    }),
    falsePositives: { suspicions: 0, deaths: run < wrong % runs ? 1 : Math.floor(wrong / runs) },
    accusations: [],
  }))
}
