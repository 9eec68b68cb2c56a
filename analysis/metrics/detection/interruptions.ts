/** Members that were paused or cut off and ran on, and how many of them were taken for dead. */
import type { Interruption, RunRecord } from '../../records/run-record.ts'
import { estimateMeanDuration, type MeanEstimate } from '../../statistics/student-t.ts'
import { reportedStates } from './reported-states.ts'

export type InterruptionSummary = {
  readonly kind: Interruption['kind']
  readonly members: number
  /** One member may be away several times. */
  readonly count: number
  /** Of those that ended, from the shortest to the longest. */
  readonly lengthsS: readonly number[]
  /** How many were declared dead, by anybody. */
  readonly dead: number
  /** False if the implementation may not report deaths at all. */
  readonly isDeadKnown: boolean
  readonly shortestDeadS: number | undefined
  readonly firstDeadS: MeanEstimate | undefined
}

/** Undefined where nobody was paused or cut off. */
export function interruptionsOf(record: RunRecord): InterruptionSummary | undefined {
  const { interruptions } = record
  const [first] = interruptions
  if (first === undefined) return undefined
  const lengthOf = ({ goneAtS, backAtS }: Interruption) =>
    backAtS === null ? [] : [backAtS - goneAtS]
  const dead = interruptions.filter(({ firstDeadS }) => firstDeadS !== null)
  const back = interruptions.filter(({ backAtS }) => backAtS !== null)
  const shortest = dead.flatMap(lengthOf).sort((a, b) => a - b)
  return {
    kind: first.kind,
    members: new Set(interruptions.map(({ member }) => member)).size,
    count: interruptions.length,
    lengthsS: back.flatMap(lengthOf).sort((a, b) => a - b),
    dead: dead.length,
    isDeadKnown: reportedStates(record).failures,
    shortestDeadS: shortest[0],
    firstDeadS: estimateMeanDuration(dead.flatMap(({ firstDeadS }) => firstDeadS ?? [])),
  }
}
