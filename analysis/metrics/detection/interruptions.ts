/** Summarizes the pauses and network cuts that members survived, and how many led to a member being declared dead. */
import type { Interruption, RunRecord } from '../../records/run-record.ts'
import { estimateMeanDuration, type MeanEstimate } from '../../statistics/student-t.ts'
import { reportedStates } from './reported-states.ts'

export type InterruptionSummary = {
  readonly kind: Interruption['kind']
  readonly members: number
  /** The number of interruptions. One member may have several. */
  readonly count: number
  /** The durations of the interruptions that ended, shortest first. */
  readonly lengthsS: readonly number[]
  /** The number of interruptions in which at least one peer declared the member dead. */
  readonly dead: number
  /** False if the implementation may not report deaths at all. */
  readonly isDeadKnown: boolean
  /** The duration of the shortest ended interruption in which the member was declared dead. */
  readonly shortestDeadS: number | undefined
  /** The mean time from the start of an interruption until a peer first declared the member dead. */
  readonly firstDeadS: MeanEstimate | undefined
}

/** Returns undefined if no member was paused or cut off. */
export function interruptionsOf(record: RunRecord): InterruptionSummary | undefined {
  const { interruptions } = record
  const [first] = interruptions
  if (first === undefined) return undefined
  const lengthOf = ({ goneAtS, backAtS }: Interruption) =>
    backAtS === null ? [] : [backAtS - goneAtS]
  const dead = interruptions.filter(({ firstDeadS }) => firstDeadS !== null)
  const fatalLengthsS = dead.flatMap(lengthOf).sort((a, b) => a - b)
  return {
    kind: first.kind,
    members: new Set(interruptions.map(({ member }) => member)).size,
    count: interruptions.length,
    lengthsS: interruptions.flatMap(lengthOf).sort((a, b) => a - b),
    dead: dead.length,
    isDeadKnown: reportedStates(record).failures,
    shortestDeadS: fatalLengthsS[0],
    firstDeadS: estimateMeanDuration(dead.flatMap(({ firstDeadS }) => firstDeadS ?? [])),
  }
}
