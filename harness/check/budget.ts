/** The time that the fixed cases take: its estimate, and the result when `--budget` ends them early. */

import { inconclusive } from '../../analysis/check/judge.ts'
import type { Limits } from '../../analysis/check/limits.ts'
import type { CaseResult, CheckResult } from '../../analysis/check/result.ts'
import { type CaseName, RANDOM } from '../../analysis/conformance/guarantees.ts'
import { formatDurationShort } from '../../analysis/formatting/format.ts'
import { attributeCase } from './against.ts'
import { CASES } from './cases/registry.ts'
import type { CheckPlan } from './plan.ts'
import type { Finished } from './summary.ts'

/** The time to start and stop a cluster, and to write its record. */
const SETUP_S = 4

/** A rough time for one run that passes. Waits end long before their deadlines, except in the slow cases. */
export function expectedRunMs(name: CaseName, limits: Limits, warmupMs: number): number {
  const { detectionS, repairS, settleS } = limits
  const waitsS = CASES[name].isSlow ? detectionS + repairS : detectionS / 2
  return warmupMs + 1000 * (SETUP_S + 3 * settleS + waitsS)
}

/** The time for runs of these lengths if `width` of them run at once. */
export function expectedTotalMs(runsMs: readonly number[], width: number): number {
  const sumMs = runsMs.reduce((sum, ms) => sum + ms, 0)
  return Math.max(sumMs / width, ...runsMs)
}

/** Turns the result of a check that its budget has ended into a final one. The cases that it cut short are inconclusive. */
export function endedByBudget(
  result: CheckResult,
  budgetMs: number,
  plan: CheckPlan,
  finished: Finished,
): CheckResult {
  const ended = `the --budget of ${formatDurationShort(budgetMs / 1000)} ended`
  const cases = result.cases.map((one): CaseResult => {
    if (one.name === RANDOM) return one
    if (one.reason === 'interrupted') {
      const runs = one.runs.filter(({ reason }) => reason !== 'interrupted')
      return { ...one, ...inconclusive('incomplete', `${ended} before the case was decided`), runs }
    }
    // Without a base one failure decides a case, and repeats only show how reproducible it is.
    if (one.result !== 'failed' || plan.against?.base === undefined) return one
    if (attributeCase(one.name, plan, finished).runsWanted === undefined) return one
    const { against: _, ...unattributed } = one
    const observed = `${ended} before this failure was blamed or cleared: ${one.observed}`
    return { ...unattributed, ...inconclusive('incomplete', observed) }
  })
  return { ...result, cases, interrupted: false }
}
