/** The expectations that a case can state. Its scenario marks the period of each in the run's record, by name. */
import { released } from './levels.ts'
import type { Limits } from './limits.ts'
import {
  admits,
  converged,
  detected,
  detectedByAny,
  formed,
  isolationNoticed,
  joined,
  recovered,
  responsive,
  stillConverged,
} from './liveness.ts'
import { neverRevived, reportedAsDead, reportedAsLeft, stable, staysRemoved } from './safety.ts'
import { forgotten, quiet } from './traffic.ts'
import { type Expectation, type ExpectationResult, type History, MARKS } from './verdict.ts'

/** `reason` is the code of a violation. */
export const EXPECTATIONS = {
  formed: { judge: formed, reason: 'not-formed' },
  detected: { judge: detected, reason: 'not-detected' },
  'detected-by-any': { judge: detectedByAny, reason: 'not-detected' },
  'isolation-noticed': { judge: isolationNoticed, reason: 'isolation-unnoticed' },
  joined: { judge: joined, reason: 'not-converged' },
  converged: { judge: converged, reason: 'not-converged' },
  recovered: { judge: recovered, reason: 'not-converged' },
  'still-converged': { judge: stillConverged, reason: 'not-converged' },
  stable: { judge: stable, reason: 'false-positive' },
  'never-revived': { judge: neverRevived, reason: 'resurrected' },
  'stays-removed': { judge: staysRemoved, reason: 'resurrected' },
  'reported-as-dead': { judge: reportedAsDead, reason: 'wrong-state' },
  'reported-as-left': { judge: reportedAsLeft, reason: 'wrong-state' },
  forgotten: { judge: forgotten, reason: 'leak' },
  released: { judge: released, reason: 'leak' },
  quiet: { judge: quiet, reason: 'flood' },
  responsive: { judge: responsive, reason: 'unresponsive' },
  admits: { judge: admits, reason: 'unresponsive' },
} as const satisfies Record<string, { judge: Expectation; reason: string }>

export type ExpectationName = keyof typeof EXPECTATIONS
export type ViolationReason = (typeof EXPECTATIONS)[ExpectationName]['reason'] | 'exited'
export type JudgedExpectation = ExpectationResult & { readonly reason: ViolationReason }

/** Judges each expectation marked in a history, in order. */
export function judgeExpectations(history: History, limits: Limits): JudgedExpectation[] {
  return history.marks.flatMap(({ name, members, atS }, index) => {
    if (!isExpectation(name)) return []
    const end = history.marks.slice(index).find((mark) => mark.name === MARKS.end)
    const { judge, reason } = EXPECTATIONS[name]
    return {
      ...judge(history, { members, fromS: atS, toS: end?.atS ?? history.endS }, limits),
      reason,
    }
  })
}

function isExpectation(name: string): name is ExpectationName {
  return Object.hasOwn(EXPECTATIONS, name)
}
